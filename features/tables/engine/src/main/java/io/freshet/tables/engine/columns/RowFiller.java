// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Fills the columns of a row that come from the record's key and from the fields of its value. Used by one thread. */
public final class RowFiller {
    public static final String NO_FIELDS = "The value is not an object, so its fields cannot be mapped to columns";

    private final Columns columns;
    private final ColumnRules rules;
    private final String keyName;
    private final StructFiller fields;

    /** Null until the type is inferred from a key. */
    private final @Nullable Filler keys;

    private final @Nullable NestedField exactColumn;
    private final FieldFindings findings = new FieldFindings();
    private boolean keepsKey;
    private boolean keepsValue;
    private long incompleteRows;

    /** @param keyName of the key's column */
    public RowFiller(Columns columns, ColumnRules rules, String keyName) {
        this.columns = columns;
        this.rules = rules;
        this.keyName = keyName;
        ColumnAliases names = columns.names();
        fields = new StructFiller(columns.row(), "", rules.declared(), names, rules, column -> !columns.isOwn(column));
        NestedField key = columns.row().field(keyName);
        keys = key == null ? null : Filler.of(key, keyName, rules.declared().at(keyName), names, rules);
        exactColumn = columns.row().field(names.exactColumn());
    }

    /** Starts a record. The arguments select whether the values in its key and in its value that do not fit are kept or rejected. */
    public RowFiller begin(boolean keepsKey, boolean keepsValue) {
        this.keepsKey = keepsKey;
        this.keepsValue = keepsValue;
        findings.clear();
        return this;
    }

    /** Since {@link #begin}. */
    public FieldFindings findings() {
        return findings;
    }

    /** The columns that a key without a schema still needs. */
    public Optional<RequiredColumns> needsOfKey(@Nullable Object key) {
        if (keys == null ? !InferredType.needsColumn(key, rules.declared().at(keyName)) : keys.hasColumns(key)) {
            return Optional.empty();
        }
        InferredType needs = new InferredType(rules.declared(), keepsKey);
        if (keys == null) {
            needs.addField(keyName, key);
        } else {
            keys.addNeeds(key, needs.field(keyName));
        }
        return Optional.of(new RequiredColumns(needs.struct(), Map.of(), true, keepsKey));
    }

    /** The columns that the fields of a value without a schema still need. */
    public Optional<RequiredColumns> needsOfFields(@Nullable Object value) {
        if (fields.hasColumns(value)) {
            return Optional.empty();
        }
        InferredType needs = new InferredType(rules.declared(), keepsValue);
        fields.addNeeds(value, needs);
        return Optional.of(new RequiredColumns(needs.struct(), Map.of(), true, keepsValue));
    }

    /** A row with the key and the fields. INVALID if they do not fit. */
    public Record fill(@Nullable Object key, Object value) {
        ExactValues exact = new ExactValues();
        exact.keepMismatches(keepsValue ? findings : null);
        Record row = fields.fillPresent(value instanceof Map ? value : keepWhole(value, exact), exact);
        int before = exact.size();
        exact.keepMismatches(keepsKey ? findings : null);
        if (keys != null) {
            row.setField(keyName, keys.fillOrKeep(key, keyName, exact));
        } else if (key != null && keepsKey && InferredType.hasType(key)) {
            exact.add(ExactValues.json(key));
            findings.mismatch(keyName, ValueKind.ofValue(key));
        } else if (key != null) {
            StructFiller.keepWithoutColumn(key, keyName, exact);
        }
        if (exact.size() > 0) {
            exact.nest(before, keyName);
            if (exactColumn == null) {
                incompleteRows++;
            } else {
                row.setField(exactColumn.name(), exact.toMap());
            }
        }
        return row;
    }

    /** Keeps a value that is not an object under the empty path, and returns its fields: none. */
    private Map<?, ?> keepWhole(Object value, ExactValues exact) {
        if (!keepsValue) {
            throw RecordErrors.because(NO_FIELDS);
        }
        exact.add(ExactValues.json(value));
        findings.mismatch("", ValueKind.JSON);
        return Map.of();
    }

    /** How many rows lacked the column for {@link ExactValues}. They must be filled again when it exists. */
    public long incompleteRows() {
        return incompleteRows;
    }

    public Optional<NestedField> exactColumn() {
        return Optional.ofNullable(exactColumn);
    }

    /**
     * INVALID if a key column does not hold its value exactly, so that different keys could look the same.
     *
     * @param key the columns that lead to it, from the top level down
     */
    public void requireExact(Record row, List<NestedField> key) {
        if (exactColumn == null || !(row.getField(exactColumn.name()) instanceof Map<?, ?> exact)) {
            return;
        }
        String path = pathOf(key);
        for (Object other : exact.keySet()) {
            if (isWithin(other.toString(), path)) {
                throw RecordErrors.field(
                        other.toString(),
                        "is part of the row's key, but its column cannot hold the value exactly; "
                                + RecordErrors.redeclare("string"));
            }
        }
    }

    /** The path under which {@link ExactValues} has the value of a column. */
    public String pathOf(List<NestedField> column) {
        StringBuilder path = new StringBuilder();
        for (NestedField step : column) {
            boolean isKey = path.isEmpty() && step.name().equals(keyName);
            path.append(isKey ? keyName : ExactValues.field(columns.names().fieldOf(step)));
        }
        return ExactValues.withoutLeadingDot(path.toString());
    }

    /** Whether {@code path} is {@code parent} or leads to a value inside it. */
    public static boolean isWithin(String path, String parent) {
        return path.equals(parent) || path.startsWith(parent + ".") || path.startsWith(parent + "[");
    }
}
