// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.columns.RowFiller;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type.TypeID;

/**
 * Settings for converting a topic's records to rows.
 *
 * @param keyFormat if empty, the table's format, or {@link #newKeyFormat} for a new table; likewise {@code valueFormat}
 * @param keyColumns the columns that identify a row in upsert mode; if empty, the record's key is used
 * @param deletes for an upsert table; if empty, the table's setting is used
 * @param columnTypes are merged into those of the table; see {@link #declarations}
 * @param mismatches if empty, the table's setting is used
 * @param excludedFields the paths of the fields that are never written; if empty, the table's setting is used
 * @param rowRetention the age at which rows expire; if empty, they are kept
 * @param lag the target for the maximum time until new records are visible
 */
public record RowSettings(
        Optional<ColumnFormat> keyFormat,
        Optional<ColumnFormat> valueFormat,
        TableMode mode,
        List<String> keyColumns,
        Optional<DeleteMode> deletes,
        Envelope envelope,
        List<PartitionField> partitionBy,
        List<SortField> sortBy,
        Optional<DeclaredTypes> columnTypes,
        Optional<MismatchPolicy> mismatches,
        Optional<List<String>> excludedFields,
        Optional<Duration> rowRetention,
        BadRecords badRecords,
        RegistrySettings registry,
        int formatVersion,
        Duration lag) {
    public static final String KEY_FORMAT = "table.key.format";
    public static final String VALUE_FORMAT = "table.value.format";
    public static final String MODE = "table.mode";
    public static final String KEY_COLUMNS = "table.key.columns";
    public static final String DELETES = "table.deletes";
    public static final String ENVELOPE = "table.envelope";
    public static final String PARTITION_BY = "table.partition.by";
    public static final String SORT_BY = "table.sort.by";
    public static final String COLUMN_TYPES = DeclaredTypes.SETTING;
    public static final String MISMATCHES = MismatchPolicy.SETTING;
    public static final String EXCLUDE_FIELDS = Exclusions.SETTING;
    public static final String ROW_RETENTION_MS = "table.row.retention.ms";
    public static final String ERRORS = "table.errors";
    public static final String REGISTRY = "table.schema.registry";
    public static final String SUBJECT = "table.schema.subject";
    public static final String FORMAT_VERSION = "table.format.version";
    public static final String LAG_MS = "table.lag.ms";

    /** The value that removes the partitioning, the sort order or the exclusions, which a table keeps if their setting is deleted. */
    public static final String NONE = "none";

    /** The names that {@link #of} reads. */
    public static final List<String> NAMES = List.of(
            KEY_FORMAT,
            VALUE_FORMAT,
            MODE,
            KEY_COLUMNS,
            DELETES,
            ENVELOPE,
            PARTITION_BY,
            SORT_BY,
            COLUMN_TYPES,
            MISMATCHES,
            EXCLUDE_FIELDS,
            ROW_RETENTION_MS,
            ERRORS,
            REGISTRY,
            SUBJECT,
            FORMAT_VERSION,
            LAG_MS);

    private static final long MAX_LAG_MS = 86_400_000;
    private static final Duration DEFAULT_LAG = Duration.ofMinutes(1);

    /**
     * Reads settings by their names. What is missing or blank has its default, other names are passed over. INVALID, with the
     * setting and what it takes, if one is wrong or two do not go together.
     */
    public static RowSettings of(Map<String, String> settings) {
        Reader read = new Reader(settings);
        Optional<String> subject = read.get(SUBJECT, SettingText::text);
        RowSettings all = new RowSettings(
                read.get(KEY_FORMAT, text -> text.oneOf(ColumnFormat.class)),
                read.get(VALUE_FORMAT, text -> text.oneOf(ColumnFormat.class)),
                read.get(MODE, text -> text.oneOf(TableMode.class)).orElse(TableMode.append),
                read.get(KEY_COLUMNS, RowSettings::columns).orElse(List.of()),
                read.get(DELETES, text -> text.oneOf(DeleteMode.class)),
                read.get(ENVELOPE, Envelope::parse).orElse(Envelope.none),
                read.get(PARTITION_BY, PartitionField::parseAll).orElse(List.of()),
                read.get(SORT_BY, SortField::parseAll).orElse(List.of()),
                read.get(COLUMN_TYPES, RowSettings::types),
                read.get(MISMATCHES, text -> text.oneOf(MismatchPolicy.class)),
                read.get(EXCLUDE_FIELDS, ExcludedPaths::parse),
                read.get(ROW_RETENTION_MS, text -> text.number(-1, Long.MAX_VALUE))
                        .filter(ms -> ms >= 0)
                        .map(Duration::ofMillis),
                read.get(ERRORS, text -> text.oneOf(BadRecords.class)).orElse(BadRecords.table),
                new RegistrySettings(read.get(REGISTRY, RegistrySettings::parse), subject, Optional.empty()),
                read.get(FORMAT_VERSION, text -> (int) text.number(2, 3)).orElse(2),
                read.get(LAG_MS, text -> Duration.ofMillis(text.number(0, MAX_LAG_MS)))
                        .orElse(DEFAULT_LAG));
        all.requireFitting();
        ExcludedPaths.requireUnneeded(all);
        return all;
    }

    /**
     * The key format of a new table. Debezium writes keys like values. Its change events contain their keys, so keys that are not
     * needed stay raw and may be in any format.
     */
    public ColumnFormat newKeyFormat() {
        boolean isLikeValues = envelope == Envelope.debezium_unwrapped
                || (envelope == Envelope.debezium && mode == TableMode.upsert && keyColumns.isEmpty());
        return keyFormat.or(() -> isLikeValues ? valueFormat : Optional.empty()).orElse(ColumnFormat.raw);
    }

    /** The declarations that the table stores, with those of the settings. */
    public DeclaredTypes declarations(Table table) {
        return columnTypes.map(types -> types.mergedInto(table)).orElseGet(() -> DeclaredTypes.of(table));
    }

    /** Whether the settings choose a format whose schemas are in a registry. */
    public boolean hasSchemas() {
        return keyFormat.filter(ColumnFormat::needsRegistry).isPresent()
                || valueFormat.filter(ColumnFormat::needsRegistry).isPresent();
    }

    /** A table whose topic has lost its formats and its registry does not use it, because the IDs would select other schemas. */
    public boolean usesBuiltInRegistry() {
        return hasSchemas() && registry.address().isEmpty();
    }

    /** See {@link RegistrySettings#builtIn}. */
    public RowSettings withBuiltIn(Function<String, RegistryTransport> builtIn) {
        return new RowSettings(
                keyFormat,
                valueFormat,
                mode,
                keyColumns,
                deletes,
                envelope,
                partitionBy,
                sortBy,
                columnTypes,
                mismatches,
                excludedFields,
                rowRetention,
                badRecords,
                new RegistrySettings(registry.address(), registry.subject(), Optional.of(builtIn)),
                formatVersion,
                lag);
    }

    private static List<String> columns(SettingText setting) {
        List<String> columns =
                Arrays.stream(setting.text().split(",", -1)).map(String::strip).toList();
        if (columns.contains("") || new TreeSet<>(columns).size() < columns.size()) {
            throw setting.rejected("it must be a comma-separated list of distinct column names");
        }
        return columns;
    }

    private static DeclaredTypes types(SettingText setting) {
        try {
            return DeclaredTypes.parse(setting.text());
        } catch (FreshetException e) {
            throw setting.rejected(String.valueOf(e.getMessage()));
        }
    }

    private void requireFitting() {
        boolean hasColumns = valueFormat.map(ColumnFormat::hasColumns).orElse(true);
        if (!hasColumns && envelope != Envelope.none) {
            throw rejected(ENVELOPE + " requires structured values; set " + VALUE_FORMAT
                    + " to json, avro or protobuf, not to " + valueFormat.get());
        }
        if (mode == TableMode.append && (!keyColumns.isEmpty() || deletes.isPresent())) {
            throw rejected((keyColumns.isEmpty() ? DELETES : KEY_COLUMNS) + " applies only to upsert tables; set "
                    + MODE + " to upsert");
        }
        columnTypes.ifPresent(this::requireFitting);
    }

    private void requireFitting(DeclaredTypes declared) {
        if (formatVersion < 3 && declared.contains(TypeID.VARIANT)) {
            throw rejected("The type variant in " + COLUMN_TYPES + " requires Iceberg's format version 3; set "
                    + FORMAT_VERSION + " to 3, or declare json instead, which more engines can read");
        }
        if (declared.isWhole() && !keyColumns.stream().allMatch(RowSettings::isBesideValue)) {
            throw rejected(COLUMN_TYPES + " stores the whole value in one column, so " + KEY_COLUMNS
                    + " cannot refer to its fields; use the record key, or declare single fields instead of "
                    + DeclaredTypes.WHOLE);
        }
    }

    private static boolean isBesideValue(String column) {
        return RowFiller.isWithin(column, ColumnNames.KEY) || RowFiller.isWithin(column, ColumnNames.KAFKA);
    }

    private static FreshetException rejected(String why) {
        return new FreshetException(ErrorKind.INVALID, why);
    }

    /** Settings that may be missing. */
    private record Reader(Map<String, String> settings) {
        <T> Optional<T> get(String name, Function<SettingText, T> parse) {
            String text = settings.getOrDefault(name, "").strip();
            return text.isEmpty() ? Optional.empty() : Optional.of(parse.apply(new SettingText(name, text)));
        }
    }
}
