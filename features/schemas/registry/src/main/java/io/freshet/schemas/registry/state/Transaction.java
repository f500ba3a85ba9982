// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.registry.RegistryStore.Entry;
import io.freshet.common.registry.RegistryStore.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Changes on top of a view. Reads see them. It is a view itself, so transactions nest. */
public final class Transaction implements View {
    private static final int FIRST_PAGE = 2;
    private static final int MAX_PAGE = 1_024;

    private final View base;
    private final NavigableMap<String, Change> changes = new TreeMap<>(Transaction::compareAsUtf8);
    private long sizeBytes;

    /** The caller closes {@code base}. */
    public Transaction(View base) {
        this.base = base;
    }

    public List<Change> changes() {
        return List.copyOf(changes.values());
    }

    /** An upper bound of the size of the changes. */
    public long sizeBytes() {
        return sizeBytes;
    }

    public void apply(Change change) {
        changes.put(change.key(), change);
        String value = change.value();
        sizeBytes += change.key().getBytes(StandardCharsets.UTF_8).length + (value == null ? 0 : value.length());
    }

    /**
     * Does nothing if the key has this value.
     *
     * @param value ASCII; null removes the key
     */
    void set(String key, @Nullable String value) {
        if (!Objects.equals(get(key), value)) {
            apply(new Change(key, value));
        }
    }

    @Override
    public long revision() {
        return base.revision();
    }

    @Override
    public @Nullable String get(String key) {
        Change change = changes.get(key);
        return change == null ? base.get(key) : change.value();
    }

    @Override
    public List<Entry> scan(String prefix, String after, int limit) {
        if (changes.isEmpty()) {
            return base.scan(prefix, after, limit);
        }
        List<Entry> entries = new ArrayList<>();
        String position = after;
        for (int size = limit; entries.size() < limit; size = Math.max(size, Math.min(2 * size, MAX_PAGE))) {
            List<Entry> page = base.scan(prefix, position, size);
            String end = page.size() < size ? null : page.get(size - 1).key();
            entries.addAll(merge(page, prefix, position, end));
            if (end == null) {
                break;
            }
            position = end;
        }
        return entries.subList(0, Math.min(limit, entries.size()));
    }

    /** A page of the base with the changes to its range, which includes {@code end} or is open. */
    private List<Entry> merge(List<Entry> page, String prefix, String after, @Nullable String end) {
        NavigableMap<String, Entry> merged = new TreeMap<>(Transaction::compareAsUtf8);
        page.forEach(entry -> merged.put(entry.key(), entry));
        boolean isFirst = compareAsUtf8(after, prefix) < 0;
        for (Change change : changes.tailMap(isFirst ? prefix : after, isFirst).values()) {
            if (!change.key().startsWith(prefix) || (end != null && compareAsUtf8(change.key(), end) > 0)) {
                break;
            }
            String value = change.value();
            if (value == null) {
                merged.remove(change.key());
            } else {
                merged.put(change.key(), new Entry(change.key(), value));
            }
        }
        return List.copyOf(merged.values());
    }

    /** Reads the entries in growing pages as they are consumed. Do not consume it through {@code flatMap}, which may read all of them. */
    Stream<Entry> stream(String prefix) {
        return StreamSupport.stream(new Pages(prefix), false);
    }

    @Override
    public void close() {}

    private static int compareAsUtf8(String left, String right) {
        int length = Math.min(left.length(), right.length());
        for (int i = 0; i < length; i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    private final class Pages extends Spliterators.AbstractSpliterator<Entry> {
        private final String prefix;
        private List<Entry> page;
        private int size = FIRST_PAGE;
        private int next;

        Pages(String prefix) {
            super(Long.MAX_VALUE, Spliterator.ORDERED);
            this.prefix = prefix;
            page = scan(prefix, "", size);
        }

        @Override
        public boolean tryAdvance(Consumer<? super Entry> action) {
            if (next == size) {
                size = Math.min(8 * size, MAX_PAGE);
                page = scan(prefix, page.get(next - 1).key(), size);
                next = 0;
            }
            if (next == page.size()) {
                return false;
            }
            action.accept(page.get(next++));
            return true;
        }
    }
}
