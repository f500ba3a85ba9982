// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.MemberView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unregisters brokers whose session expired long ago and on which nothing depends. The {@link MemberState} remains, so a broker that returns
 * under its ID is still drained, and its block WAL is still checked. Each new active controller starts the time again. Metadata thread.
 */
final class AbsentBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(AbsentBrokers.class);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final CommandQueue queue;
    private final Clock clock;
    private final long afterMs;
    private final IntPredicate isVoter;
    private final Map<Integer, Absence> absences = new HashMap<>();

    private record Absence(long brokerEpoch, long sinceNs, long waitNs) {}

    AbsentBrokers(CommandQueue queue, CommandInputs inputs, IntPredicate isVoter) {
        this.isVoter = isVoter;
        this.queue = queue;
        this.clock = inputs.clock();
        this.afterMs = inputs.staticConfig().get(MemberState.FORGET_AFTER_MS_CONFIG) instanceof Number ms
                ? ms.longValue()
                : -1;
    }

    void onLeaderChange() {
        absences.clear();
    }

    /** Called regularly while this node is the active controller. */
    void tick(ClusterState state) {
        if (afterMs < 0) {
            return;
        }
        long nowNs = clock.nanoTime();
        Map<Integer, BrokerRegistration> brokers = state.image().cluster().brokers();
        absences.keySet().retainAll(brokers.keySet());
        for (BrokerRegistration broker : brokers.values()) {
            int id = broker.id();
            if (!broker.fenced()
                    || state.manifests()
                            .member(id)
                            .filter(MemberState::isLapsed)
                            .isEmpty()) {
                continue;
            }
            Absence absence = absences.get(id);
            if (absence == null || absence.brokerEpoch != broker.epoch()) {
                absences.put(id, new Absence(broker.epoch(), nowNs, TimeUnit.MILLISECONDS.toNanos(afterMs)));
            } else if (nowNs - absence.sinceNs >= absence.waitNs) {
                absences.put(id, new Absence(broker.epoch(), nowNs, RETRY_NS));
                queue.submit(now -> forget(now, id, broker.epoch())).thenAccept(isDone -> {
                    if (isDone) {
                        LOG.info(
                                "Unregistered broker {}, which was absent for more than {}={}",
                                id,
                                MemberState.FORGET_AFTER_MS_CONFIG,
                                afterMs);
                    }
                });
            }
        }
    }

    private Decision<Boolean> forget(Speculation state, int brokerId, long brokerEpoch) {
        MetadataImage image = state.image();
        BrokerRegistration known = image.cluster().broker(brokerId);
        if (known == null || known.epoch() != brokerEpoch || isNeeded(state, brokerId)) {
            return Decision.of(List.of(), false);
        }
        return Decision.of(List.of(MemberCommands.unregistration(known)), true);
    }

    private boolean isNeeded(Speculation state, int brokerId) {
        MemberView members = state.manifests().members();
        MemberState member = members.member(brokerId);
        return member == null
                || !member.isLapsed()
                || member.lanes().mayHoldBlock()
                || FailedStarts.leadsAnything(state.image(), brokerId)
                || members.pendingReassignments().stream()
                        .anyMatch(reassignment -> reassignment.targetBrokerId() == brokerId)
                || state.manifests().wals().wals().stream()
                        .anyMatch(wal -> !wal.isFreed() && wal.brokerId() == brokerId)
                || isDiskNeeded(state, brokerId);
    }

    /** The disk of an unregistered broker counts as lost, which only an operator may decide. That of a voter needs no registration. */
    private boolean isDiskNeeded(Speculation state, int brokerId) {
        return !isVoter.test(brokerId)
                && (state.catalog().stagedObjects().stream()
                                .anyMatch(object -> object.nodes().contains(brokerId))
                        || state.manifests().wals().wals().stream()
                                .anyMatch(wal -> !wal.isFreed() && hasReplicaOn(wal, brokerId)));
    }

    private static boolean hasReplicaOn(WalState wal, int brokerId) {
        return wal.placement().stores().stream()
                .anyMatch(store -> store.isReplica() && store.isMarked() && store.nodeId() == brokerId);
    }
}
