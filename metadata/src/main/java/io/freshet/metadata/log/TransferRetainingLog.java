// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.runtime.Clock;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;

/**
 * Retains a replaced snapshot and the log after it while another node downloads them. Kafka's retention would delete them, so that a
 * download which takes longer than the interval between snapshots would restart forever. Any thread.
 */
final class TransferRetainingLog extends ForwardedRaftLog {
    private static final long NO_PROGRESS_NS = TimeUnit.MINUTES.toNanos(2);

    private final Clock clock;
    private final Map<Integer, Transfer> byReplica = new ConcurrentHashMap<>();

    /** @param minLag the minimum number of records that the node has been behind since it has the snapshot */
    private record Transfer(OffsetAndEpoch snapshotId, long position, long minLag, long progressNs) {}

    TransferRetainingLog(RaftLog log, Clock clock) {
        super(log);
        this.clock = clock;
    }

    void onChunk(int replicaId, OffsetAndEpoch snapshotId, long position) {
        byReplica.merge(
                replicaId,
                new Transfer(snapshotId, position, Long.MAX_VALUE, clock.nanoTime()),
                (last, next) -> last.snapshotId.equals(snapshotId) && last.position == position ? last : next);
    }

    /** Only a shrinking lag is progress, so a node that can never catch up does not fill this node's disk. */
    void onFetch(FetchRequestData request) {
        byReplica.computeIfPresent(
                FetchRequest.replicaId(request),
                (id, last) -> request.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> endOffset().offset() - partition.fetchOffset())
                        .filter(lag -> lag < last.minLag)
                        .map(lag -> new Transfer(last.snapshotId, last.position, lag, clock.nanoTime()))
                        .findFirst()
                        .orElse(last));
    }

    @Override
    public boolean maybeClean() {
        byReplica.values().removeIf(transfer -> clock.nanoTime() - transfer.progressNs > NO_PROGRESS_NS);
        Optional<OffsetAndEpoch> oldest =
                byReplica.values().stream().map(Transfer::snapshotId).min(Comparator.naturalOrder());
        return (oldest.isEmpty() || oldest.equals(latestSnapshotId()))
                ? super.maybeClean()
                : deleteBeforeSnapshot(oldest.get());
    }
}
