// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.stream.BlockWalMark;
import io.freshet.metadata.MemberState;
import io.freshet.tests.sim.SimDisk;
import io.freshet.tests.sim.quorum.SimNode;
import io.freshet.wal.block.BlockWalDevice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Another volume than its own is attached to a broker. */
final class WrongVolume implements Mistake {
    private final WholeCluster cluster;
    private final MistakeKind kind;
    private final List<SimDisk> prepared = new ArrayList<>();
    /** The registrations that the copies are of. */
    private final Map<Integer, Long> epochs = new HashMap<>();

    private @Nullable SimDisk discarded;

    WrongVolume(WholeCluster cluster, MistakeKind kind) {
        this.cluster = cluster;
        this.kind = kind;
    }

    @Override
    public void prepare() {
        for (SimNode node : cluster.quorum().nodes) {
            SimDisk own = cluster.volumes().own(node.id());
            epochs.put(node.id(), epoch(node));
            prepared.add(
                    kind == MistakeKind.VOLUME_OF_ANOTHER_CLUSTER
                            ? new ForeignWal(cluster, node.id()).write(own.bytes().length)
                            : own.copy());
        }
    }

    @Override
    public boolean needsRestart(SimNode node) {
        return kind == MistakeKind.VOLUME_IS_OLD && epoch(node) <= epochs.getOrDefault(node.id(), -1L);
    }

    private long epoch(SimNode node) {
        return cluster.manifests()
                .member(node.id())
                .map(MemberState::brokerEpoch)
                .orElse(-1L);
    }

    @Override
    public boolean matters(SimNode node) {
        return cluster.hasUncommitted(node);
    }

    @Override
    public void inject(SimNode node) {
        SimDisk own = cluster.volumes().own(node.id());
        SimDisk wrong = switch (kind) {
            case VOLUME_IS_EMPTY -> new SimDisk(cluster.storage(), own.bytes().length);
            case VOLUME_OF_ANOTHER_BROKER -> neighbour(node).copy();
            default -> Objects.requireNonNull(prepared.get(node.id()));
        };
        cluster.volumes().attach(node.id(), wrong);
    }

    private SimDisk neighbour(SimNode node) {
        List<SimNode> others = cluster.quorum().nodes.stream()
                .filter(other -> other.isBroker() && other != node)
                .toList();
        return cluster.volumes().own(others.get(0).id());
    }

    @Override
    public boolean discard(SimNode node) {
        BlockWalMark known = cluster.manifests()
                .member(node.id())
                .map(member -> member.lanes().block())
                .orElse(null);
        if (known == null) {
            return false;
        }
        Set<String> words = new HashSet<>(Set.of(known.word()));
        Volumes volumes = cluster.volumes();
        SimDisk.Attached present = volumes.attached(node.id()).attach(cluster.storage().process);
        BlockWalMark found = BlockWalDevice.inspect(present, known).mark();
        if (found != null) {
            words.add(found.word());
        }
        cluster.settings(node.id()).discarded(words);
        cluster.discardWal(node);
        discarded = volumes.own(node.id());
        volumes.opened(node.id());
        return true;
    }

    @Override
    public void bringBack(SimNode node) {
        SimDisk old = discarded;
        if (old != null) {
            cluster.storage().counts.add("volume that was given up turns up again");
            cluster.volumes().attach(node.id(), old);
        }
    }

    @Override
    public void repair(SimNode node) {
        cluster.volumes().attach(node.id(), cluster.volumes().own(node.id()));
    }
}
