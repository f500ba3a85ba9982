// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.tables.engine.settings.RowSettings;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How records become rows. Each option is a setting of the same meaning, which checks it. */
final class RowOptions {
    private final Map<String, String> settings = new HashMap<>();

    @Mixin
    RegistryOptions registry;

    @SuppressWarnings("NullAway.Init")
    RowOptions() {}

    @Option(
            names = "--key-format",
            paramLabel = "FORMAT",
            description =
                    "The format of record keys: raw (bytes), string (UTF-8), json, or with --schema-registry avro,"
                            + " protobuf or jsonschema (default: the table's current format; raw for a new table).")
    void keyFormat(String text) {
        settings.put(RowSettings.KEY_FORMAT, text);
    }

    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            description =
                    "The format of record values, with the same choices and default as --key-format. The fields of a"
                            + " value become columns.")
    void valueFormat(String text) {
        settings.put(RowSettings.VALUE_FORMAT, text);
    }

    @Option(
            names = "--commit-interval-ms",
            paramLabel = "MS",
            description = "The target for the maximum time until a record is visible as a row (default: 60000).")
    void lagMs(String text) {
        settings.put(RowSettings.LAG_MS, text);
    }

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "With append, each record adds a row. With upsert, it replaces the row with the same key"
                    + " (default: append).")
    void mode(String text) {
        settings.put(RowSettings.MODE, text);
    }

    @Option(
            names = "--key-columns",
            paramLabel = "COLUMNS",
            description = "The columns that identify a row in upsert mode (default: the record key).")
    void keyColumns(String text) {
        settings.put(RowSettings.KEY_COLUMNS, text);
    }

    @Option(
            names = "--envelope",
            paramLabel = "KIND",
            description = "What wraps the values: debezium, debezium-unwrapped, connect or none (the default).")
    void envelope(String text) {
        settings.put(RowSettings.ENVELOPE, text);
    }

    @Option(
            names = "--partition-by",
            paramLabel = "FIELDS",
            description =
                    "The partition spec, for example \"day(created), bucket(16, id)\". Transforms: identity, year,"
                            + " month, day, hour, bucket, truncate.")
    void partitionBy(String text) {
        settings.put(RowSettings.PARTITION_BY, text);
    }

    @Option(
            names = "--sort-by",
            paramLabel = "COLUMNS",
            description = "The sort order of rows within a file, for example \"created desc, id\".")
    void sortBy(String text) {
        settings.put(RowSettings.SORT_BY, text);
    }

    @Option(
            names = "--column-types",
            paramLabel = "TYPES",
            description = "The declared column types, for example \"price:decimal(18,2), payload:json\".")
    void columnTypes(String text) {
        settings.put(RowSettings.COLUMN_TYPES, text);
    }

    @Option(
            names = "--json-mismatches",
            paramLabel = "POLICY",
            description =
                    "How to handle a JSON value that does not fit its column: keep (store it in the column _exact) or"
                            + " reject. Default: keep for a new table.")
    void mismatches(String text) {
        settings.put(RowSettings.MISMATCHES, text);
    }

    @Option(
            names = "--exclude-fields",
            paramLabel = "PATHS",
            description = "The fields that are never written, for example \"email, customer.phone\", or none"
                    + " (default: those that the table excludes).")
    void excludedFields(String text) {
        settings.put(RowSettings.EXCLUDE_FIELDS, text);
    }

    @Option(
            names = "--deletes",
            paramLabel = "KIND",
            description = "How an upsert table removes replaced rows: positions (position deletes, or deletion vectors"
                    + " in format version 3) or keys (equality deletes). Default: positions for a new table.")
    void deletes(String text) {
        settings.put(RowSettings.DELETES, text);
    }

    @Option(
            names = "--format-version",
            paramLabel = "N",
            description = "The Iceberg format version, 2 or 3. Specifying 3 upgrades a version 2 table (default: 2).")
    void formatVersion(String text) {
        settings.put(RowSettings.FORMAT_VERSION, text);
    }

    @Option(
            names = "--errors",
            paramLabel = "POLICY",
            description =
                    "How to handle invalid records: table (write them to the dead-letter table TABLE__dlq), skip or"
                            + " halt (default: table).")
    void badRecords(String text) {
        settings.put(RowSettings.ERRORS, text);
    }

    /** By the names of {@link RowSettings}. */
    Map<String, String> settings() {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(registry.settings());
        return all;
    }
}
