// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.api.TableCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 are in zone a, 3 and 4 in zone b, and 5 in zone c. */
class PlacementTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3, 4, 5);

    private static Placement of(List<Integer> leaders, List<Integer> offsets) {
        Map<Integer, Integer> leaderOf = new HashMap<>();
        Map<Integer, Long> backlog = new HashMap<>();
        for (int partition = 0; partition < leaders.size(); partition++) {
            leaderOf.put(partition, leaders.get(partition));
            backlog.put(partition, offsets.get(partition).longValue());
        }
        return new Placement(
                backlog, new TableCluster.Layout(ALL, leaderOf, Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c")));
    }

    @Test
    void writersGoToTheLeadersThenToTheirZoneAndThenAnywhere() {
        Placement placement = of(List.of(1, 3, 3), List.of(10, 10, 10));

        assertThat(placement.extend(List.of(1), 3, ALL)).containsExactly(3, 3);
        assertThat(placement.extend(List.of(1, 3), 3, Set.of(1, 2, 4, 5))).containsExactly(4);
        assertThat(placement.extend(List.of(1), 3, Set.of(1, 2, 5))).containsExactly(2, 5);
        assertThat(placement.extend(List.of(1), 3, Set.of())).isEmpty();
    }

    @Test
    void partitionsStayWithTheirLeaderOrInItsZone() {
        Placement placement = of(List.of(1, 3, 5, 1, 3, 5), List.of(10, 11, 10, 11, 10, 9));

        assertThat(placement.divide(List.of(5, 1, 3))).containsExactly(Set.of(2, 5), Set.of(0, 3), Set.of(1, 4));
        assertThat(placement.divide(List.of(4, 5, 2))).containsExactly(Set.of(1, 4), Set.of(2, 5), Set.of(0, 3));
    }

    @Test
    void balanceTakesPrecedenceOverDistance() {
        Placement placement = of(List.of(1, 1, 1, 1, -1), List.of(40, 10, 10, 10, 10));

        assertThat(placement.divide(List.of(1, 5))).containsExactly(Set.of(0), Set.of(1, 2, 3, 4));
    }
}
