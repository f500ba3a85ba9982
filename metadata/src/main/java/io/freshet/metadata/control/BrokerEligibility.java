// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.stream.WalState;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/**
 * The state that determines which work a broker can be given.
 *
 * @param isGone no process of the broker can resume its leadership, because it is not registered or its session has ended
 * @param isServing it is registered and unfenced, and its session is active according to the log
 * @param isLeaving the operator drains it, or it wants to stop
 * @param isStopping it wants to stop
 * @param hasOpenWal an S3 WAL of it is not sealed
 * @param walLanes lanes that may hold its records, the default first; none if any broker can read all that there is
 * @param settledOffset see {@link WalLanes#settledOffset}
 */
record BrokerEligibility(
        int brokerId,
        @Nullable String rack,
        boolean isGone,
        boolean isServing,
        boolean isLeaving,
        boolean isStopping,
        boolean hasOpenWal,
        List<String> walLanes,
        long settledOffset) {
    /** Whether new leadership may come here. */
    boolean isWelcome() {
        return isServing && !isLeaving;
    }

    /** The brokers that take over the partitions of others: the welcome ones, but cordoned ones only if there are no others. */
    static List<Integer> successors(MetadataImage image, Map<Integer, BrokerEligibility> standings) {
        List<Integer> welcome = standings.values().stream()
                .filter(BrokerEligibility::isWelcome)
                .map(BrokerEligibility::brokerId)
                .toList();
        List<Integer> open = welcome.stream()
                .filter(id -> !MemberState.isCordoned(image, id))
                .toList();
        return open.isEmpty() ? welcome : open;
    }

    /** The same broker once it is gone and its S3 WALs are sealed. */
    BrokerEligibility lost() {
        return new BrokerEligibility(
                brokerId, rack, true, false, isLeaving, isStopping, false, walLanes, settledOffset);
    }

    /** All brokers that are registered or once were, by id. */
    static Map<Integer, BrokerEligibility> of(Speculation state) {
        return of(
                state.image(),
                state.manifests().members().members(),
                state.manifests().wals().wals());
    }

    /** The same from what is known of brokers and of S3 WALs. */
    static Map<Integer, BrokerEligibility> of(MetadataImage image, List<MemberState> known, List<WalState> wals) {
        Set<Integer> withOpenWal = new HashSet<>();
        for (WalState wal : wals) {
            if (!wal.isSealed()) {
                withOpenWal.add(wal.brokerId());
            }
        }
        Map<Integer, MemberState> members = new HashMap<>();
        known.forEach(member -> members.put(member.brokerId(), member));
        Set<Integer> ids = new HashSet<>(members.keySet());
        ids.addAll(image.cluster().brokers().keySet());
        Map<Integer, BrokerEligibility> standings = new TreeMap<>();
        for (int id : ids) {
            MemberState member = members.get(id);
            boolean isDrained = isDrained(image, member, id);
            standings.put(id, of(id, image.cluster().broker(id), member, isDrained, withOpenWal.contains(id)));
        }
        return standings;
    }

    /** Whether the operator wants nothing on a broker. */
    static boolean isDrained(MetadataImage image, @Nullable MemberState member, int brokerId) {
        return (member != null && member.isDrained()) || MemberState.isDrainedByConfig(image, brokerId);
    }

    private static BrokerEligibility of(
            int id,
            @Nullable BrokerRegistration registered,
            @Nullable MemberState member,
            boolean isDrained,
            boolean hasOpenWal) {
        List<String> lanes = member == null || !member.lanes().mayHoldBlock() ? List.of() : member.walLanes();
        long settledOffset =
                member == null ? WalLanes.NOT_SETTLED : member.lanes().settledOffset();
        if (registered == null) {
            return new BrokerEligibility(id, null, true, false, false, false, hasOpenWal, lanes, settledOffset);
        }
        boolean isGone = member != null && member.hasEnded();
        boolean isStopping = registered.inControlledShutdown();
        return new BrokerEligibility(
                id,
                registered.rack().orElse(null),
                isGone,
                !isGone && !registered.fenced(),
                isStopping || isDrained,
                isStopping,
                hasOpenWal,
                lanes,
                settledOffset);
    }
}
