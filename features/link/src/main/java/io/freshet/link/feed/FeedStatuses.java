// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.link.context.LinkContext;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** Collects the state of the feed from all brokers. Stateless; never blocks. */
public final class FeedStatuses {
    static final String SUBJECT = "link-feed";
    static final String LINK = "link";

    private final LinkContext context;

    record Response(List<FeedStatus> partitions) {}

    public FeedStatuses(LinkContext context) {
        this.context = context;
    }

    /** One status for each fed partition, from its latest leader, sorted. A partition whose leader does not respond is missing. */
    public CompletableFuture<List<FeedStatus>> query(String link) {
        return context.broker()
                .cluster()
                .peers()
                .queryAll(new PeerRequest(SUBJECT, Map.of(LINK, link)), Response.class)
                .thenApply(responses -> responses.byBroker().values().stream()
                        .flatMap(response -> response.partitions().stream())
                        .collect(Collectors.toMap(
                                status -> Map.entry(status.topic(), status.partition()),
                                status -> status,
                                BinaryOperator.maxBy(Comparator.comparingInt(FeedStatus::leaderEpoch))))
                        .values()
                        .stream()
                        .sorted(Comparator.comparing(FeedStatus::topic).thenComparingInt(FeedStatus::partition))
                        .toList());
    }
}
