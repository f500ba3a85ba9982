// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.AbstractMap;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The value of a union, as an object whose only field is its branch. The field's name only repeats the type, so a variant omits it. */
public final class UnionBranch extends AbstractMap<String, @Nullable Object> {
    private final String name;
    private final @Nullable Object value;

    public UnionBranch(String name, @Nullable Object value) {
        this.name = name;
        this.value = value;
    }

    @Nullable
    Object value() {
        return value;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super @Nullable Object> action) {
        action.accept(name, value);
    }

    @Override
    public Set<Entry<String, @Nullable Object>> entrySet() {
        return Set.of(new SimpleImmutableEntry<>(name, value));
    }
}
