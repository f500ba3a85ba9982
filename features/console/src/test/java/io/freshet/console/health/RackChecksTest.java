// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaNodes.Node;
import io.freshet.wal.replica.ReplicaNodes.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RackChecksTest {
    private static final long MOVE_NS = RackChecks.MOVE_TIME.toNanos();

    private final List<Node> nodes = new ArrayList<>(
            List.of(new Node(1, Role.BROKER, "a"), new Node(2, Role.BROKER, "a"), new Node(3, Role.BROKER, "b")));
    private WalPlacement placement = on(1, 2, 3);
    private final RackChecks checks =
            new RackChecks(() -> new RackChecks.Layout(new ReplicaNodes(nodes, Map.of()), Map.of(1, placement)));

    private static WalPlacement on(int... nodeIds) {
        return new WalPlacement(
                1,
                IntStream.of(nodeIds).mapToObj(id -> WalStore.replica(id, "m")).toList());
    }

    /** One letter for each node from 1 on, or a hyphen if its rack is unknown. */
    private static Map<Integer, String> racks(String letters) {
        Map<Integer, String> racks = new HashMap<>();
        for (int i = 0; i < letters.length(); i++) {
            racks.put(i + 1, letters.substring(i, i + 1));
        }
        racks.values().removeIf("-"::equals);
        return racks;
    }

    private List<Problem> settled(String letters) {
        checks.sample(0);
        return checks.replicas(racks(letters), MOVE_NS);
    }

    @ParameterizedTest
    @CsvSource({
        "3, abcabc, false",
        "3, aaaaaa, false",
        "3, ---abc, false",
        "3, ------, false",
        "3, aabab, false", // two racks allow nothing better
        "3, aaab, true",
        "3, aabc, true",
        "3, aa-bc, true",
        "1, abc, false",
        "5, aabbc, false",
        "5, aabcde, false",
        "5, aaabc, true"
    })
    void votersAreReportedIfOneRackNeedlesslyHoldsTheQuorum(int voters, String letters, boolean isReported) {
        assertThat(RackChecks.voters(IntStream.rangeClosed(1, voters).boxed().toList(), racks(letters)))
                .hasSize(isReported ? 1 : 0);
    }

    @Test
    void replicasMayShareARackIfThereIsNoOther() {
        assertThat(settled("aab")).isEmpty();
        assertThat(settled("---")).isEmpty();
    }

    @Test
    void aRackWithoutDisksIsNamed() {
        assertThat(settled("aabc"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.what()).endsWith("No node offers a disk in rack c"));
    }

    @Test
    void aRackWhoseDiskIsDownOrDrainedIsNotReported() {
        nodes.add(new Node(4, Role.ABSENT, "c"));
        nodes.add(new Node(5, Role.DRAINED, "d"));
        nodes.add(new Node(6, Role.CONTROLLER, null));
        assertThat(settled("aab-d-c")).isEmpty();
    }

    @Test
    void anUnusedControllerInAnotherRackIsReportedOnlyAfterTheTimeOfAMove() {
        checks.sample(0);
        nodes.add(new Node(4, Role.CONTROLLER, null));
        assertThat(checks.replicas(racks("aabc"), MOVE_NS)).isEmpty();
        assertThat(checks.replicas(racks("aabc"), 2 * MOVE_NS))
                .singleElement()
                .satisfies(problem -> assertThat(problem.what())
                        .contains("broker 1", "nodes 1, 2, which share rack a", "although rack c"));
        placement = on(1, 4, 3);
        checks.sample(2 * MOVE_NS);
        assertThat(checks.replicas(racks("aabc"), 3 * MOVE_NS)).isEmpty();
    }
}
