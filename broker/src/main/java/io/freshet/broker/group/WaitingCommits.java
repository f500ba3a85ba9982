// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.WriteKind;
import io.freshet.wal.Urgency;
import io.freshet.wal.WaitShare;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/**
 * Distinguishes the offset commits that limit a consumer from periodic ones, which are not worth a request to the object store.
 * Thread-safe, because a connection has one commit in progress at a time.
 */
final class WaitingCommits {
    private static final int MAX_REMEMBERED_COMMITS = 256;

    private final LongSupplier nanoTime;
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();

    /** The numbers of commits in progress, by partition of the offsets topic. */
    private final Map<Integer, Integer> blocking = new ConcurrentHashMap<>();

    private final Map<Integer, Integer> periodic = new ConcurrentHashMap<>();

    /** @param offsets the sums of the offsets that were last committed, by the hash of their partitions */
    private record Connection(WaitShare share, Map<Integer, Long> offsets) {
        boolean advancesByOne(OffsetCommitRequestData commit) {
            int partitions = 0;
            long sum = 0;
            for (var topic : commit.topics()) {
                for (var partition : topic.partitions()) {
                    partitions += 65_599 * topic.topicId().hashCode() + partition.partitionIndex();
                    sum += partition.committedOffset();
                }
            }
            if (offsets.size() > MAX_REMEMBERED_COMMITS) {
                offsets.clear();
            }
            Long before = offsets.put(partitions, sum);
            return before != null && sum == before + 1;
        }
    }

    WaitingCommits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Runs a commit that writes to {@code partition} of the offsets topic. */
    <T> CompletableFuture<T> track(
            KafkaRequest request,
            OffsetCommitRequestData offsets,
            int partition,
            Supplier<CompletableFuture<T>> commit) {
        Connection connection = connectionOf(request);
        if (connection.advancesByOne(offsets)) {
            request.writes(WriteKind.ONE_OFFSET);
        }
        WaitShare share = connection.share;
        Map<Integer, Integer> counts = share.begin(nanoTime.getAsLong()) ? blocking : periodic;
        counts.merge(partition, 1, Integer::sum);
        return CompletableFuture.completedFuture(commit)
                .thenCompose(Supplier::get)
                .whenComplete((result, error) -> {
                    counts.merge(partition, -1, Integer::sum);
                    share.end(nanoTime.getAsLong());
                });
    }

    /** A write without a commit in progress changes a group, whose members wait for it. */
    Urgency urgency(TopicPartition partition) {
        if (blocking.getOrDefault(partition.partition(), 0) > 0) {
            return Urgency.BLOCKED;
        }
        return periodic.getOrDefault(partition.partition(), 0) > 0 ? Urgency.NONE : Urgency.AWAITED;
    }

    private Connection connectionOf(KafkaRequest request) {
        String id = request.connectionId();
        Connection connection = connections.get(id);
        if (connection == null) {
            connection = new Connection(new WaitShare(nanoTime.getAsLong()), new HashMap<>());
            connections.put(id, connection);
            request.whenDisconnected(() -> connections.remove(id));
        }
        return connection;
    }
}
