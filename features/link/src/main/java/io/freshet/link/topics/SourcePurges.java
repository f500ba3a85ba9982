// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.broker.partition.Partition;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.PurgeFailures;
import io.freshet.link.follow.TopicScope;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteRecordsOptions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes records at the sources, in batches. It remembers the last failure of each partition that this broker leads, and retries those of
 * switched topics, whose clients have seen a success. Thread-safe; never blocks.
 */
final class SourcePurges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourcePurges.class);
    private static final long LINGER_MS = 20;
    private static final long RETRY_MS = 10_000;

    private final LinkContext context;
    private final SourceCalls calls;
    private final Scheduler.Cancellable retries;
    private final Map<TopicPartition, Failure> failures = new ConcurrentHashMap<>();

    /** Guarded by this. */
    private final List<Purge> queued = new ArrayList<>();

    private record Purge(LinkedTopic topic, Partition log, long offset, CompletableFuture<Void> result) {
        TopicPartition id() {
            return log.id().topicPartition();
        }
    }

    private record Failure(Purge purge, String message) {}

    SourcePurges(LinkContext context, SourceCalls calls) {
        this.context = context;
        this.calls = calls;
        retries = context.broker().services().scheduler().scheduleRepeatedly(RETRY_MS, this::retry);
    }

    /** Both clusters must have had the same records before {@code offset}. */
    synchronized CompletableFuture<Void> delete(LinkedTopic topic, Partition log, long offset) {
        Purge purge = new Purge(topic, log, offset, new CompletableFuture<>());
        if (queued.isEmpty()) {
            context.broker().services().scheduler().schedule(LINGER_MS, this::flush);
        }
        queued.add(purge);
        return purge.result;
    }

    PurgeFailures failures() {
        Map<String, String> byTopic = new HashMap<>();
        failures.forEach((partition, failure) -> byTopic.put(partition.topic(), failure.message));
        return new PurgeFailures(byTopic);
    }

    private void retry() {
        failures.values().removeIf(failure -> !isCurrent(failure.purge));
        failures.values().stream()
                .map(Failure::purge)
                .filter(purge -> purge.topic.phase().isFed())
                .forEach(purge -> delete(purge.topic, purge.log, purge.offset));
    }

    /** A partition that keeps nothing for its link has no running feed, so the source may have other records at its offsets. */
    private boolean isCurrent(Purge purge) {
        long keptFrom = purge.log.keptFrom();
        return purge.log.acceptsAppends()
                && keptFrom != Long.MAX_VALUE
                && (purge.topic.phase().isCopied() || purge.offset <= keptFrom)
                && purge.topic.equals(context.store().current().topic(purge.topic.name()));
    }

    private synchronized List<Purge> drain() {
        List<Purge> all = List.copyOf(queued);
        queued.clear();
        return all;
    }

    private void flush() {
        Map<Link, List<Purge>> byLink = new HashMap<>();
        for (Purge purge : drain()) {
            Optional<Link> link = context.store().current().link(purge.topic.link());
            if (link.isPresent() && isCurrent(purge)) {
                byLink.computeIfAbsent(link.get(), key -> new ArrayList<>()).add(purge);
            } else {
                purge.result.completeExceptionally(new NotLeaderOrFollowerException(
                        "The leader or the link of " + purge.id() + " has changed; retry"));
            }
        }
        byLink.forEach(this::send);
    }

    private void send(Link link, List<Purge> purges) {
        CompletableFuture<Admin> source = calls.admin(link);
        var described = SourceCalls.describe(
                source, purges.stream().map(purge -> purge.topic.name()).collect(Collectors.toSet()));
        Map<TopicPartition, RecordsToDelete> offsets = new ConcurrentHashMap<>();
        Map<Purge, CompletableFuture<Void>> checks = new HashMap<>();
        for (Purge purge : purges) {
            checks.put(purge, described.apply(purge.topic.name()).thenAccept(found -> {
                if (!TopicScope.isSameTopic(purge.topic, found)) {
                    throw new PolicyViolationException("The topic was deleted and created again there.");
                }
                offsets.merge(
                        purge.id(),
                        RecordsToDelete.beforeOffset(purge.offset),
                        BinaryOperator.maxBy(Comparator.comparingLong(records -> records.beforeOffset())));
            }));
        }
        var sent = CompletableFuture.allOf(checks.values().toArray(CompletableFuture<?>[]::new))
                .exceptionally(reportedBelow -> null)
                .thenCompose(checked -> source)
                .thenApply(admin -> admin.deleteRecords(
                                offsets, new DeleteRecordsOptions().timeoutMs(SourceCalls.TIMEOUT_MS))
                        .lowWatermarks());
        checks.forEach((purge, check) -> check.thenCompose(checked -> sent)
                .thenCompose(results ->
                        Objects.requireNonNull(results.get(purge.id())).toCompletionStage())
                .whenComplete((deleted, error) -> complete(purge, error)));
    }

    private void complete(Purge purge, @Nullable Throwable error) {
        if (error == null) {
            failures.computeIfPresent(purge.id(), (id, last) -> last.purge.offset > purge.offset ? last : null);
            purge.result.complete(null);
            return;
        }
        Throwable cause = FreshetException.unwrap(error);
        String message = "A client's DeleteRecords failed at the source, which keeps the records. "
                + (cause instanceof AuthorizationException
                        ? "Grant the link's user Delete on the topic there."
                        : "Check the topic there if this persists: " + cause.getMessage());
        if (!failures.containsKey(purge.id())) {
            LOG.warn("Link {}: {}: {}", purge.topic.link(), purge.id(), message);
        }
        failures.merge(
                purge.id(),
                new Failure(purge, message),
                (last, next) -> last.purge.offset > purge.offset && isCurrent(last.purge) ? last : next);
        purge.result.completeExceptionally(cause);
    }

    @Override
    public void close() {
        retries.cancel();
    }
}
