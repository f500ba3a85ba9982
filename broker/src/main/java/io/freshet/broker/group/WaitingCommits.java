// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.protocol.KafkaRequest;
import io.freshet.wal.Urgency;
import io.freshet.wal.WaitShare;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Distinguishes the offset commits that limit a consumer from periodic ones, which are not worth a request to the object store.
 * Thread-safe, because a connection has one commit in progress at a time.
 */
final class WaitingCommits {
    private final LongSupplier nanoTime;
    private final Map<String, WaitShare> connections = new ConcurrentHashMap<>();

    /** The numbers of commits in progress, by partition of the offsets topic. */
    private final Map<Integer, Integer> blocking = new ConcurrentHashMap<>();

    private final Map<Integer, Integer> periodic = new ConcurrentHashMap<>();

    WaitingCommits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Runs a commit that writes to {@code partition} of the offsets topic. */
    <T> CompletableFuture<T> track(KafkaRequest request, int partition, Supplier<CompletableFuture<T>> commit) {
        WaitShare share = shareOf(request);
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

    private WaitShare shareOf(KafkaRequest request) {
        String id = request.connectionId();
        WaitShare share = connections.get(id);
        if (share == null) {
            share = new WaitShare(nanoTime.getAsLong());
            connections.put(id, share);
            request.whenDisconnected(() -> connections.remove(id));
        }
        return share;
    }
}
