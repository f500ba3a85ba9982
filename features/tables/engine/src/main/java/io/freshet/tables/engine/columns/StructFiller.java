// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/** Fills the columns of an object. */
final class StructFiller extends Filler {
    private final Record empty;
    private final String path;
    private final DeclaredTypes declared;
    private final ColumnRules rules;

    /** By the keys of decoded values. */
    private final Map<String, Slot> slots = new HashMap<>();

    private record Slot(int position, String field, String path, Filler filler) {}

    /** @param isOfField false for the columns that no field may fill */
    StructFiller(
            StructType type,
            String path,
            DeclaredTypes declared,
            ColumnAliases names,
            ColumnRules rules,
            Predicate<NestedField> isOfField) {
        this.empty = GenericRecord.create(type);
        this.path = path;
        this.declared = declared;
        this.rules = rules;
        List<Slot> all = new ArrayList<>();
        for (int i = 0; i < type.fields().size(); i++) {
            NestedField column = type.fields().get(i);
            if (isOfField.test(column)) {
                String field = names.fieldOf(column);
                String own = RecordErrors.path(path, field);
                Slot slot = new Slot(i, field, own, Filler.of(column, own, declared.at(field), names, rules));
                all.add(slot);
                slots.putIfAbsent(field, slot);
            }
        }
        for (Slot slot : all) {
            names.of(type.fields().get(slot.position()).fieldId()).forEach(name -> slots.putIfAbsent(name, slot));
        }
    }

    @Override
    boolean isOfKind(Object value) {
        return value instanceof Map;
    }

    @Override
    Record fillPresent(Object value, ExactValues exact) {
        if (!(value instanceof Map<?, ?> fields)) {
            throw RecordErrors.mismatch(path, InferredType.nameOf(value), empty.struct());
        }
        Record row = empty.copy();
        fields.forEach((key, field) -> {
            int before = exact.size();
            Slot slot = slots.get(key);
            if (slot != null) {
                row.set(slot.position(), slot.filler().fillOrKeep(field, slot.path(), exact));
            } else if (field != null && !(rules.hasNumberedFields() && NumberedField.TYPE_KEY.equals(key))) {
                keepField(fields, key, field, exact);
            }
            if (exact.size() > before) {
                exact.nest(before, ExactValues.field(slot == null ? rules.nameOf(key.toString()) : slot.field()));
            }
        });
        return row;
    }

    /**
     * A slice of records is filled again when later records have added columns. The decoded value therefore remembers that the field had
     * none, so that the row does not depend on which records arrive together.
     */
    @SuppressWarnings("unchecked") // a decoded object holds any value
    private void keepField(Map<?, ?> fields, Object key, Object value, ExactValues exact) {
        String name = rules.nameOf(key.toString());
        FieldFindings findings = exact.findings();
        if (findings == null) {
            keepWithoutColumn(value, RecordErrors.path(path, name), exact);
            return;
        }
        if (InferredType.hasType(value)) {
            findings.mismatch(path.isEmpty() ? name : path + Mismatches.OTHER_FIELDS, ValueKind.ofValue(value));
        }
        String text = ExactValues.json(value);
        exact.add(text);
        if (fields instanceof HashMap) {
            ((Map<Object, Object>) fields).replace(key, new InexactValue(null, text));
        }
    }

    /** Keeps a value as text if no type can be inferred from it, as with an empty array. */
    static void keepWithoutColumn(Object value, String path, ExactValues exact) {
        if (InferredType.hasType(value)) {
            throw RecordErrors.field(path, "has no column");
        }
        exact.add(value instanceof InexactValue inexact ? inexact.exact() : JsonText.of(value));
    }

    @Override
    boolean hasColumnsForPresent(Object value) {
        if (value instanceof Map<?, ?> fields) {
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                Slot slot = slots.get(field.getKey());
                if (slot == null
                        ? InferredType.needsColumn(
                                field.getValue(), declared.at(field.getKey().toString()))
                        : !slot.filler().hasColumns(field.getValue())) {
                    return false;
                }
            }
        }
        return true;
    }

    @Override
    void addNeedsOfPresent(Object value, InferredType needs) {
        if (value instanceof Map<?, ?> fields) {
            fields.forEach((key, field) -> {
                Slot slot = slots.get(key);
                if (slot == null) {
                    needs.addField(key.toString(), field);
                } else {
                    slot.filler().addNeeds(field, needs.field(slot.field()));
                }
            });
        }
    }
}
