// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.partition.SourceLookup;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Looks up the offsets of copied partitions at their sources. Concurrent lookups share a request. Thread-safe; never blocks. */
final class SourceOffsets implements SourceLookup {
    private static final int TIMEOUT_MS = 5_000;
    private static final long LINGER_MS = 2;

    private final LinkContext context;

    /** Guarded by this. */
    private final Map<Query, Map<TopicPartition, CompletableFuture<SourceLookup.Result>>> queued = new HashMap<>();

    private record Query(Link link, long timestamp, IsolationLevel isolation) {
        OffsetSpec spec() {
            if (timestamp >= 0) {
                return OffsetSpec.forTimestamp(timestamp);
            }
            return timestamp == ListOffsetsRequest.MAX_TIMESTAMP ? OffsetSpec.maxTimestamp() : OffsetSpec.latest();
        }
    }

    SourceOffsets(LinkContext context) {
        this.context = context;
    }

    @Override
    public CompletableFuture<SourceLookup.Result> find(
            TopicIdPartition partition, long timestamp, IsolationLevel isolation) {
        Links links = context.store().current();
        LinkedTopic topic = links.topic(partition.topic());
        Link link = topic == null ? null : links.link(topic.link()).orElse(null);
        return link == null
                        || !links.incidents(partition.topic(), partition.topicId())
                                .divergence()
                                .isEmpty()
                ? CompletableFuture.completedFuture(SourceLookup.Result.NONE)
                : enqueue(new Query(link, timestamp, isolation), partition.topicPartition());
    }

    private synchronized CompletableFuture<SourceLookup.Result> enqueue(Query query, TopicPartition partition) {
        if (!queued.containsKey(query)) {
            context.broker().services().scheduler().schedule(LINGER_MS, () -> send(query, dequeue(query)));
        }
        return queued.computeIfAbsent(query, key -> new HashMap<>())
                .computeIfAbsent(partition, key -> new CompletableFuture<>());
    }

    private synchronized Map<TopicPartition, CompletableFuture<SourceLookup.Result>> dequeue(Query query) {
        return Objects.requireNonNull(queued.remove(query));
    }

    private void send(Query query, Map<TopicPartition, CompletableFuture<SourceLookup.Result>> results) {
        Map<TopicPartition, OffsetSpec> specs =
                results.keySet().stream().collect(Collectors.toMap(partition -> partition, partition -> query.spec()));
        var requested = context.sources()
                .adminAsync(query.link)
                .thenApply(source ->
                        source.listOffsets(specs, new ListOffsetsOptions(query.isolation).timeoutMs(TIMEOUT_MS)));
        results.forEach((partition, result) -> requested
                .thenCompose(all -> all.partitionResult(partition).toCompletionStage())
                .whenComplete((found, error) -> {
                    if (error == null) {
                        result.complete(new SourceLookup.Result(found.offset(), found.timestamp()));
                    } else if (FreshetException.unwrap(error) instanceof UnsupportedVersionException) {
                        result.complete(SourceLookup.Result.NONE);
                    } else {
                        result.completeExceptionally(error);
                    }
                }));
    }
}
