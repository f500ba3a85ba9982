// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.util.List;
import java.util.stream.Stream;

/** The IDs or GUIDs of the registered schemas with which keys and values were decoded, the latest last. */
public record SchemaIds(List<String> keys, List<String> values) {
    public static final SchemaIds NONE = new SchemaIds(List.of(), List.of());

    /** For keys and for values. The earliest IDs are dropped. */
    static final int MAX_IDS = 100;

    public SchemaIds {
        keys = latest(keys);
        values = latest(values);
    }

    public SchemaIds plus(SchemaIds later) {
        return new SchemaIds(
                Stream.concat(keys.stream(), later.keys.stream()).toList(),
                Stream.concat(values.stream(), later.values.stream()).toList());
    }

    private static List<String> latest(List<String> ids) {
        List<String> distinct = ids.stream().distinct().toList();
        return List.copyOf(distinct.subList(Math.max(0, distinct.size() - MAX_IDS), distinct.size()));
    }
}
