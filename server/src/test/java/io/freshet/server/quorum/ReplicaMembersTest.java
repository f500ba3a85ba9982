// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaNodes.Node;
import io.freshet.wal.replica.ReplicaNodes.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.Test;

class ReplicaMembersTest {
    private final MetadataDelta delta =
            new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    private final Map<Integer, MemberState> members = new HashMap<>();

    @Test
    void derivesTheRolesFromTheRegistrations() {
        register(member(2, false), false);
        register(member(3, true).lapsed(), false);
        register(member(4, true), false);
        register(member(5, true).drained(true), false);
        register(member(6, true), true);
        register(member(7, true).revoked(), false);
        register(member(8, false), false);

        ReplicaNodes view = ReplicaMembers.of(
                delta.apply(MetadataProvenance.EMPTY), Set.of(1, 2, 3), id -> Optional.ofNullable(members.get(id)));

        assertThat(view.nodes())
                .containsExactly(
                        new Node(1, Role.CONTROLLER, null),
                        new Node(2, Role.BROKER, "a"),
                        new Node(3, Role.CONTROLLER, "a"),
                        new Node(4, Role.BROKER, "a"),
                        new Node(5, Role.DRAINED, "a"),
                        new Node(6, Role.ABSENT, "a"),
                        new Node(7, Role.ABSENT, "a"));
        assertThat(view.writers()).containsOnlyKeys(2, 4, 5, 8);
    }

    private static MemberState member(int id, boolean offersReplica) {
        return new MemberState(id, 1, false, false, WalLanes.NONE.withReplica(offersReplica));
    }

    /** The broker is fenced, as one that is starting. */
    private void register(MemberState member, boolean isStopping) {
        members.put(member.brokerId(), member);
        delta.replay(new RegisterBrokerRecord()
                .setBrokerId(member.brokerId())
                .setRack("a")
                .setFenced(true)
                .setInControlledShutdown(isStopping));
    }
}
