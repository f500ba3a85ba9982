// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.engine.batch.RowBatch;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnRules;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.Rewrites;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.formats.WiderColumns;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.PrimitiveType;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Converts records for two new tables in memory, one with the current type mapping and settings and one without, and compares the columns
 * with those of an existing table.
 * A difference counts only if the mapping or a setting causes it: the types that are inferred from JSON also depend on which records come first.
 * It also finds the columns that the schemas of the records have outgrown. Writes no file. Used by one thread.
 */
public final class ColumnSurvey {
    private static final String ID = "survey";

    /** Of the two tables. It allows all types. */
    private static final String FORMAT_VERSION = "3";

    private final Side before;
    private final Side after;
    private final boolean hasOldMapping;

    /** Null for a sample, and for a table that must get the current mapping first. */
    private @Nullable WiderColumns wider;

    /** By the full name of a column. */
    private final Map<String, Evidence> evidence = new HashMap<>();

    private boolean hasRows;
    private Optional<String> firstReason = Optional.empty();

    /** One of the two tables. */
    private record Side(Table table, RowSettings settings, Decoders decoders) {
        static Side of(Table real, TypeMapping mapping, RowSettings source, RowSettings columns) {
            RowLayout layout = RowLayout.of(real);
            Map<String, String> properties = new HashMap<>(real.properties());
            properties.putAll(RowLayout.properties(layout.key(), layout.value()));
            properties.keySet().removeAll(ColumnAliases.PROPERTIES);
            properties.putAll(DroppedColumns.ofNewRows(real));
            source.excludedFields().ifPresent(paths -> properties.put(Exclusions.PROPERTY, Exclusions.text(paths)));
            properties.keySet().removeAll(TypeMapping.V2.properties().keySet());
            properties.putAll(mapping.properties());
            properties.put(TableProperties.FORMAT_VERSION, FORMAT_VERSION);
            if (mapping == TypeMapping.V1) {
                properties.remove(DeclaredTypes.PROPERTY);
            }
            Table table = DraftTable.create(real, RowLayout.schema(layout.key(), layout.value()), properties, ID)
                    .table();
            String topic = TopicBinding.of(TopicBinding.metadata(real))
                    .map(TopicBinding::topic)
                    .orElse("");
            return new Side(table, columns, Decoders.of(topic, table, source, () -> true));
        }

        List<ConvertedRecord> convert(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
            RowBatch batch = new RowBatch(table, settings, decoders, ID);
            List<ConvertedRecord> converted = new ArrayList<>();
            batch.convert(records).forEach(converted::add);
            batch.columns().ifPresent(change -> {
                Transaction transaction = table.newTransaction();
                change.applyTo(transaction);
                transaction.commitTransaction();
            });
            return converted;
        }
    }

    private ColumnSurvey(Table table, RowSettings settings, RowSettings columns) {
        hasOldMapping = hasOldMapping(table);
        before = Side.of(
                table,
                hasOldMapping ? TypeMapping.V1 : TypeMapping.V2,
                settings,
                unpartitioned(settings, DeclaredTypes.NONE));
        after = Side.of(table, TypeMapping.V2, settings, columns);
    }

    /** Whether columns of the first type mapping may remain. A rewrite converts only those that occur in the topic. */
    static boolean hasOldMapping(Table table) {
        return TypeMapping.of(table) == TypeMapping.V1 || Rewrites.lastChanged(table, ColumnRules.MAPPING_PROPERTY);
    }

    /** Finds the differences that the mapping and the declared types cause. */
    static ColumnSurvey ofSample(Table table, RowSettings settings) {
        DeclaredTypes declared = settings.columnTypes().orElseGet(() -> DeclaredTypes.of(table));
        return new ColumnSurvey(table, settings, unpartitioned(settings, declared));
    }

    /** Also finds the differences that partitioning and changed schemas cause. */
    public static ColumnSurvey of(Table table, RowSettings settings) {
        ColumnSurvey survey = new ColumnSurvey(table, settings, settings);
        if (TypeMapping.of(table) == TypeMapping.V2) {
            GrowingTable declared = new GrowingTable(
                    table,
                    new ConfiguredArrangement(
                            List.of(),
                            List.of(),
                            settings.columnTypes(),
                            settings.mismatches(),
                            settings.excludedFields()));
            survey.wider = new WiderColumns(
                    declared, ConfiguredArrangement.of(settings).timeColumns(), survey.after.decoders());
        }
        return survey;
    }

    private static RowSettings unpartitioned(RowSettings settings, DeclaredTypes declared) {
        return RowSettings.of(Map.of(
                RowSettings.COLUMN_TYPES,
                declared.text(),
                RowSettings.FORMAT_VERSION,
                FORMAT_VERSION,
                RowSettings.MODE,
                settings.mode().name(),
                RowSettings.KEY_COLUMNS,
                String.join(",", settings.keyColumns()),
                RowSettings.ENVELOPE,
                settings.envelope().name()));
    }

    public void add(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        if (records.isEmpty()) {
            return;
        }
        records.forEach(this::addSchemaOf);
        List<ConvertedRecord> old = before.convert(records);
        List<ConvertedRecord> right = after.convert(records);
        for (int i = 0; i < right.size(); i++) {
            Record row = right.get(i).row();
            hasRows |= row != null;
            if (firstReason.isEmpty() && !right.get(i).isFitting()) {
                firstReason = Optional.of(right.get(i).reason());
            }
            Record oldRow = old.get(i).row();
            if (row != null && oldRow != null) {
                compare(oldRow, row);
            }
        }
    }

    /** Adds a record that the columns must suit, although the rewrite may not convert it. */
    public void addSchemaOf(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        if (wider != null) {
            wider.add(record);
        }
    }

    private void compare(Record old, Record right) {
        List<NestedField> fields = right.struct().fields();
        for (int i = 0; i < fields.size(); i++) {
            NestedField field = fields.get(i);
            NestedField oldField = old.struct().field(field.name());
            Object value = right.get(i);
            Object oldValue = oldField == null ? null : old.getField(field.name());
            if (value != null && oldValue != null && !compareStructs(oldValue, value) && !value.equals(oldValue)) {
                evidence.computeIfAbsent(after.table().schema().findColumnName(field.fieldId()), name -> new Evidence())
                        .add(oldValue, value, field.type());
            }
        }
    }

    /** Returns whether both values are structs, or contain some. */
    private boolean compareStructs(@Nullable Object old, @Nullable Object right) {
        boolean hasStructs = false;
        if (old instanceof Record oldStruct && right instanceof Record struct) {
            compare(oldStruct, struct);
            hasStructs = true;
        } else if (old instanceof List<?> oldList && right instanceof List<?> list && oldList.size() == list.size()) {
            for (int i = 0; i < list.size(); i++) {
                hasStructs |= compareStructs(oldList.get(i), list.get(i));
            }
        } else if (old instanceof Map<?, ?> oldMap && right instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                hasStructs |= compareStructs(oldMap.get(entry.getKey()), entry.getValue());
            }
        }
        return hasStructs;
    }

    /** Whether any record became a row, without which the survey knows no types. */
    public boolean hasRows() {
        return hasRows;
    }

    /** Why the first invalid record is invalid. */
    public Optional<String> firstReason() {
        return firstReason;
    }

    /** The wrong columns that a table with the old mapping would get. */
    List<ColumnChange> expectedChanges() {
        return changes(before.table());
    }

    /** The table that a new topic with these records would have. */
    Table right() {
        return after.table();
    }

    /** The table that shows which fields belong to which columns of {@code table}. */
    Table namesFor(Table table) {
        return hasOldMapping ? right() : table;
    }

    Evidence evidence(ColumnChange change) {
        return change.isWidening() ? Evidence.ofWidening() : evidence.getOrDefault(change.name(), new Evidence());
    }

    /** The wrong columns of {@code table}. */
    public List<ColumnChange> changes(Table table) {
        boolean isOld = TypeMapping.of(table) == TypeMapping.V1;
        Schema present = table.schema();
        List<ColumnChange> changes = new ArrayList<>();
        if (hasRows) {
            find(
                    present,
                    present.asStruct(),
                    before.table().schema().asStruct(),
                    right().schema().asStruct(),
                    changes);
        }
        changes.removeIf(change -> change.type() == null && !isOld);
        if (wider != null) {
            findOutgrown(present, wider.schema(), changes);
        }
        return changes;
    }

    private static void findOutgrown(Schema present, Schema needed, List<ColumnChange> changes) {
        Map<Integer, Integer> parents = TypeUtil.indexParents(present.asStruct());
        for (NestedField field : TypeUtil.indexById(present.asStruct()).values()) {
            if (field.type() instanceof PrimitiveType have
                    && needed.findType(field.fieldId()) instanceof PrimitiveType want
                    && !TypeUtil.isPromotionAllowed(have, want)
                    && !TypeUtil.isPromotionAllowed(want, have)) {
                int id = field.fieldId();
                // A list or map is replaced as a whole.
                for (Integer up = parents.get(id);
                        up != null && !present.findType(up).isStructType();
                        up = parents.get(id)) {
                    id = up;
                }
                String name = present.findColumnName(id);
                if (changes.stream().noneMatch(change -> change.name().equals(name))) {
                    changes.add(new ColumnChange(present.findField(id), name, needed.findType(id), true));
                }
            }
        }
    }

    private void find(Schema schema, StructType present, StructType old, StructType right, List<ColumnChange> changes) {
        for (NestedField field : present.fields()) {
            Type oldType = old.fieldType(field.name());
            Type rightType = right.fieldType(field.name());
            boolean isWrong = rightType == null
                    ? oldType != null && !field.name().startsWith("_")
                    : isWrong(schema, field.type(), oldType, rightType, changes);
            if (isWrong) {
                changes.add(new ColumnChange(field, schema.findColumnName(field.fieldId()), rightType));
            }
        }
    }

    /** Adds the wrong fields within the type to {@code changes}, unless the type itself is wrong. */
    private boolean isWrong(Schema schema, Type present, @Nullable Type old, Type right, List<ColumnChange> changes) {
        if (present.isNestedType() && present.typeId() == right.typeId()) {
            Type like = old != null && old.typeId() == right.typeId() ? old : null;
            if (present.isStructType()) {
                StructType oldFields = like == null ? StructType.of() : like.asStructType();
                find(schema, present.asStructType(), oldFields, right.asStructType(), changes);
                return false;
            }
            return isWrong(schema, content(present), like == null ? null : content(like), content(right), changes);
        }
        boolean isHeld = right.isPrimitiveType()
                && present.isPrimitiveType()
                && TypeUtil.isPromotionAllowed(right, present.asPrimitiveType());
        if (isHeld || old == null) {
            return hasOldMapping && !isHeld && !accepts(present.typeId(), right.typeId());
        }
        return !ColumnChange.describe(old).equals(ColumnChange.describe(right)) && isSameKind(present, old);
    }

    /** Whether a publisher writes values of the type {@code value} to such a column. */
    private static boolean accepts(TypeID column, TypeID value) {
        return switch (column) {
            case DOUBLE, DECIMAL ->
                Set.of(TypeID.INTEGER, TypeID.LONG, TypeID.DOUBLE).contains(value);
            case DATE, TIMESTAMP, UUID -> value == TypeID.STRING;
            default -> false;
        };
    }

    private static Type content(Type type) {
        return type.isListType()
                ? type.asListType().elementType()
                : type.asMapType().valueType();
    }

    private static boolean isSameKind(Type one, Type other) {
        Set<TypeID> numbers = Set.of(TypeID.INTEGER, TypeID.LONG, TypeID.FLOAT, TypeID.DOUBLE);
        return one.typeId() == other.typeId() || (numbers.contains(one.typeId()) && numbers.contains(other.typeId()));
    }
}
