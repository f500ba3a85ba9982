// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.MemberView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unregisters brokers whose session expired long ago and on which nothing depends. The {@link MemberState} remains, so a broker that returns
 * under its ID is still drained, and its block WAL is still checked. Each new active controller starts the time again. Metadata thread.
 */
final class AbsentBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(AbsentBrokers.class);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    /** Limits the size of one batch; the remaining partitions follow in the next attempt. */
    private static final int MAX_CHANGES = 10_000;

    private final CommandQueue queue;
    private final Clock clock;
    private final long afterMs;
    private final Map<Integer, Absence> absences = new HashMap<>();

    private record Absence(long brokerEpoch, long sinceNs, long waitNs) {}

    AbsentBrokers(CommandQueue queue, CommandInputs inputs) {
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

    private static Decision<Boolean> forget(Speculation state, int brokerId, long brokerEpoch) {
        MetadataImage image = state.image();
        BrokerRegistration known = image.cluster().broker(brokerId);
        if (known == null || known.epoch() != brokerEpoch || isNeeded(state, brokerId)) {
            return Decision.of(List.of(), false);
        }
        List<Integer> substitutes = BrokerEligibility.of(state).values().stream()
                .filter(BrokerEligibility::isWelcome)
                .map(BrokerEligibility::brokerId)
                .toList();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (TopicImage topic : LeaderMoves.inOrder(image)) {
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                List<Integer> replicas = LeaderMoves.boxed(entry.getValue().replicas);
                if (!replicas.contains(brokerId)) {
                    continue;
                }
                if (records.size() == MAX_CHANGES || LeaderMoves.isReassigning(entry.getValue())) {
                    return Decision.of(records, false);
                }
                List<Integer> changed = without(replicas, brokerId, substitutes, records.size());
                records.add(LeaderMoves.versioned(image, LeaderMoves.replicas(topic.id(), entry.getKey(), changed)));
            }
        }
        records.add(MemberCommands.unregistration(known));
        return Decision.of(records, true);
    }

    private static boolean isNeeded(Speculation state, int brokerId) {
        MemberView members = state.manifests().members();
        MemberState member = members.member(brokerId);
        return member == null
                || !member.isLapsed()
                || member.lanes().mayHoldBlock()
                || FailedStarts.leadsAnything(state.image(), brokerId)
                || members.pendingReassignments().stream()
                        .anyMatch(reassignment -> reassignment.targetBrokerId() == brokerId)
                || state.manifests().wals().wals().stream()
                        .anyMatch(wal -> wal.brokerId() == brokerId && !(wal.isSealed() && wal.isFreed()));
    }

    /**
     * Reassignments reject replica lists with unregistered brokers, so the broker is replaced, or dropped if all others are already listed.
     * Replicas hold no data, and the leader stays.
     */
    private static List<Integer> without(List<Integer> replicas, int brokerId, List<Integer> substitutes, int turn) {
        List<Integer> free =
                substitutes.stream().filter(id -> !replicas.contains(id)).toList();
        List<Integer> changed = new ArrayList<>(replicas);
        changed.remove(Integer.valueOf(brokerId));
        if (!free.isEmpty()) {
            changed.add(free.get(turn % free.size()));
        }
        return changed;
    }
}
