// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link.copy;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.Replies;
import io.freshet.broker.link.context.LinkContext;
import io.freshet.broker.link.context.LinkPart;
import io.freshet.broker.link.state.Link;
import io.freshet.broker.link.state.LinkedTopic;
import io.freshet.broker.link.state.Links;
import io.freshet.broker.partition.Partition;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.protocol.KafkaRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Completes the ListOffsets responses for copied partitions from the source. Applications restore their state up to an end offset, so it
 * must include every record that either cluster has acknowledged. Thread-safe; never blocks.
 */
public final class SourceOffsets implements LinkPart {
    private static final int TIMEOUT_MS = 5_000;
    private static final int FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE = 5;

    private final LinkContext context;

    /** Only opening a client blocks. */
    private final ExecutorService pool = Threads.pool("freshet-link-list-offsets", 2, 10_000);

    /** @param response has the result from the copy */
    private record Lookup(Partition log, long timestamp, ListOffsetsPartitionResponse response) {
        TopicPartition id() {
            return log.id().topicPartition();
        }

        OffsetSpec spec() {
            if (timestamp >= 0) {
                return OffsetSpec.forTimestamp(timestamp);
            }
            return timestamp == ListOffsetsRequest.MAX_TIMESTAMP ? OffsetSpec.maxTimestamp() : OffsetSpec.latest();
        }
    }

    public SourceOffsets(LinkContext context) {
        this.context = context;
        context.broker()
                .endpoints()
                .kafka()
                .wrap(ApiKeys.LIST_OFFSETS, handler -> request -> handler.handle(completed(request)));
    }

    private KafkaRequest completed(KafkaRequest request) {
        // From before the local lookup, whose result can precede a switch.
        Links links = context.store().current();
        ListOffsetsRequest body = (ListOffsetsRequest) request.body();
        if (links.isEmpty() || body.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID) {
            return request;
        }
        return new DelegatingRequest(request) {
            @Override
            public void respond(AbstractResponse response) {
                List<CompletableFuture<?>> pending = new ArrayList<>();
                lookups(links, body, (ListOffsetsResponse) response)
                        .forEach((link, lookups) -> pending.addAll(ask(link, lookups, body)));
                Replies.whenDone(
                        request,
                        CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new)),
                        done -> response);
            }
        };
    }

    private Map<Link, List<Lookup>> lookups(Links links, ListOffsetsRequest request, ListOffsetsResponse response) {
        Map<TopicPartition, Long> timestamps = new HashMap<>();
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> timestamps.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()), partition.timestamp())));
        Map<Link, List<Lookup>> lookups = new HashMap<>();
        for (var topic : response.topics()) {
            LinkedTopic linked = links.topic(topic.name());
            Link link = linked == null || !linked.phase().isCopied()
                    ? null
                    : links.link(linked.link()).orElse(null);
            for (ListOffsetsPartitionResponse found : topic.partitions()) {
                TopicPartition id = new TopicPartition(topic.name(), found.partitionIndex());
                long timestamp = Objects.requireNonNull(timestamps.get(id));
                if (link == null || !dependsOnEnd(timestamp, found)) {
                    continue;
                }
                Partition log = context.broker().topics().partitions().log(id).orElse(null);
                if (log == null) {
                    fail(found, Errors.NOT_LEADER_OR_FOLLOWER);
                } else if (links.incidents(id.topic(), log.id().topicId())
                        .divergence()
                        .isEmpty()) {
                    lookups.computeIfAbsent(link, key -> new ArrayList<>()).add(new Lookup(log, timestamp, found));
                }
            }
        }
        return lookups;
    }

    private static boolean dependsOnEnd(long timestamp, ListOffsetsPartitionResponse found) {
        return found.errorCode() == Errors.NONE.code()
                && (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP
                        || timestamp == ListOffsetsRequest.MAX_TIMESTAMP
                        || (timestamp >= 0 && found.offset() < 0));
    }

    private List<? extends CompletableFuture<?>> ask(Link link, List<Lookup> lookups, ListOffsetsRequest request) {
        Map<TopicPartition, OffsetSpec> specs = lookups.stream().collect(Collectors.toMap(Lookup::id, Lookup::spec));
        CompletableFuture<ListOffsetsResult> asked = CompletableFuture.completedFuture(link)
                .thenApplyAsync(context.sources()::admin, pool)
                .thenApply(source -> source.listOffsets(
                        specs, new ListOffsetsOptions(request.isolationLevel()).timeoutMs(TIMEOUT_MS)));
        return lookups.stream()
                .map(lookup -> asked.thenCompose(
                                result -> result.partitionResult(lookup.id()).toCompletionStage())
                        .thenAccept(found -> adopt(lookup, found))
                        .exceptionally(error -> {
                            if (!isOnlyLocal(FreshetException.unwrap(error))) {
                                fail(
                                        lookup.response,
                                        request.version() >= FIRST_VERSION_WITH_OFFSET_NOT_AVAILABLE
                                                ? Errors.OFFSET_NOT_AVAILABLE
                                                : Errors.LEADER_NOT_AVAILABLE);
                            }
                            return null;
                        }))
                .toList();
    }

    /** Whether the source has deleted the topic, or is too old for the lookup. */
    private static boolean isOnlyLocal(Throwable error) {
        return error instanceof UnknownTopicOrPartitionException || error instanceof UnsupportedVersionException;
    }

    /** Without a leader epoch, with which a consumer would take the shorter copy for a truncated log. */
    private static void adopt(Lookup lookup, ListOffsetsResultInfo found) {
        if (found.offset() > lookup.response.offset()) {
            lookup.log.sourceHas(found.offset());
            lookup.response
                    .setOffset(found.offset())
                    .setTimestamp(found.timestamp())
                    .setLeaderEpoch(ListOffsetsResponse.UNKNOWN_EPOCH);
        }
    }

    private static void fail(ListOffsetsPartitionResponse response, Errors error) {
        response.setErrorCode(error.code()).setOffset(ListOffsetsResponse.UNKNOWN_OFFSET);
    }

    @Override
    public void close() {
        Threads.stop(pool, Duration.ZERO);
    }
}
