// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.LiveObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AuditPassTest {
    private final List<Long> checked = new ArrayList<>();

    /** Each check takes three requests. Half of the objects are another broker's. */
    private void run(int objects, int seconds) {
        AuditPass pass = new AuditPass(
                (after, limit) -> LongStream.rangeClosed(after + 1, objects)
                        .limit(limit)
                        .mapToObj(id -> new LiveObject(id, 1, 1))
                        .toList(),
                object -> {
                    checked.add(object.objectId());
                    return 3;
                },
                1800,
                Randomness.secure());
        for (int second = 0; second < seconds; second++) {
            pass.advance(0.5, id -> id % 2 == 0);
        }
    }

    @Test
    void coversItsShareWithinTheBudget() {
        run(10_000, 30_400);

        assertThat(3 * checked.size()).isLessThanOrEqualTo(30_400 / 2);
        assertThat(Set.copyOf(checked)).hasSize(5_000).allMatch(id -> id % 2 == 0);
    }

    @Test
    void pausesBetweenThePassesOverASmallStore() {
        run(4, 10 * 3600);

        assertThat(Collections.frequency(checked, 2L)).isBetween(10, 11);
    }
}
