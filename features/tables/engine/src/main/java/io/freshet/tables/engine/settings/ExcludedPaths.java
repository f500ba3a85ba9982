// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.FieldPaths;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.KeyColumns;
import java.util.Arrays;
import java.util.List;

/** Parses and validates {@value Exclusions#SETTING}. */
final class ExcludedPaths {
    private ExcludedPaths() {}

    /** Users carry the brackets of kafka-configs.sh over to other tools, and a path with one would exclude nothing. */
    static List<String> parse(SettingText setting) {
        String text = setting.text().replaceFirst("^\\[(.*)]$", "$1").strip();
        List<String> paths = Arrays.stream(text.split(",", -1))
                .map(path -> path.strip().replaceFirst("^([\"'`])(.*)\\1$", "$2"))
                .distinct()
                .toList();
        for (String path : paths) {
            if (path.isEmpty() || path.contains("*") || path.contains("[")) {
                throw setting.rejected("it must be a comma-separated list of field paths without wildcards or indexes,"
                        + " such as email, items.note");
            }
            if (FieldPaths.isWithin(path, ColumnNames.KAFKA) && !path.equals(Exclusions.HEADERS)) {
                throw setting.rejected(
                        "within " + ColumnNames.KAFKA + ", only " + Exclusions.HEADERS + " can be excluded");
            }
        }
        return text.equals(RowSettings.NONE) ? List.of() : paths;
    }

    /** INVALID if a key column or a partition column is excluded. */
    static void requireUnneeded(RowSettings settings) {
        List<String> keys = settings.mode() == TableMode.upsert
                ? KeyColumns.wanted(
                                settings.keyColumns(), settings.valueFormat().orElse(ColumnFormat.json))
                        .names()
                : List.of();
        for (String path : settings.excludedFields().orElse(List.of())) {
            keys.forEach(key -> require(path, key, "identifies the rows of the upsert table", RowSettings.KEY_COLUMNS));
            PartitionField.requested(settings.partitionBy())
                    .forEach(field -> require(path, field.column(), "partitions the table", RowSettings.PARTITION_BY));
        }
    }

    private static void require(String path, String column, String purpose, String setting) {
        if (FieldPaths.overlap(path, column)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    Exclusions.SETTING + " cannot exclude " + path + ", because " + column + " " + purpose
                            + "; remove it from the list, or choose other columns in " + setting);
        }
    }
}
