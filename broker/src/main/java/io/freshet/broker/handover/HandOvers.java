// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.handover;

import io.freshet.broker.partition.MovablePartition;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.PendingReassignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the pending reassignments of partitions that this broker leads, in batches, one round at a time. A failed round is retried with
 * increasing backoff. The executor's thread is the single writer; the metadata thread and the scheduler only trigger checks.
 */
public final class HandOvers implements MetadataNode.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HandOvers.class);
    private static final long CHECK_PERIOD_MS = 250;
    private static final Backoff BACKOFF = new Backoff(500, 15_000);

    /** What one round moves at most: a bound on its commit and its command. */
    static final int MAX_PARTITIONS = 4_000;

    private final HandOverParts parts;
    private final HandOverMeters meters;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private final Scheduler.Cancellable looks;
    private volatile boolean closed;
    private volatile long seenVersion = Long.MIN_VALUE;
    /** Whether this broker's partitions have pending reassignments that no round has included yet. */
    private volatile boolean isMoreToDo;

    private boolean isRunning;
    private boolean isPaused;
    private int failures;

    public HandOvers(HandOverParts parts) {
        this.parts = parts;
        this.meters = new HandOverMeters(parts.meters());
        this.looks = parts.scheduler().scheduleRepeatedly(CHECK_PERIOD_MS, this::checkIfDue);
    }

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        checkIfDue();
    }

    private void checkIfDue() {
        if (isMoreToDo || parts.reassignmentsVersion().getAsLong() != seenVersion) {
            check();
        }
    }

    private void check() {
        if (closed || !isChecking.compareAndSet(false, true)) {
            return;
        }
        try {
            parts.executor().execute(() -> {
                isChecking.set(false);
                startRound();
            });
        } catch (RejectedExecutionException e) {
            isChecking.set(false); // the periodic look tries again
        }
    }

    private void startRound() {
        if (closed || isRunning || isPaused) {
            return;
        }
        seenVersion = parts.reassignmentsVersion().getAsLong();
        List<OutgoingPartition> leaving = leaving();
        if (leaving.isEmpty()) {
            return;
        }
        isRunning = true;
        new HandOverRound(parts, meters, this::isReassignmentPending, () -> closed)
                .run(leaving)
                .whenCompleteAsync((outcome, error) -> ended(leaving.size(), outcome, error), parts.executor());
    }

    /** The open partitions that have a pending reassignment and can move to its target. */
    private List<OutgoingPartition> leaving() {
        MetadataImage image = parts.image().get();
        List<OutgoingPartition> found = new ArrayList<>();
        boolean isMore = false;
        for (PendingReassignment reassignment : parts.pendingReassignments().get()) {
            TopicImage topic = image.topics().getTopic(reassignment.topicId());
            PartitionRegistration registration =
                    topic == null ? null : topic.partitions().get(reassignment.partition());
            if (topic == null
                    || registration == null
                    || reassignment.targetBrokerId() == parts.ownership().brokerId()
                    || !parts.ownership().owns(image, registration)) {
                continue;
            }
            Optional<? extends MovablePartition> open =
                    parts.open().apply(new TopicPartition(topic.name(), reassignment.partition()));
            boolean canGo = found.size() < MAX_PARTITIONS
                    && open.isPresent()
                    && open.get().id().topicId().equals(reassignment.topicId())
                    && open.get().leaderEpoch() == registration.leaderEpoch
                    && canTake(image, reassignment.targetBrokerId());
            if (canGo) {
                found.add(new OutgoingPartition(open.get(), reassignment.targetBrokerId()));
            } else {
                isMore = true;
            }
        }
        isMoreToDo = isMore;
        return found;
    }

    private static boolean canTake(MetadataImage image, int brokerId) {
        BrokerRegistration target = image.cluster().broker(brokerId);
        return target != null && !target.fenced() && !target.inControlledShutdown();
    }

    /**
     * Whether the reassignment is still pending, its target can accept the partition, and this broker's leadership is unchanged in this
     * round.
     */
    private boolean isReassignmentPending(Set<PendingReassignment> pendingReassignments, OutgoingPartition leaving) {
        MetadataImage image = parts.image().get();
        MovablePartition partition = leaving.partition();
        TopicImage topic = image.topics().getTopic(partition.id().topicId());
        PartitionRegistration registration =
                topic == null ? null : topic.partitions().get(partition.id().partition());
        return registration != null
                && registration.leaderEpoch == partition.leaderEpoch()
                && parts.ownership().owns(image, registration)
                && canTake(image, leaving.targetBrokerId())
                && pendingReassignments.contains(new PendingReassignment(
                        partition.id().topicId(), partition.id().partition(), leaving.targetBrokerId()));
    }

    private void ended(int wanted, HandOverRound.@Nullable Outcome outcome, @Nullable Throwable error) {
        isRunning = false;
        isMoreToDo = true; // what was not moved, or not looked at
        FreshetException failure = error != null
                ? FreshetException.of(error)
                : outcome == null
                        ? new FreshetException(ErrorKind.INTERNAL, "A partition handover completed without a result")
                        : outcome.failure();
        int moved = outcome == null ? 0 : outcome.moved();
        if (failure == null && moved > 0) {
            failures = 0;
            LOG.info("Handed over {} of {} partitions", moved, wanted);
            check();
            return;
        }
        long pauseMs = BACKOFF.delayMs(++failures);
        if (!closed) {
            LOG.info(
                    "Handed over {} of {} partitions; retrying in {} ms{}",
                    moved,
                    wanted,
                    pauseMs,
                    failure == null ? "" : ": " + failure.getMessage());
        }
        isPaused = true;
        parts.scheduler().schedule(pauseMs, this::resume);
    }

    private void resume() {
        try {
            parts.executor().execute(() -> {
                isPaused = false;
                startRound();
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("Stopping partition handovers because this broker is shutting down");
        }
    }

    /** Starts no more rounds. A round in progress stops at its next step. */
    @Override
    public void close() {
        closed = true;
        looks.cancel();
    }
}
