// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.JsonColumns;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.columns.Mismatches;
import io.freshet.tables.engine.columns.NameTransfer;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.formats.RowColumns;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowKeys;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Gives the wrong columns of a draft their right types, and converts the rows of the real table to the draft's columns. A wrong column is
 * replaced by two new ones: one of the right type, and {@code NAME_old} for the values that cannot be converted exactly. If the table keeps
 * mismatches of JSON, the values are converted as those of a new record instead; see {@link LooseValues}. Used by one thread.
 */
public final class Retyping {
    private static final String SUFFIX = "_old";

    private final DraftTable draft;
    private final @Nullable ColumnSurvey survey;
    private final Arrangement arrangement;
    private final AtomicInteger lastId;

    /** By the ID of the wrong column. */
    private final Map<Integer, ColumnChange> changes = new HashMap<>();

    private final Map<Integer, Successors> successors = new HashMap<>();
    private final Set<Integer> unusedIds = new HashSet<>();

    /** The wrong columns that are replaced by one column, which is filled from {@link #loose}. */
    private final Map<Integer, ColumnChange> refilled = new HashMap<>();

    /** Null if the table rejects mismatches. */
    private final @Nullable LooseValues loose;

    /** Null if only numbers are widened. */
    private final @Nullable Requoting requoting;

    private @Nullable RowLayout layout;

    /** The IDs of the columns that replace one. */
    private record Successors(int rightId, int oldId, Evidence evidence) {}

    /**
     * Changes the definition of {@code draft}, which has no rows yet.
     *
     * @param survey of the topic; null if only integer columns of JSON are widened, which leaves all other values as they are
     */
    public Retyping(
            DraftTable draft, @Nullable ColumnSurvey survey, List<ColumnChange> wrong, Arrangement arrangement) {
        this.draft = draft;
        this.survey = survey;
        this.arrangement = arrangement;
        Table table = draft.table();
        Schema before = table.schema();
        JsonColumns jsonColumns = JsonColumns.of(table);
        lastId = new AtomicInteger(draft.current().lastColumnId());
        boolean keeps = (survey == null || !ColumnSurvey.hasOldMapping(table))
                && arrangement.mismatchPolicy(table) == MismatchPolicy.keep;
        for (ColumnChange change : wrong) {
            if (change.type() != null) {
                (keeps && isOfJson(change, table) ? refilled : changes)
                        .put(change.field().fieldId(), change);
            }
        }
        loose = keeps ? new LooseValues(table, refilled, jsonColumns, survey == null) : null;
        Schema columns = new Schema(retyped(before.asStruct()).asStructType().fields());
        boolean keepsIdentifier = before.identifierFieldIds().stream().allMatch(id -> columns.findField(id) != null);
        Schema after = keepsIdentifier ? new Schema(columns.columns(), before.identifierFieldIds()) : columns;
        ColumnAliases names = NameTransfer.of(table, after, survey == null ? table : survey.namesFor(table));
        for (Successors next : successors.values()) {
            names = names.withOldValues(
                    after.findField(next.oldId()),
                    after.findField(next.rightId()).name());
        }
        unarrange(table, after);
        draft.commit(
                draft.current(),
                TableMetadata.buildFrom(draft.current())
                        .setCurrentSchema(after, lastId.get())
                        .setProperties(survey == null ? Map.of() : TypeMapping.V2.properties())
                        .setProperties(NameTransfer.properties(names))
                        .build());
        Transaction transaction = table.newTransaction();
        arrangement.applyTo(transaction);
        transaction.commitTransaction();
        requoting = survey == null ? null : new Requoting(jsonColumns, JsonColumns.of(table));
    }

    /** Records the mismatches that remain in the rows. Otherwise the draft lists only those that converting its rows finds. */
    void keep(Mismatches remaining) {
        draft.commit(
                draft.current(),
                TableMetadata.buildFrom(draft.current())
                        .setProperties(NameTransfer.properties(
                                ColumnAliases.of(draft.table()).with(remaining)))
                        .build());
    }

    /** A schema decides how its values are widened, and a key must not be approximated. */
    private static boolean isOfJson(ColumnChange change, Table table) {
        RowLayout layout = RowLayout.of(table);
        ColumnFormat format = layout.isKey(change.name().split("\\.", -1)[0]) ? layout.key() : layout.value();
        return format == ColumnFormat.json
                && !change.isWidening()
                && !RowKeys.of(table, layout).contains(change.field());
    }

    /**
     * Adds the columns that the rows of the real table need in the draft. Call it before they are converted.
     *
     * @param rows passes each of them to its argument
     */
    public void addColumns(Consumer<Consumer<Record>> rows) {
        if (loose == null || (refilled.isEmpty() && !loose.hasExactColumn())) {
            return;
        }
        GrowingTable growing = new GrowingTable(draft.table(), arrangement);
        RowColumns columns = new RowColumns(growing);
        rows.accept(row -> {
            LooseValues.Sparse sparse = loose.of(row);
            if (!sparse.isEmpty()) {
                columns.fitJson(sparse.key(), sparse.value());
            }
        });
        columns.grow();
        growing.change().ifPresent(change -> {
            Transaction transaction = draft.table().newTransaction();
            change.applyTo(transaction);
            transaction.commitTransaction();
        });
        layout = RowLayout.of(draft.table());
    }

    /** Stops partitioning and sorting by the columns that are replaced. */
    private static void unarrange(Table table, Schema after) {
        if (table.spec().fields().stream().anyMatch(field -> after.findField(field.sourceId()) == null)) {
            UpdatePartitionSpec update = table.updateSpec();
            table.spec().fields().stream()
                    .filter(field -> after.findField(field.sourceId()) == null)
                    .forEach(field -> update.removeField(field.name()));
            update.commit();
        }
        if (table.sortOrder().fields().stream().anyMatch(field -> after.findField(field.sourceId()) == null)) {
            table.replaceSortOrder().commit();
        }
    }

    private Type retyped(Type type) {
        if (type instanceof Types.ListType list) {
            Type element = retyped(list.elementType());
            return list.isElementOptional()
                    ? Types.ListType.ofOptional(list.elementId(), element)
                    : Types.ListType.ofRequired(list.elementId(), element);
        }
        if (type instanceof Types.MapType map) {
            Type value = retyped(map.valueType());
            return map.isValueOptional()
                    ? Types.MapType.ofOptional(map.keyId(), map.valueId(), map.keyType(), value)
                    : Types.MapType.ofRequired(map.keyId(), map.valueId(), map.keyType(), value);
        }
        if (!(type instanceof StructType struct)) {
            return type;
        }
        List<NestedField> fields = new ArrayList<>();
        for (NestedField field : struct.fields()) {
            ColumnChange change = changes.get(field.fieldId());
            ColumnChange alone = refilled.get(field.fieldId());
            if (alone != null) {
                fields.add(fresh(field.name(), Objects.requireNonNull(alone.type()), field.doc()));
            } else if (change == null) {
                fields.add(NestedField.from(field).ofType(retyped(field.type())).build());
            } else {
                // A REST catalog derives the last assigned ID from the schema, so the column that may be dropped must
                // not have it.
                NestedField old = fresh(field.name() + freeSuffix(struct, change), field.type(), field.doc());
                NestedField right = fresh(field.name(), Objects.requireNonNull(change.type()), field.doc());
                fields.addAll(List.of(right, old));
                unusedIds.add(old.fieldId());
                successors.put(
                        field.fieldId(),
                        new Successors(
                                right.fieldId(),
                                old.fieldId(),
                                Objects.requireNonNull(survey).evidence(change)));
            }
        }
        return StructType.of(fields);
    }

    private NestedField fresh(String name, Type type, @Nullable String doc) {
        return NestedField.optional(
                lastId.incrementAndGet(), name, TypeUtil.assignFreshIds(type, lastId::incrementAndGet), doc);
    }

    private String freeSuffix(StructType siblings, ColumnChange change) {
        String suffix = SUFFIX;
        int number = 1;
        while (siblings.caseInsensitiveField(change.field().name() + suffix) != null
                || Objects.requireNonNull(survey).right().schema().findField(change.name() + suffix) != null) {
            number++;
            suffix = SUFFIX + number;
        }
        return suffix;
    }

    /** A row of the real table, with the columns {@code schema} of the draft. */
    public Record convert(Record row, Schema schema) {
        Record copied = convertStruct(row, schema.asStruct());
        if (loose == null || layout == null) {
            return copied;
        }
        LooseValues.Sparse sparse = loose.of(row);
        if (!sparse.isEmpty()) {
            layout.exactColumn()
                    .ifPresent(column ->
                            copied.setField(column.name(), sparse.exact().isEmpty() ? null : sparse.exact()));
            LooseValues.overlay(copied, layout.filler().begin(true, true).fill(sparse.key(), sparse.value()));
        }
        return copied;
    }

    private Record convertStruct(Record from, StructType type) {
        Record to = GenericRecord.create(type);
        List<NestedField> fields = from.struct().fields();
        for (int i = 0; i < fields.size(); i++) {
            Object value = from.get(i);
            NestedField field = fields.get(i);
            if (value == null || refilled.containsKey(field.fieldId())) {
                continue;
            }
            Successors next = successors.get(field.fieldId());
            NestedField target = type.field(next == null ? field.fieldId() : next.rightId());
            Object converted = next == null ? null : next.evidence().convert(value, target.type());
            if (next != null && converted == null) {
                target = type.field(next.oldId());
            } else if (target == null) {
                target = type.field(field.name()); // the fields within NAME_old have new IDs
            }
            to.setField(target.name(), converted == null ? copy(value, target) : converted);
        }
        return to;
    }

    /** The draft may have widened a column. */
    private @Nullable Object copy(@Nullable Object value, NestedField column) {
        if (value == null) {
            return null;
        }
        Type type = column.type();
        return switch (type.typeId()) {
            case STRUCT -> convertStruct((Record) value, type.asStructType());
            case LIST ->
                ((List<?>) value)
                        .stream()
                                .map(element ->
                                        copy(element, type.asListType().fields().getFirst()))
                                .toList();
            case MAP -> {
                Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
                List<NestedField> entry = type.asMapType().fields();
                ((Map<?, ?>) value)
                        .forEach((key, one) -> map.put(copy(key, entry.getFirst()), copy(one, entry.getLast())));
                yield map;
            }
            case STRING -> requoting == null ? value : requoting.convert(value.toString(), column.fieldId());
            case LONG -> ((Number) value).longValue();
            case DOUBLE -> ((Number) value).doubleValue();
            default -> value;
        };
    }

    /** Notes which columns {@code NAME_old} a converted row needs. */
    public void keep(Record row) {
        if (!unusedIds.isEmpty()) {
            forEachFilledField(row, unusedIds::remove);
        }
    }

    /** Whether a struct has a value in a column {@code NAME_old}, at any depth. */
    public boolean hasOldValues(@Nullable Object struct) {
        Set<Integer> ids = new HashSet<>();
        forEachFilledField(struct, ids::add);
        return successors.values().stream().anyMatch(next -> ids.contains(next.oldId()));
    }

    private static void forEachFilledField(@Nullable Object value, Consumer<Integer> ids) {
        if (value instanceof Record struct) {
            for (int i = 0; i < struct.size(); i++) {
                if (struct.get(i) != null) {
                    ids.accept(struct.struct().fields().get(i).fieldId());
                    forEachFilledField(struct.get(i), ids);
                }
            }
        } else if (value instanceof List<?> list) {
            list.forEach(element -> forEachFilledField(element, ids));
        } else if (value instanceof Map<?, ?> map) {
            map.values().forEach(element -> forEachFilledField(element, ids));
        }
    }

    /** The draft's metadata without the columns {@code NAME_old} that no row needs. */
    public TableMetadata finish() {
        TableMetadata all = draft.current();
        UpdateSchema update = draft.table().updateSchema();
        unusedIds.forEach(id -> update.deleteColumn(all.schema().findColumnName(id)));
        Schema kept = update.apply();
        return TableMetadata.buildFrom(all.updateSchema(kept))
                .setProperties(NameTransfer.properties(
                        ColumnAliases.of(draft.table()).retaining(id -> kept.findField(id) != null)))
                .build();
    }

    /** The columns {@code NAME_old} that some row needs. */
    public List<String> oldColumns() {
        return successors.values().stream()
                .map(Successors::oldId)
                .filter(id -> !unusedIds.contains(id))
                .map(draft.table().schema()::findColumnName)
                .sorted()
                .toList();
    }
}
