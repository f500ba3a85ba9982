// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.produce.ForwardedWrite;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The forwarded writes of one partition. One is in flight at a time and is sent only once, so a failure cannot reorder or duplicate
 * batches; producers retry as they would with Kafka. A write stays in the queue until its producer's response is decided, so none is
 * acknowledged after the partition was reported as drained. Thread-safe.
 */
final class PartitionWrites {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionWrites.class);

    /** For how long the source may still append a batch that it did not acknowledge: the timeout of a request. */
    private static final long UNKNOWN_OUTCOME_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<@Nullable LinkedTopic> topic;
    private final Function<ForwardedWrite, CompletableFuture<Outcome>> source;
    private final Clock clock;

    // Guarded by this.
    private final ArrayDeque<ForwardedWrite> queue = new ArrayDeque<>();
    private Partition log;
    private DirectWrites directWrites;
    private long forwardedEndOffset = -1;
    private long unknownUntilNs;
    private long nextWarningNs;
    private String problem = "";

    /**
     * @param topic the current entry of the partition's topic
     * @param source sends a write; it neither throws nor fails
     */
    PartitionWrites(
            Partition log,
            Supplier<@Nullable LinkedTopic> topic,
            Function<ForwardedWrite, CompletableFuture<Outcome>> source,
            Clock clock) {
        this.log = log;
        this.topic = topic;
        this.source = source;
        this.clock = clock;
        long nowNs = clock.nanoTime();
        directWrites = new DirectWrites(log.logEndOffset(), nowNs);
        unknownUntilNs = nowNs;
        nextWarningNs = nowNs;
    }

    /** Returns whether the caller must now call {@link #send}. */
    synchronized boolean add(ForwardedWrite write) {
        LinkedTopic now = topic.get();
        if (now == null || now.phase() != Phase.COPYING) {
            throw new NotLeaderOrFollowerException(
                    "Linked topic " + log.id().topic() + " is being switched to this cluster; retry");
        }
        observe(write.log());
        queue.add(write);
        return queue.size() == 1;
    }

    /** Sends {@code first}, the head of the queue, and then all that follow it. */
    void send(ForwardedWrite first) {
        ForwardedWrite next = first;
        while (next != null) {
            ForwardedWrite write = next;
            CompletableFuture<Outcome> sent = source.apply(write);
            Outcome immediate = sent.getNow(null);
            if (immediate == null) {
                sent.thenAccept(
                        outcome -> Optional.ofNullable(finish(write, outcome)).ifPresent(this::send));
                return;
            }
            next = finish(write, immediate);
        }
    }

    /** Returns the next write. */
    private @Nullable ForwardedWrite finish(ForwardedWrite write, Outcome outcome) {
        if (outcome instanceof Outcome.Failed failed) {
            write.result().completeExceptionally(failed.error());
        } else if (outcome instanceof Outcome.Accepted accepted && isCopied()) {
            write.result().complete(accepted.written());
        } else {
            // A switch from a lost source does not wait for writes.
            write.result()
                    .completeExceptionally(new TimeoutException(
                            "The topic was switched to this cluster while the batch was forwarded; retry"));
        }
        synchronized (this) {
            record(outcome, clock.nanoTime());
            queue.remove();
            findDirectWrites();
            return queue.peek();
        }
    }

    private void record(Outcome outcome, long nowNs) {
        if (outcome instanceof Outcome.Accepted accepted) {
            directWrites.forwarded(
                    accepted.written().baseOffset(), accepted.written().endOffset(), nowNs);
            forwardedEndOffset = Math.max(forwardedEndOffset, accepted.written().endOffset());
            problem = "";
        } else if (outcome instanceof Outcome.Failed failed) {
            unknownUntilNs = failed.mayBeWritten() ? nowNs + UNKNOWN_OUTCOME_NS : unknownUntilNs;
            problem = failed.isProblem() ? String.valueOf(failed.error().getMessage()) : "";
            if (failed.isProblem() && nowNs - nextWarningNs >= 0) {
                nextWarningNs = nowNs + WARNING_INTERVAL_NS;
                LOG.warn("A forwarded write to {} failed. {}", log.id().topicPartition(), problem);
            }
        }
    }

    /** Looks for direct writes in what was copied to {@code current}, the partition as it is open now. */
    synchronized void observe(Partition current) {
        if (current.leaderEpoch() != log.leaderEpoch() || !current.id().equals(log.id())) {
            directWrites = new DirectWrites(current.logEndOffset(), clock.nanoTime());
            forwardedEndOffset = -1;
        }
        log = current;
        if (queue.isEmpty()) {
            findDirectWrites();
        }
    }

    private void findDirectWrites() {
        // In this order: records that are copied after a return must not be taken for local ones.
        long endOffset = log.logEndOffset();
        if (isCopied()) {
            directWrites.copied(endOffset, clock.nanoTime());
        } else {
            directWrites.appendedLocally(endOffset);
        }
    }

    private boolean isCopied() {
        LinkedTopic now = topic.get();
        return now != null && now.phase().isCopied();
    }

    synchronized boolean isIdle() {
        return queue.isEmpty();
    }

    /** @param seen read before this call, so that a write either is in flight already or sees its phase */
    synchronized WriteStatus status(Partition current, LinkedTopic seen) {
        boolean isDrained = WriteForwarder.holdsWrites(seen)
                && queue.isEmpty()
                && (seen.phase().isCopied() || current.copy().idleEndOffset().isPresent());
        observe(current);
        long nowNs = clock.nanoTime();
        return new WriteStatus(
                seen.name(),
                current.id().partition(),
                seen.epoch(),
                current.leaderEpoch(),
                isDrained,
                nowNs - unknownUntilNs < 0,
                forwardedEndOffset,
                current.logEndOffset(),
                directWrites.foundAgoMs(nowNs),
                directWrites.observedForMs(nowNs),
                seen.phase().isCopied() ? problem : "");
    }
}
