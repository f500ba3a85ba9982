// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the metadata shows of the nodes that hold replicas, and of the brokers that write to them.
 *
 * @param nodes the voters, and the registered brokers that offer a persistent disk
 * @param writers the rack of each running or starting broker, with or without a disk; empty if it has none
 */
public record ReplicaNodes(List<Node> nodes, Map<Integer, String> writers) {
    public static final ReplicaNodes NONE = new ReplicaNodes(List.of(), Map.of());

    /** @param rack empty if the node has none, and null if only the node knows it, as a dedicated controller does */
    public record Node(int id, Role role, @Nullable String rack) {}

    /** In order of preference. */
    public enum Role {
        /** A running or starting broker, voter or not. */
        BROKER,
        /** A voter without such a broker. */
        CONTROLLER,
        /** A running broker that an operator has drained. */
        DRAINED,
        /** A broker that is not a voter, and whose session has ended. It may return. */
        ABSENT
    }

    /** The IDs of all nodes, in the order in which a broker should use them. */
    public List<Integer> preference(int brokerId) {
        return ReplicaPlan.preference(this, brokerId);
    }

    public ReplicaNodes {
        nodes = List.copyOf(nodes);
        writers = Map.copyOf(writers);
    }
}
