// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ResponseMemory;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Closes the connections of clients that do not read, while response memory is scarce. As in {@link StalledFrames}, a client is stalled
 * if it would need more than 30 s at its current throughput. The largest responses are discarded first, and only as many as necessary.
 * Run every {@link #CHECK_MS} by one thread.
 */
final class StalledResponses implements Runnable {
    static final long CHECK_MS = 1_000;
    private static final int CHECKS_PER_RESPONSE = 30;

    private record Progress(KafkaConnection connection, long sentBytes, long unsentBytes) {}

    private final ResponseMemory memory;
    private final Iterable<Channel> channels;
    private Map<KafkaConnection, Long> sentBytes = Map.of();

    StalledResponses(ResponseMemory memory, Iterable<Channel> channels) {
        this.memory = memory;
        this.channels = channels;
    }

    @Override
    public void run() {
        long excessBytes = memory.excessBytes();
        Map<KafkaConnection, Long> sentBefore = sentBytes;
        sentBytes = new HashMap<>();
        for (Progress now : largestFirst()) {
            sentBytes.put(now.connection, now.sentBytes);
            Long before = sentBefore.get(now.connection);
            if (excessBytes > 0 && before != null && (now.sentBytes - before) * CHECKS_PER_RESPONSE < now.unsentBytes) {
                now.connection.evictResponses();
                excessBytes -= Math.max(now.unsentBytes, now.connection.lastResponseBytes());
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
            if (connection != null && unsentBytes > 0) {
                sending.add(new Progress(connection, connection.writtenBytes() - unsentBytes, unsentBytes));
            }
        }
        sending.sort(Comparator.comparingLong(Progress::unsentBytes).reversed());
        return sending;
    }
}
