// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import io.freshet.broker.partition.Partition;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes of each partition lie in objects. The manifest is read again only where segments came or went, or after a minute, since
 * compaction replaces them in their place. Safe for use by many threads.
 */
final class ObjectBytes {
    private static final long TRUSTED_NS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private volatile Map<TopicIdPartition, Known> known = Map.of();

    private record Known(long startOffset, long endOffset, long bytes, long readAtNs) {}

    ObjectBytes(Clock clock) {
        this.clock = clock;
    }

    Map<TopicIdPartition, Long> of(Collection<Partition> partitions) {
        Map<TopicIdPartition, Known> before = known;
        Map<TopicIdPartition, Known> now = new HashMap<>();
        Map<TopicIdPartition, Long> bytes = new HashMap<>();
        for (Partition partition : partitions) {
            Known found = read(partition, before.get(partition.id()));
            now.put(partition.id(), found);
            bytes.put(partition.id(), found.bytes);
        }
        known = now;
        return bytes;
    }

    private Known read(Partition partition, @Nullable Known before) {
        long startOffset = partition.logStartOffset();
        long endOffset = partition.committedEndOffset();
        long nowNs = clock.nanoTime();
        if (before != null
                && before.startOffset == startOffset
                && before.endOffset == endOffset
                && nowNs - before.readAtNs < TRUSTED_NS) {
            return before;
        }
        long bytes = endOffset <= startOffset
                ? 0
                : partition.segments().stream()
                        .mapToLong(StreamSegment::sizeBytes)
                        .sum();
        return new Known(startOffset, endOffset, bytes, nowNs);
    }
}
