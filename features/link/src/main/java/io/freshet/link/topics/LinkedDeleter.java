// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.RecordDeleter;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/**
 * Applies a client's DeleteRecords to both clusters, first to the one that orders the partition. It deletes only records that both have,
 * because the copy and the feed would otherwise find a gap. Stateless.
 */
record LinkedDeleter(LinkContext context, SourceCalls calls, SourcePurges purges) implements RecordDeleter {
    private static final long CATCH_UP_MS = 5_000;

    /** How long a deletion in a switched topic waits for the source before it succeeds regardless. */
    private static final long SOURCE_WAIT_MS = 2_000;

    @Override
    public CompletableFuture<Void> delete(Partition log, long offset, LongFunction<CompletableFuture<Void>> locally) {
        Links links = context.store().current();
        LinkedTopic topic = links.topic(log.id().topic());
        Link link = topic == null ? null : links.link(topic.link()).orElse(null);
        if (topic == null || link == null || topic.phase() == Phase.FINISHED) {
            return locally.apply(offset);
        }
        boolean isToEnd = offset == DeleteRecordsRequest.HIGH_WATERMARK;
        if (topic.phase().isFed()) {
            return deleteSwitched(topic, log, isToEnd ? log.highWatermark() : offset, locally);
        }
        if (!isToEnd && offset <= log.logStartOffset()) {
            return locally.apply(offset);
        }
        if (!links.incidents(topic.name(), log.id().topicId()).divergence().isEmpty()) {
            return CompletableFuture.failedFuture(new PolicyViolationException(
                    "The copy of " + topic.name() + " has diverged; see freshet link status"));
        }
        return (isToEnd || offset > log.highWatermark()
                        ? resolve(link, log, offset)
                        : CompletableFuture.completedFuture(offset))
                .thenCompose(resolved -> deleteCopied(topic, log, resolved))
                .exceptionallyCompose(
                        error -> CompletableFuture.failedFuture(forClient(FreshetException.unwrap(error))));
    }

    private CompletableFuture<Long> resolve(Link link, Partition log, long offset) {
        TopicPartition id = log.id().topicPartition();
        return calls.admin(link)
                .thenCompose(source -> source.listOffsets(
                                Map.of(id, OffsetSpec.latest()),
                                new ListOffsetsOptions().timeoutMs(SourceCalls.TIMEOUT_MS))
                        .partitionResult(id)
                        .toCompletionStage())
                .thenApply(end -> {
                    if (offset > end.offset()) {
                        throw new OffsetOutOfRangeException(
                                "Offset " + offset + " of " + id + " is outside the range 0.." + end.offset());
                    }
                    return offset < 0 ? end.offset() : offset;
                });
    }

    private CompletableFuture<Void> deleteCopied(LinkedTopic topic, Partition log, long offset) {
        return Polling.until(context, CATCH_UP_MS, () -> log.highWatermark() >= offset)
                .thenCompose(isCopied -> {
                    if (!isCopied) {
                        throw new TimeoutException("The records of " + log.id() + " are not copied yet; retry");
                    }
                    return purges.delete(topic, log, offset);
                })
                .thenCompose(done -> log.copy().trim(offset));
    }

    /** The client's own credentials are not at fault. */
    private static Throwable forClient(Throwable error) {
        return error instanceof AuthorizationException || error instanceof AuthenticationException
                ? new PolicyViolationException("The source denies the link's user; see freshet link status", error)
                : error;
    }

    private CompletableFuture<Void> deleteSwitched(
            LinkedTopic topic, Partition log, long offset, LongFunction<CompletableFuture<Void>> locally) {
        return Polling.until(context, CATCH_UP_MS, () -> offset <= log.keptFrom() || offset > log.highWatermark())
                .thenCompose(isFed -> locally.apply(offset))
                .thenCompose(done -> {
                    CompletableFuture<Void> result =
                            purges.delete(topic, log, offset).exceptionally(reported -> null);
                    context.broker().services().scheduler().schedule(SOURCE_WAIT_MS, () -> result.complete(null));
                    return result;
                });
    }
}
