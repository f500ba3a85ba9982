// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.link.context.LinkContext;
import io.freshet.metadata.MetadataNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/** Collects the {@link WriteStatus} of a link's partitions from their leaders. Thread-safe; never blocks. */
public final class WriteStatuses {
    static final String SUBJECT = "link-writes";
    static final String LINK = "link";

    private final Peers peers;
    private final MetadataNode metadata;

    /** The response of one broker. */
    public record Report(List<WriteStatus> partitions) {}

    public WriteStatuses(LinkContext context) {
        this.peers = context.broker().cluster().peers();
        this.metadata = context.broker().metadata();
    }

    /** Always completes. A partition is missing if its leader did not respond, has not opened it, or is handing it over. */
    public CompletableFuture<Map<TopicPartition, WriteStatus>> query(String link) {
        return peers.queryAll(new PeerRequest(SUBJECT, Map.of(LINK, link)), Report.class)
                .thenApply(responses -> responses.byBroker().values().stream()
                        .flatMap(report -> report.partitions().stream())
                        .filter(this::isOfCurrentLeader)
                        .collect(Collectors.toMap(
                                WriteStatus::topicPartition,
                                status -> status,
                                (one, other) -> one.leaderEpoch() >= other.leaderEpoch() ? one : other)));
    }

    private boolean isOfCurrentLeader(WriteStatus status) {
        TopicImage topic = metadata.image().topics().getTopic(status.topic());
        PartitionRegistration partition =
                topic == null ? null : topic.partitions().get(status.partition());
        return partition != null && status.leaderEpoch() >= partition.leaderEpoch;
    }
}
