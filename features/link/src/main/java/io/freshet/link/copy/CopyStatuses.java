// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.link.context.LinkContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** Collects the {@link CopyStatus} of partitions from their leaders. Thread-safe; never blocks. */
public final class CopyStatuses {
    static final String SUBJECT = "link-copy-status";
    static final String LINK = "link";

    private final Peers peers;

    /** One broker's response. */
    public record Report(List<CopyStatus> partitions) {}

    public CopyStatuses(LinkContext context) {
        peers = context.broker().cluster().peers();
    }

    /**
     * The partitions of the link's topics that are being copied. One is missing if it has no leader or its leader did not respond. Always
     * completes, within seconds.
     */
    public CompletableFuture<Map<TopicPartition, CopyStatus>> query(String link) {
        return peers.queryAll(request(link), Report.class).thenApply(responses -> {
            Map<TopicPartition, CopyStatus> all = new HashMap<>();
            for (Report report : responses.byBroker().values()) {
                report.partitions()
                        .forEach(status -> all.merge(
                                status.topicPartition(), status, (a, b) -> a.leaderEpoch() >= b.leaderEpoch() ? a : b));
            }
            return all;
        });
    }

    /** Only the partitions that {@code brokerId} leads. For this broker the future is complete on return. */
    public CompletableFuture<List<CopyStatus>> query(int brokerId, String link) {
        return peers.query(brokerId, request(link), Report.class).thenApply(Report::partitions);
    }

    private static PeerRequest request(String link) {
        return new PeerRequest(SUBJECT, Map.of(LINK, link));
    }
}
