// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.handover;

import io.freshet.broker.partition.MovablePartition;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.PendingReassignment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One round of hand-overs. It uploads the partitions' records while appends continue, parks the partitions, uploads the remainder, and
 * transfers them with one command.
 *
 * <p>Safety: the command is sent only for partitions that accept no appends and have acknowledged and committed all earlier ones. They
 * accept appends again only when it is certain that the command was not applied and never will be: it was rejected, or its leader epoch has
 * ended. All steps run on the executor.
 */
final class HandOverRound {
    private static final Logger LOG = LoggerFactory.getLogger(HandOverRound.class);

    /** For the upload while the partitions go on. */
    static final long UPLOAD_MS = 20_000;

    /** The maximum time from parking until the command is sent. Requests wait for this time and for the command. */
    static final long PARK_MS = 1_000;

    /** The command timeout. A command without a response by then is considered lost. */
    static final long COMMAND_MS = 2_000;

    /** Between looks at partitions that are not settled, and between tries to learn an outcome. */
    static final long PAUSE_MS = 20;

    private static final Backoff BACKOFF = new Backoff(PAUSE_MS, 1_000);

    private final HandOverParts parts;
    private final HandOverMeters meters;
    private final BiPredicate<Set<PendingReassignment>, OutgoingPartition> isReassignmentPending;
    private final BooleanSupplier isClosed;
    private List<OutgoingPartition> parked = List.of();
    private int waitedFor;
    private long parkedAtNs;
    private @Nullable FreshetException failure;

    /**
     * @param isReassignmentPending whether a partition is still to go where the round would move it
     * @param isClosed whether the broker stops
     */
    HandOverRound(
            HandOverParts parts,
            HandOverMeters meters,
            BiPredicate<Set<PendingReassignment>, OutgoingPartition> isReassignmentPending,
            BooleanSupplier isClosed) {
        this.parts = parts;
        this.meters = meters;
        this.isReassignmentPending = isReassignmentPending;
        this.isClosed = isClosed;
    }

    /**
     * What has become of the round.
     *
     * @param moved partitions that another broker leads now
     * @param failure why others were not moved, null if nothing failed
     */
    record Outcome(int moved, @Nullable FreshetException failure) {}

    /** Call it once, on the executor. */
    CompletableFuture<Outcome> run(List<OutgoingPartition> leaving) {
        if (areSettled(leaving)) {
            return parkAndMove(leaving);
        }
        return within(
                        UPLOAD_MS,
                        "The upload before the partition handover",
                        parts.upload().get())
                .thenComposeAsync(uploaded -> parkAndMove(leaving), parts.executor());
    }

    private static boolean areSettled(List<OutgoingPartition> leaving) {
        return leaving.stream().allMatch(one -> one.partition().isSettled());
    }

    private CompletableFuture<Outcome> parkAndMove(List<OutgoingPartition> leaving) {
        requireOpen();
        parkedAtNs = parts.clock().nanoTime();
        waitedFor = leaving.size();
        parts.moving().begin(waitedFor);
        parked = leaving.stream().filter(one -> one.partition().park()).toList();
        Scheduler.Cancellable bound = parts.scheduler().schedule(PARK_MS + COMMAND_MS, this::endWaiting);
        return settle().thenComposeAsync(settled -> move(), parts.executor())
                .whenCompleteAsync(
                        (outcome, error) -> {
                            bound.cancel();
                            keepNobodyWaiting();
                            meters.parked.record(parts.clock().nanoTime() - parkedAtNs, TimeUnit.NANOSECONDS);
                        },
                        parts.executor());
    }

    private void requireOpen() {
        if (isClosed.getAsBoolean()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "This broker is shutting down and no longer hands over partitions");
        }
    }

    private void endWaiting() {
        try {
            parts.executor().execute(this::keepNobodyWaiting);
        } catch (RejectedExecutionException e) {
            LOG.debug("Not releasing requests that wait for a handover because this broker is shutting down");
        }
    }

    /** Rejects requests for partitions that are still parked, so that clients can retry here or on another broker. */
    private void keepNobodyWaiting() {
        parked.forEach(one -> one.partition().rejectParked());
        parts.moving().end(waitedFor);
        waitedFor = 0;
    }

    private long leftMs() {
        return PARK_MS - TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - parkedAtNs);
    }

    /** Completes when all that the partitions took is committed, or the time is over; never fails. */
    private CompletableFuture<Void> settle() {
        if (areSettled(parked)) {
            return CompletableFuture.completedFuture(null);
        }
        long leftMs = leftMs();
        if (leftMs <= 0) {
            return CompletableFuture.completedFuture(null);
        }
        return within(
                        leftMs,
                        "The final upload before the partition handover",
                        parts.upload().get())
                .handleAsync((uploaded, error) -> settleFurther(error), parts.executor())
                .thenCompose(next -> next);
    }

    private CompletableFuture<Void> settleFurther(@Nullable Throwable error) {
        if (error != null) {
            failure = FreshetException.of(error);
            return CompletableFuture.completedFuture(null);
        }
        return areSettled(parked)
                ? CompletableFuture.completedFuture(null)
                : pause(PAUSE_MS).thenComposeAsync(nothing -> settle(), parts.executor());
    }

    private CompletableFuture<Outcome> move() {
        Set<PendingReassignment> pendingReassignments =
                new HashSet<>(parts.pendingReassignments().get());
        List<OutgoingPartition> going = new ArrayList<>();
        for (OutgoingPartition one : parked) {
            if (!isClosed.getAsBoolean()
                    && one.partition().isSettled()
                    && isReassignmentPending.test(pendingReassignments, one)) {
                going.add(one);
            } else {
                unpark(one);
            }
        }
        if (going.isEmpty()) {
            return CompletableFuture.completedFuture(new Outcome(0, failure));
        }
        return withinCommandTime(parts.controller()
                        .apply(going.stream().map(OutgoingPartition::handOver).toList()))
                .handleAsync(
                        (moved, error) -> error == null ? onResponse(going, moved) : failed(going, error),
                        parts.executor())
                .thenCompose(next -> next);
    }

    private void unpark(OutgoingPartition one) {
        one.partition().unpark();
        meters.unparked.increment();
    }

    /** What has moved was closed before this: the command's effect is applied here. */
    private CompletableFuture<Outcome> onResponse(List<OutgoingPartition> going, List<Boolean> moved) {
        int count = 0;
        for (int i = 0; i < going.size(); i++) {
            if (moved.get(i)) {
                count++;
            } else {
                unpark(going.get(i));
            }
        }
        meters.moved.increment(count);
        return CompletableFuture.completedFuture(new Outcome(count, failure));
    }

    private CompletableFuture<Outcome> failed(List<OutgoingPartition> going, Throwable error) {
        FreshetException cause = FreshetException.of(error);
        failure = cause;
        switch (cause.kind()) {
            case UNAVAILABLE, THROTTLED, INVALID, DENIED -> {
                going.forEach(this::unpark);
                return CompletableFuture.completedFuture(new Outcome(0, cause));
            }
            case FENCED -> { // others may lead all of its partitions; this process exits or re-registers
                return CompletableFuture.completedFuture(new Outcome(0, cause));
            }
            default -> {
                meters.indeterminate.increment();
                LOG.warn(
                        "The outcome of the handover of {} partitions is unknown; they reject appends until it is"
                                + " resolved: {}",
                        going.size(),
                        cause.getMessage());
                keepNobodyWaiting();
                return takeBack(going, 1);
            }
        }
    }

    /**
     * Resolves an unknown outcome. A lost command may still be in flight, so reading the metadata is not enough. This broker takes the
     * partitions that it still appears to lead under a new leader epoch, which invalidates the lost command and reopens them.
     */
    private CompletableFuture<Outcome> takeBack(List<OutgoingPartition> going, int attempt) {
        List<OutgoingPartition> undecided =
                going.stream().filter(one -> isOpenHere(one.partition())).toList();
        if (undecided.isEmpty()) {
            int moved = (int) going.stream().filter(this::isLedByTarget).count();
            meters.moved.increment(moved);
            return CompletableFuture.completedFuture(new Outcome(moved, failure));
        }
        if (isClosed.getAsBoolean()) {
            return CompletableFuture.completedFuture(new Outcome(0, failure));
        }
        int self = parts.ownership().brokerId();
        return parts.controller()
                .apply(undecided.stream().map(one -> one.handOverTo(self)).toList())
                .handleAsync(
                        (taken, error) -> {
                            if (error != null && FreshetException.of(error).kind() == ErrorKind.FENCED) {
                                return CompletableFuture.completedFuture(new Outcome(0, FreshetException.of(error)));
                            }
                            return pause(BACKOFF.delayMs(attempt))
                                    .thenComposeAsync(nothing -> takeBack(going, attempt + 1), parts.executor());
                        },
                        parts.executor())
                .thenCompose(next -> next);
    }

    /** Whether this broker leads the partition, as far as is applied here, under the leader epoch that was to end. */
    private boolean isOpenHere(MovablePartition partition) {
        var topic = parts.image().get().topics().getTopic(partition.id().topicId());
        var registration =
                topic == null ? null : topic.partitions().get(partition.id().partition());
        return registration != null && registration.leaderEpoch == partition.leaderEpoch();
    }

    private boolean isLedByTarget(OutgoingPartition one) {
        var topic = parts.image().get().topics().getTopic(one.partition().id().topicId());
        var registration = topic == null
                ? null
                : topic.partitions().get(one.partition().id().partition());
        return registration != null && registration.leader == one.targetBrokerId();
    }

    private CompletableFuture<Void> pause(long ms) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        parts.scheduler().schedule(ms, () -> over.complete(null));
        return over;
    }

    private <T> CompletableFuture<T> within(long ms, String what, CompletableFuture<T> future) {
        return within(
                ms,
                new FreshetException(
                        ErrorKind.UNAVAILABLE, what + " timed out after " + ms + " ms and will be retried"),
                future);
    }

    private <T> CompletableFuture<T> withinCommandTime(CompletableFuture<T> command) {
        return within(
                COMMAND_MS,
                new FreshetException(
                        ErrorKind.INDETERMINATE, "The handover command timed out after " + COMMAND_MS + " ms"),
                command);
    }

    private <T> CompletableFuture<T> within(long ms, FreshetException late, CompletableFuture<T> future) {
        CompletableFuture<T> bounded = new CompletableFuture<>();
        Scheduler.Cancellable limit = parts.scheduler().schedule(ms, () -> bounded.completeExceptionally(late));
        future.whenComplete((value, error) -> {
            limit.cancel();
            if (error == null) {
                bounded.complete(value);
            } else {
                bounded.completeExceptionally(FreshetException.of(error));
            }
        });
        return bounded;
    }
}
