// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.replica.ReplicaNodes.Node;
import io.freshet.wal.replica.ReplicaNodes.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaPlanTest {
    /**
     * One word for each node: its rack or '-', followed by nothing for a broker with a disk, 'n' for one without, 'c' for a dedicated
     * controller, 'd' for a drained broker and 'x' for an absent one.
     */
    private static ReplicaNodes cluster(String layout) {
        List<Node> nodes = new ArrayList<>();
        Map<Integer, String> writers = new HashMap<>();
        List<String> words = List.of(layout.split(" ", -1));
        for (int id = 0; id < words.size(); id++) {
            String rack = words.get(id).substring(0, 1).replace("-", "");
            String kind = words.get(id).substring(1);
            Role role = Map.of("c", Role.CONTROLLER, "d", Role.DRAINED, "x", Role.ABSENT)
                    .getOrDefault(kind, Role.BROKER);
            if (!kind.equals("n")) {
                nodes.add(new Node(id, role, rack));
            }
            if (role == Role.BROKER || role == Role.DRAINED) {
                writers.put(id, rack);
            }
        }
        return new ReplicaNodes(nodes, writers);
    }

    /** For each node, the number of WALs that have it in their first positions. */
    private static String wals(String layout, int positions) {
        ReplicaNodes cluster = cluster(layout);
        int[] counts = new int[layout.split(" ", -1).length];
        cluster.writers()
                .keySet()
                .forEach(id -> ReplicaPlan.preference(cluster, id)
                        .subList(0, positions)
                        .forEach(node -> counts[node]++));
        return Arrays.stream(counts).mapToObj(String::valueOf).collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({
        "a b c, 222, 333",
        "a b c a b c, 222222, 333333",
        "a a b b c c a b c, 222222222, 333333333",
        "a b c a, 2222, 2442",
        "a b c a b, 22222, 33522",
        "a b c d, 2222, 3333",
        "- - - - -, 22222, 33333",
        "a b a b, 2222, 3333",
        "ac bc cc an bn cn, 222000, 333000",
        "ac bc cc a b c, 000222, 000333",
        "ac bc cc a b, 00022, 00222",
        "a b c ad bx, 32300, 44400",
        "a b cd, 321, 333"
    })
    void spreadsTheWalsOverTheDisks(String layout, String withTwoCopies, String withThree) {
        assertThat(List.of(wals(layout, 2), wals(layout, 3))).containsExactly(withTwoCopies, withThree);
    }

    @Test
    void everyWalBeginsOnItsOwnerAndSpansAsManyRacksAsPossible() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            List<String> racks = random.ints(3 + random.nextInt(10), 'a', 'b' + random.nextInt(4))
                    .mapToObj(Character::toString)
                    .toList();
            ReplicaNodes cluster = cluster(String.join(" ", racks));
            for (int id = 0; id < racks.size(); id++) {
                List<Integer> preference = ReplicaPlan.preference(cluster, id);
                assertThat(preference).hasSameSizeAs(racks).startsWith(id);
                assertThat(preference.stream().limit(3).map(racks::get).distinct())
                        .hasSize(Math.min(3, Set.copyOf(racks).size()));
            }
        }
    }
}
