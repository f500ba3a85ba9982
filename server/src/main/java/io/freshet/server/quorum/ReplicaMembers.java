// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.stream.WalState;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.MemberState;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaNodes.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/** What the metadata shows of the nodes that hold WAL replicas. */
public final class ReplicaMembers {
    private ReplicaMembers() {}

    /** The nodes are ordered by ID. */
    public static ReplicaNodes of(
            MetadataImage image, Set<Integer> voters, IntFunction<Optional<MemberState>> members) {
        Map<Integer, ReplicaNodes.Node> nodes = new TreeMap<>();
        Map<Integer, String> writers = new HashMap<>();
        voters.forEach(id -> nodes.put(id, new ReplicaNodes.Node(id, Role.CONTROLLER, null)));
        for (BrokerRegistration broker : image.cluster().brokers().values()) {
            int id = broker.id();
            String rack = broker.rack().orElse("");
            Optional<MemberState> member = members.apply(id);
            Role role = voters.contains(id) ? Role.CONTROLLER : Role.ABSENT;
            if (!broker.inControlledShutdown()
                    && member.filter(MemberState::hasEnded).isEmpty()) {
                writers.put(id, rack);
                boolean isDrained =
                        member.filter(MemberState::isDrained).isPresent() || MemberState.isDrainedByConfig(image, id);
                role = isDrained ? Role.DRAINED : Role.BROKER;
            }
            if (voters.contains(id)
                    || member.filter(known -> known.lanes().hasReplica()).isPresent()) {
                nodes.put(id, new ReplicaNodes.Node(id, role, rack));
            }
        }
        return new ReplicaNodes(List.copyOf(nodes.values()), writers);
    }

    /** The number of staged objects that may need the disk of this node. */
    public static long stagedOn(int nodeId, CatalogEntries catalog) {
        return catalog.stagedObjects().stream()
                .filter(object -> object.nodes().contains(nodeId))
                .count();
    }

    /** The owners of the WALs that may need the disk of this node. */
    public static List<Integer> ownersUsing(int nodeId, List<WalState> wals) {
        return wals.stream()
                .filter(wal -> !wal.isFreed() && wal.placement().isReplicated())
                .filter(wal -> wal.placement().stores().stream()
                        .anyMatch(store -> store.isMarked() && store.nodeId() == nodeId))
                .map(WalState::brokerId)
                .distinct()
                .toList();
    }
}
