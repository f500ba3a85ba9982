// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The fields of a value whose schema names them, as a map that cannot be changed. It costs one array, where a hash map has an entry for each. */
final class FieldValues extends AbstractMap<String, @Nullable Object> {
    private final Names names;
    private final @Nullable Object[] values;

    /** Shared by all values of a schema. */
    record Names(List<String> inOrder, Map<String, Integer> positions) {
        static Names of(List<String> inOrder) {
            Map<String, Integer> positions = new LinkedHashMap<>();
            inOrder.forEach(name -> positions.put(name, positions.size()));
            return new Names(List.copyOf(inOrder), positions);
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

    /** The inherited views would build {@link #entrySet} for each value. */
    @Override
    public Set<String> keySet() {
        return Collections.unmodifiableSet(names.positions.keySet());
    }

    @Override
    public Collection<@Nullable Object> values() {
        return Collections.unmodifiableList(Arrays.asList(values));
    }

    @Override
    public Set<Entry<String, @Nullable Object>> entrySet() {
        Set<Entry<String, @Nullable Object>> entries = new LinkedHashSet<>();
        forEach((name, value) -> entries.add(new SimpleImmutableEntry<>(name, value)));
        return entries;
    }
}
