// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.rows.KeyGroups.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeyGroupsTest {
    private static final int MAX_KEYS = 12;

    /** Long keys make every bucket spill, and about half of the buckets have too many keys. */
    @Test
    void eachKeyGetsItsEntriesInOrderWithFewGroupsInMemory() {
        Map<String, List<Entry>> expected = new HashMap<>();
        Map<String, List<Entry>> found = new HashMap<>();
        AtomicInteger createdInARow = new AtomicInteger();
        Random random = new Random(1);
        try (KeyGroups groups = new KeyGroups(MAX_KEYS)) {
            for (int i = 0; i < 40_000; i++) {
                String key = "\u20ac".repeat(KeyGroups.MAX_KEY_CHARS - 4) + random.nextInt(3_000);
                Entry entry = new Entry(key, i % 4, new Origin(i % 3, i, random.nextLong(), Origin.UNKNOWN));
                groups.add(entry);
                expected.computeIfAbsent(key, ignored -> new ArrayList<>()).add(entry);
            }
            groups.<List<Entry>>fold(
                    () -> {
                        // A bucket that is abandoned, and then the first of its parts.
                        assertThat(createdInARow.incrementAndGet()).isLessThanOrEqualTo(MAX_KEYS + 5);
                        return new ArrayList<>();
                    },
                    List::add,
                    (key, group) -> {
                        createdInARow.set(0);
                        assertThat(found.put(key, group)).isNull();
                    });
        }
        assertThat(found.equals(expected)).isTrue();
    }
}
