// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.LiveObject;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NewestObjectsTest {
    private int queries;

    private List<Long> newest(NavigableSet<Long> ids, long floor) {
        queries = 0;
        return NewestObjects.find(
                        (after, limit) -> {
                            queries++;
                            return ids.tailSet(after, false).stream()
                                    .limit(limit)
                                    .map(id -> new LiveObject(id, 1, 1))
                                    .toList();
                        },
                        floor,
                        3)
                .stream()
                .map(LiveObject::objectId)
                .toList();
    }

    @Test
    void findsTheNewestWithFewQueries() {
        Random random = new Random(5);
        for (int round = 0; round < 200; round++) {
            NavigableSet<Long> ids = new TreeSet<>();
            int count = random.nextInt(3_000);
            long id = 1;
            for (int i = 0; i < count; i++) {
                id += 1 + (random.nextInt(50) == 0 ? random.nextInt(1 << 24) : random.nextInt(3));
                ids.add(id);
            }
            List<Long> found = newest(ids, 0);
            assertThat(found).hasSize(Math.min(found.size(), 3)).isSorted();
            if (!ids.isEmpty()) {
                assertThat(found).last().isEqualTo(ids.last());
            }
            assertThat(queries).isLessThan(120);
        }
    }

    @Test
    void looksAboveTheFloorOnly() {
        NavigableSet<Long> ids = new TreeSet<>(List.of(1L, 2L, 5L, 9L));
        assertThat(newest(ids, 0)).containsExactly(2L, 5L, 9L);
        assertThat(newest(ids, 5)).containsExactly(9L);
        assertThat(newest(ids, 9)).isEmpty();
        assertThat(newest(new TreeSet<>(List.of(Long.MAX_VALUE)), 0)).containsExactly(Long.MAX_VALUE);
    }
}
