// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Peers.Responses;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;

/**
 * The latest reports of the brokers, refreshed while the console is in use. Thread-safe.
 *
 * <p>A request with {@code soon=true} returns what is available after a short wait, and the client requests the rest later.
 */
final class ClusterView {
    /** Too short for users to notice, but long enough for a cluster of typical size to respond. */
    private static final long MOMENT_MS = 50;

    private final MetadataNode metadata;
    private final Peers peers;
    private final Clock clock;
    private final Scheduler scheduler;
    private final CachedResponse<Responses<NodeReports.Status>> status;
    private final CachedResponse<Responses<NodeReports.Topics>> topics;
    private final CachedResponse<Responses<NodeReports.Groups>> groups;
    private final GroupTrends trends;

    ClusterView(MetadataNode metadata, Peers peers, Clock clock, Scheduler scheduler) {
        this.metadata = metadata;
        this.peers = peers;
        this.clock = clock;
        this.scheduler = scheduler;
        this.trends = new GroupTrends(clock);
        this.status = new CachedResponse<>(
                () -> peers.queryAll(PeerRequest.about(NodeRequestHandler.STATUS), NodeReports.Status.class), clock);
        this.topics = new CachedResponse<>(
                () -> peers.queryAll(PeerRequest.about(NodeRequestHandler.TOPICS), NodeReports.Topics.class), clock);
        this.groups = new CachedResponse<>(
                () -> peers.queryAll(PeerRequest.about(NodeRequestHandler.GROUPS), NodeReports.Groups.class)
                        .thenApply(responses -> {
                            trends.take(responses.byBroker().values());
                            return responses;
                        }),
                clock);
    }

    MetadataNode metadata() {
        return metadata;
    }

    MetadataImage image() {
        return metadata.image();
    }

    Peers peers() {
        return peers;
    }

    long nowMs() {
        return clock.wallMs();
    }

    /** Returns the complete responses, or applies {@link #soon} if the query parameters request it. */
    <T> CompletableFuture<Responses<T>> as(Map<String, String> parameters, CompletableFuture<Responses<T>> requested) {
        return Boolean.parseBoolean(parameters.get("soon")) ? soon(requested) : requested;
    }

    /** Returns no responses if they do not arrive after a short wait. They are still cached when they arrive. */
    <T> CompletableFuture<Responses<T>> soon(CompletableFuture<Responses<T>> requested) {
        if (requested.isDone()) {
            return requested;
        }
        CompletableFuture<Responses<T>> soon = requested.copy();
        Scheduler.Cancellable timeout = scheduler.schedule(MOMENT_MS, () -> soon.complete(Responses.none()));
        soon.whenComplete((value, error) -> timeout.cancel());
        return soon;
    }

    CompletableFuture<Responses<NodeReports.Status>> status() {
        return status.get();
    }

    CompletableFuture<Responses<NodeReports.Topics>> topics() {
        return topics.get();
    }

    CompletableFuture<Responses<NodeReports.Groups>> groups() {
        return groups.get();
    }

    GroupTrends trends() {
        return trends;
    }
}
