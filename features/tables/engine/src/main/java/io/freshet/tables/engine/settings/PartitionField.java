// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One part of how a table's files are divided.
 *
 * @param width buckets, or characters; 0 for the other transforms
 */
public record PartitionField(Transform transform, String column, int width) {
    /** Iceberg's transforms, by the names that engines use. */
    public enum Transform {
        identity,
        year,
        month,
        day,
        hour,
        bucket,
        truncate;

        boolean hasWidth() {
            return this == bucket || this == truncate;
        }

        /** Whether it is for columns with a time. */
        public boolean isOfTime() {
            return this == year || this == month || this == day || this == hour;
        }
    }

    private static final Pattern CALL = Pattern.compile("(\\w+)\\s*\\(\\s*(?:(\\d{1,9})\\s*,\\s*)?([^(),]+?)\\s*\\)");
    private static final String HELP = "; the supported transforms are identity, year, month, day, hour, bucket and "
            + "truncate, for example day(created), bucket(16, id)";

    /** Parses fields with commas between them; a column alone is taken as it is. */
    static List<PartitionField> parseAll(SettingText setting) {
        List<PartitionField> fields = new ArrayList<>();
        // Commas within parentheses belong to a field.
        for (String part : setting.text().split(",(?![^(]*\\))", -1)) {
            fields.add(parse(part.strip(), setting));
        }
        return List.copyOf(fields);
    }

    /** The fields of a setting, which has none if it is {@code none}. */
    public static List<PartitionField> requested(List<PartitionField> setting) {
        return setting.equals(List.of(new PartitionField(Transform.identity, RowSettings.NONE, 0)))
                ? List.of()
                : setting;
    }

    private static PartitionField parse(String part, SettingText setting) {
        if (!part.isEmpty() && part.indexOf('(') < 0 && part.indexOf(')') < 0) {
            return new PartitionField(Transform.identity, part, 0);
        }
        Matcher call = CALL.matcher(part);
        if (!call.matches()) {
            throw setting.rejected("'" + part + "' is not a valid partition field" + HELP);
        }
        Transform transform = setting.oneOf(Transform.class, call.group(1));
        int width = call.group(2) == null ? 0 : Integer.parseInt(call.group(2));
        if (transform.hasWidth() != width > 0) {
            throw setting.rejected("'" + part + "' "
                    + (transform.hasWidth() ? "requires a positive number before the column" : "does not take a number")
                    + HELP);
        }
        return new PartitionField(transform, call.group(3), width);
    }
}
