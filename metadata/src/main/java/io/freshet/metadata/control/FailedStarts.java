// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/**
 * Brokers that registered and died before they served anybody. Each registration keeps what its broker leads, so one that dies in every
 * start would keep it from all others for ever. Its next start therefore waits until that has gone to brokers that serve, or cannot go: a
 * few seconds. Known to the active controller only. Metadata thread.
 */
final class FailedStarts {
    /** Whatever keeps the partitions for so long, such as a damaged WAL, is no reason to wait longer. */
    private static final long LONGEST_WAIT_MS = 15_000;

    private final Clock clock;
    /** When the first registration after a failed start was sent away, by broker. */
    private final Map<Integer, Long> waitingSinceNs = new HashMap<>();

    FailedStarts(Clock clock) {
        this.clock = clock;
    }

    /** @throws FreshetException UNAVAILABLE if the broker has to wait; its registration is repeated then */
    void requireSettled(Speculation state, int brokerId) {
        if (!isInTheWay(state, brokerId)) {
            waitingSinceNs.remove(brokerId);
            return;
        }
        long nowNs = clock.nanoTime();
        long waitedNs = nowNs - waitingSinceNs.computeIfAbsent(brokerId, first -> nowNs);
        if (waitedNs < TimeUnit.MILLISECONDS.toNanos(LONGEST_WAIT_MS)) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The previous start of broker " + brokerId
                            + " ended before it served any client; registration is delayed until other brokers have"
                            + " taken over its partitions");
        }
    }

    private boolean isInTheWay(Speculation state, int brokerId) {
        MetadataImage image = state.image();
        BrokerRegistration last = image.cluster().broker(brokerId);
        if (last == null || !last.fenced() || FreshetVersion.of(image) < FreshetVersion.CLUSTER) {
            return false;
        }
        MemberState member = state.manifests().members().member(brokerId);
        boolean isOver = member != null && member.hasEnded();
        if (isOver && !waitingSinceNs.containsKey(brokerId)) {
            return false; // it may have served; others have begun to take over what it led, or cannot
        }
        Map<Integer, BrokerEligibility> standings = BrokerEligibility.of(state);
        boolean areThereOthers = standings.values().stream()
                .anyMatch(other -> other.brokerId() != brokerId && other.isServing() && !other.isStopping());
        if (!areThereOthers || !leadsAnything(image, brokerId)) {
            return false;
        }
        BrokerEligibility own = standings.get(brokerId);
        return !isOver
                || (own != null && own.hasOpenWal())
                || !FailoverPlanner.of(state).plan().isEmpty();
    }

    static boolean leadsAnything(MetadataImage image, int brokerId) {
        return image.topics().topicsById().values().stream()
                .anyMatch(topic ->
                        topic.partitions().values().stream().anyMatch(partition -> partition.leader == brokerId));
    }
}
