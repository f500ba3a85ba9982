// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.digest.RemoteBroker;
import io.freshet.link.digest.SourceBroker;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.state.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds records that the source has acknowledged with acks=1, but does not serve, because too few of its replicas have them. The copy
 * cannot see them, and neither can the admin client.
 */
final class UnreplicatedWrites {
    private static final long REPLICATION_MS = 2_000;

    private UnreplicatedWrites() {}

    /** Blocks. */
    static List<String> findings(LinkContext context, Link link, Set<TopicPartition> partitions) {
        Clock clock = context.broker().services().clock();
        List<TopicPartition> behind = new ArrayList<>();
        try (SourceChannel channel = SourceChannel.open(context.sources(), link, "gate", clock)) {
            Deadline deadline = new Deadline(clock, ClusterReader.TIMEOUT_MS);
            Map<Node, List<TopicPartition>> byLeader = new HashMap<>();
            partitions.stream()
                    .collect(Collectors.toMap(partition -> partition, channel::leader))
                    .forEach((partition, leader) -> byLeader.computeIfAbsent(
                                    deadline.await("finding the source's leaders", leader)
                                            .node(),
                                    node -> new ArrayList<>())
                            .add(partition));
            byLeader.forEach((node, led) ->
                    behind.addAll(behind(new RemoteBroker(channel, node, ClusterReader.TIMEOUT_MS), led, clock)));
        }
        return behind.isEmpty()
                ? List.of()
                : List.of(
                        "The source has not replicated all records of " + MessageSummaries.list(behind)
                                + ", so they cannot be copied. Restore its in-sync replicas, or lower min.insync.replicas there.");
    }

    private static Set<TopicPartition> behind(SourceBroker leader, List<TopicPartition> partitions, Clock clock) {
        Map<TopicPartition, SourceBroker.Offset> ends =
                new HashMap<>(leader.offsets(partitions, SourceBroker.Position.LOG_END));
        Deadline deadline = new Deadline(clock, REPLICATION_MS);
        while (true) {
            leader.offsets(ends.keySet(), SourceBroker.Position.HIGH_WATERMARK)
                    .forEach((partition, replicated) -> ends.computeIfPresent(
                            partition, (key, end) -> valueOf(key, replicated) < valueOf(key, end) ? end : null));
            if (ends.isEmpty() || deadline.isOver()) {
                return ends.keySet();
            }
            Threads.pause(Duration.ofMillis(100));
        }
    }

    private static long valueOf(TopicPartition partition, SourceBroker.Offset offset) {
        if (offset.error() != Errors.NONE) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The source returned " + offset.error() + " for " + partition + "; retry");
        }
        return offset.value();
    }
}
