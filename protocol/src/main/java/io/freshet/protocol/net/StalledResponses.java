// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Clock;
import io.freshet.protocol.ResponseMemory;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Closes the connections of clients that do not read, while response memory is scarce. A client is stalled if it would need more than
 * two minutes, twice the request timeout of librdkafka, at its current throughput. The largest responses are discarded first, and only
 * as many as necessary. While requests wait for heap, a client that has blocked some for 30 seconds is stalled too. Run every {@link #CHECK_MS} by one thread.
 */
final class StalledResponses implements Runnable {
    static final long CHECK_MS = 1_000;
    private static final int CHECKS_PER_RESPONSE = 120;
    private static final long MAX_HEAP_BLOCKED_NS = TimeUnit.SECONDS.toNanos(30);

    /** The kernel accepts bytes in bursts, so one check says nothing about a slow client. */
    private static final int WINDOW_CHECKS = 5;

    private record Progress(KafkaConnection connection, long sentBytes, long unsentBytes, long lastFlushBytes) {}

    private final ResponseMemory memory;
    private final RequestMemory heap;
    private final Clock clock;
    private final Iterable<Channel> channels;

    /** For each connection with unsent bytes, what it had sent at the latest checks. */
    private Map<KafkaConnection, Deque<Long>> sentBytes = Map.of();

    StalledResponses(ServerParts parts, Iterable<Channel> channels) {
        this.memory = parts.responses();
        this.heap = parts.heap().budget();
        this.clock = parts.clock();
        this.channels = channels;
    }

    @Override
    public void run() {
        freeResponseMemory();
        if (heap.waitingCount() > 0) {
            freeHeap();
        }
    }

    private void freeHeap() {
        long nowNs = clock.nanoTime();
        for (Channel channel : channels) {
            KafkaConnection connection = channel.pipeline().get(KafkaConnection.class);
            if (connection != null && nowNs - connection.heapBlockedSinceNanos().orElse(nowNs) >= MAX_HEAP_BLOCKED_NS) {
                connection.evictResponses(
                        "the client is not reading its responses while other requests are waiting for memory");
            }
        }
    }

    private void freeResponseMemory() {
        long excessBytes = memory.excessBytes();
        Map<KafkaConnection, Deque<Long>> sentBefore = sentBytes;
        sentBytes = new HashMap<>();
        for (Progress now : largestFirst()) {
            Deque<Long> window = sentBefore.getOrDefault(now.connection, new ArrayDeque<>());
            sentBytes.put(now.connection, window);
            window.add(now.sentBytes);
            boolean isStalled = window.size() > WINDOW_CHECKS
                    && (now.sentBytes - window.remove()) * CHECKS_PER_RESPONSE < now.unsentBytes * WINDOW_CHECKS;
            if (isStalled && excessBytes > 0) {
                now.connection.evictResponses(
                        "the client is not reading its responses, and other clients need their memory. A consumer reconnects and fetches the records again. To avoid that, give the broker more memory, or lower the consumer's fetch.max.bytes");
                excessBytes -= Math.max(now.unsentBytes, now.lastFlushBytes);
            }
        }
    }

    private List<Progress> largestFirst() {
        List<Progress> sending = new ArrayList<>();
        if (memory.usedBytes() == 0) {
            return sending;
        }
        for (Channel channel : channels) {
            KafkaConnection connection = channel.pipeline().get(KafkaConnection.class);
            FairWrites writes = channel.pipeline().get(FairWrites.class);
            long unsentBytes = writes == null ? 0 : writes.unsentBytes(channel);
            if (connection != null && writes != null && unsentBytes > 0) {
                sending.add(new Progress(
                        connection, writes.flushedBytes() - unsentBytes, unsentBytes, writes.lastFlushBytes()));
            }
        }
        sending.sort(Comparator.comparingLong(Progress::unsentBytes).reversed());
        return sending;
    }
}
