// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.freshet.tables.engine.query.QueryRows;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes a query result as a JSON array with one object per row. Text is unchanged, and numbers that JSON cannot represent are strings. */
final class JsonRows implements QueryRows {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private final PrintWriter out;
    private final List<String> names = new ArrayList<>();
    private String before = "[";

    JsonRows(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void begin(List<Column> columns) {
        Set<String> taken = new HashSet<>();
        for (Column column : columns) {
            String name = column.name();
            for (int i = 2; !taken.add(name); i++) {
                name = column.name() + "_" + i;
            }
            names.add(name);
        }
    }

    @Override
    public void row(List<@Nullable String> values) {
        StringBuilder row = new StringBuilder(before).append("\n  {");
        for (int i = 0; i < values.size(); i++) {
            row.append(i == 0 ? "" : ", ")
                    .append(json(names.get(i)))
                    .append(": ")
                    .append(value(values.get(i)));
        }
        out.print(row.append('}'));
        before = ",";
    }

    void end() {
        out.println(before.equals("[") ? "[]" : "\n]");
    }

    private static String value(@Nullable String value) {
        if (value == null) {
            return "null";
        }
        try {
            return json(JSON.readTree(value));
        } catch (JsonProcessingException e) {
            return json(value);
        }
    }

    private static String json(Object value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
