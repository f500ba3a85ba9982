// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.health.Problem;
import io.freshet.broker.membership.Membership;
import io.freshet.broker.partition.Ownership;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.MetadataNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the permanent failure of an essential component: the node's metadata failed, another process took its registration, or its S3 WAL
 * was fenced, so that another owner may have its records. Such a node must stop instead of serving only some requests. A failed block WAL
 * is recovered instead. Thread-safe; the first failure wins.
 */
public final class EndOfService {
    private static final Logger LOG = LoggerFactory.getLogger(EndOfService.class);
    private static final long CHECK_PERIOD_MS = 200;

    /**
     * A broker that is isolated together with its controller, often in the same process, still has its session confirmed while other nodes
     * end the session and take over its WAL. This lasts until that controller resigns, plus one session.
     */
    private static final long TIMEOUT_MS = 20_000;

    private static final Duration HEARTBEAT_WAIT = Duration.ofSeconds(5);

    private final CompletableFuture<FreshetException> failure = new CompletableFuture<>();
    private final Consumer<String> announcement;
    private volatile @Nullable Membership membership;
    private volatile boolean hadNoLease;
    private volatile boolean isReplaced;
    private long looksInDoubt;
    private volatile @Nullable Supplier<String> departure;

    /** {@code announcement} is called once with the reason, before {@link #failure} completes. */
    public EndOfService(Consumer<String> announcement) {
        this.announcement = announcement;
    }

    /** Completes with what failed, possibly never. */
    public CompletableFuture<FreshetException> failure() {
        return failure.copy();
    }

    /** The node is not live after a failure that it cannot rejoin from, even if its shutdown hangs. */
    public void reportTo(Liveness liveness) {
        liveness.add(() -> mayRejoin()
                ? Optional.empty()
                : Optional.ofNullable(failure.getNow(null)).map(FreshetException::getMessage));
    }

    /**
     * Called when the broker has abandoned its session and cannot restart yet. Until {@link #resume}, losing its WAL or its registration is
     * expected and does not stop the node, which may be a voter.
     *
     * @param why the current cause, as a sentence without its subject: "released its partitions because ..."
     */
    public void suspend(Supplier<String> why) {
        departure = why;
    }

    /** Why the broker has abandoned its session, if it has. */
    public Optional<String> departure() {
        return Optional.ofNullable(departure).map(Supplier::get);
    }

    public List<Problem> problems() {
        return departure().stream()
                .map(
                        why -> Problem.unready(
                                "isolated",
                                "this broker " + why,
                                "Fix the cause, and the broker rejoins automatically. See docs/operations/troubleshooting.md#isolated-broker"))
                .toList();
    }

    /** Ends a suspended node, so that it restarts with a new registration. */
    public void resume(String reason) {
        end(new FreshetException(ErrorKind.FENCED, reason));
    }

    /** The node ends when {@code fault} completes. So do its heartbeats, which would keep its partitions from failing over. */
    public void watchMetadata(CompletableFuture<Throwable> fault) {
        fault.thenAccept(error -> {
            end(reason(error));
            Optional.ofNullable(membership).ifPresent(Membership::close);
        });
    }

    /** The node ends when the cluster does not know it under {@code ownership} any more; its image must have reached that. */
    public void watchRegistration(MetadataNode metadata, Ownership ownership) {
        metadata.addListener((delta, image) -> {
            if (departure == null && !ownership.isCurrent(image)) {
                end(new FreshetException(
                        ErrorKind.FENCED,
                        "This process is no longer registered as " + ownership
                                + ": another process registered with the same ID, or the broker was unregistered"));
            }
        });
    }

    private static FreshetException reason(Throwable error) {
        if (error instanceof FreshetException known && known.kind() == ErrorKind.FENCED) {
            return known;
        }
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The metadata engine failed (" + error.getMessage() + diskError(error)
                        + "). Check the preceding log entries and the disk, and then restart the node",
                error);
    }

    /** Kafka's messages name the file, and only their causes say that the disk is full. */
    private static String diskError(Throwable error) {
        for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return ": " + cause;
            }
        }
        return "";
    }

    /** The node ends when its registration is over. */
    public void watchMembership(Membership membership) {
        this.membership = membership;
        membership.over().thenAccept(why -> {
            isReplaced = !why.mayRejoin();
            end(why.reason());
        });
    }

    /**
     * A start can find its WAL taken over before a heartbeat reports that its session has expired. Blocks briefly for that response, so that
     * {@link #mayRejoin} does not depend on which came first.
     */
    public void onFailedStart(Throwable error) {
        if (membership != null && error instanceof FreshetException known && known.kind() == ErrorKind.FENCED) {
            Waiting.forAMoment(HEARTBEAT_WAIT, failure);
        }
    }

    /**
     * Whether the failure was an expired session or the resulting takeover of a WAL, which re-registering fixes. The takeover of a WAL from
     * a broker with a live session indicates a mistake and needs investigation.
     */
    public boolean mayRejoin() {
        FreshetException reason = failure.getNow(null);
        return reason != null && reason.kind() == ErrorKind.FENCED && hadNoLease && !isReplaced;
    }

    /**
     * Looks at {@code laneFailure} several times a second; the node ends when there is one. If others took the WAL of a broker that
     * believes to have a session, it first waits for what becomes of that; nothing is acknowledged on the WAL meanwhile.
     */
    public Scheduler.Cancellable watchWal(Supplier<Optional<FreshetException>> laneFailure, Scheduler scheduler) {
        return scheduler.scheduleRepeatedly(
                CHECK_PERIOD_MS, () -> laneFailure.get().ifPresent(this::lost));
    }

    private synchronized void lost(FreshetException reason) {
        if (departure != null) {
            return;
        }
        Membership member = membership;
        boolean isInDoubt = reason.kind() == ErrorKind.FENCED
                && member != null
                && member.lease().isHeld();
        if (!isInDoubt || looksInDoubt > TIMEOUT_MS / CHECK_PERIOD_MS) {
            end(reason);
            return;
        }
        if (looksInDoubt == 0 && !failure.isDone()) {
            LOG.warn(
                    "Waiting up to {} s to confirm that this node's session has expired: {}",
                    TIMEOUT_MS / 1000,
                    reason.getMessage());
        }
        looksInDoubt++;
    }

    public synchronized void end(FreshetException reason) {
        if (!failure.isDone()) {
            LOG.error("Shutting down this node: {}", reason.getMessage());
            Membership member = membership;
            hadNoLease = member != null && !member.lease().isHeld();
            announcement.accept(reason.getMessage());
            failure.complete(reason);
        }
    }
}
