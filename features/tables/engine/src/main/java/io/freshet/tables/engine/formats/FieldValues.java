// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.util.AbstractMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The fields of a value whose schema names them, as a map that cannot be changed. It costs one array, where a hash map has an entry for each. */
final class FieldValues extends AbstractMap<String, @Nullable Object> {
    private final Names names;
    private final @Nullable Object[] values;

    /** Shared by all values of a schema. */
    record Names(List<String> inOrder, Map<String, Integer> positions) {
        static Names of(List<String> inOrder) {
            return new Names(
                    List.copyOf(inOrder),
                    IntStream.range(0, inOrder.size()).boxed().collect(Collectors.toMap(inOrder::get, i -> i)));
        }
    }

    FieldValues(Names names, @Nullable Object[] values) {
        this.names = names;
        this.values = values;
    }

    @Override
    public int size() {
        return values.length;
    }

    @Override
    public boolean containsKey(Object name) {
        return names.positions.containsKey(name);
    }

    @Override
    public @Nullable Object get(Object name) {
        Integer position = names.positions.get(name);
        return position == null ? null : values[position];
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super @Nullable Object> action) {
        for (int i = 0; i < values.length; i++) {
            action.accept(names.inOrder.get(i), values[i]);
        }
    }

    @Override
    public Set<Entry<String, @Nullable Object>> entrySet() {
        Set<Entry<String, @Nullable Object>> entries = new LinkedHashSet<>();
        forEach((name, value) -> entries.add(new SimpleImmutableEntry<>(name, value)));
        return entries;
    }
}
