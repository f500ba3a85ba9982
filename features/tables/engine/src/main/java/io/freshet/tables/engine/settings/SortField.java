// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One column that rows are sorted by within a file. Rows without a value come first if it is ascending, else last. */
public record SortField(String column, boolean isDescending) {
    private static final Pattern FIELD = Pattern.compile("(.+?)(?:\\s+(asc|desc))?", Pattern.CASE_INSENSITIVE);

    /** The fields of a setting, which has none if it is {@code none}. */
    public static List<SortField> requested(List<SortField> setting) {
        return setting.equals(List.of(new SortField(RowSettings.NONE, false))) ? List.of() : setting;
    }

    /** Parses {@code column, column desc}. */
    static List<SortField> parseAll(SettingText setting) {
        List<SortField> fields = new ArrayList<>();
        for (String part : setting.text().split(",", -1)) {
            Matcher field = FIELD.matcher(part.strip());
            if (!field.matches()) {
                throw setting.rejected("it contains an empty column name; a valid example is created desc, id");
            }
            String order = field.group(2) == null ? "asc" : field.group(2).toLowerCase(Locale.ROOT);
            fields.add(new SortField(field.group(1), order.equals("desc")));
        }
        return List.copyOf(fields);
    }
}
