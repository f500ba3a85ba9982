// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the heartbeats of one registration, from {@link #start} until it ends or is closed. Each response extends the {@link Lease} from
 * the time the heartbeat was sent, which is never later than the time from which the controller measures the session. The lease is also one
 * sixth shorter, so it expires first despite clock drift and work in progress. State is guarded by this object's lock, which is held for
 * only a few writes.
 */
public final class Membership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final int MARGIN_DIVISOR = 6;
    /** From one heartbeat to the next while the broker waits to be relieved. */
    private static final long LEAVING_MS = 50;

    private final MembershipConfig config;
    private final Function<BrokerHeartbeat, CompletableFuture<HeartbeatResponse>> controller;
    private final LongSupplier appliedOffset;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Lease lease;
    private final CompletableFuture<Void> unfenced = new CompletableFuture<>();
    private final CompletableFuture<Long> sessionTimeoutMs = new CompletableFuture<>();
    private final CompletableFuture<Void> relieved = new CompletableFuture<>();
    private final CompletableFuture<Over> over = new CompletableFuture<>();
    private long brokerEpoch = -1;
    private boolean isReady;
    private boolean wantsShutdown;
    private boolean isClosed;
    /** When the latest heartbeat that awaits a response was sent; null if there is none. */
    private @Nullable Long pendingSinceNs;

    private Scheduler.@Nullable Cancellable beating;
    private boolean wasHeld;

    /**
     * @param controller sends a heartbeat to the active controller
     * @param appliedOffset how far this node's metadata are
     */
    public Membership(
            MembershipConfig config,
            Function<BrokerHeartbeat, CompletableFuture<HeartbeatResponse>> controller,
            LongSupplier appliedOffset,
            Clock clock,
            Scheduler scheduler,
            MeterRegistry meters) {
        this.config = config;
        this.controller = controller;
        this.appliedOffset = appliedOffset;
        this.clock = clock;
        this.scheduler = scheduler;
        this.lease = new Lease(clock);
        Gauge.builder("freshet.membership.lease.held", lease, held -> held.isHeld() ? 1 : 0)
                .register(meters);
        Gauge.builder("freshet.membership.lease.extended", lease, held -> held.isExtended() ? 1 : 0)
                .register(meters);
    }

    /**
     * The reason a registration ended.
     *
     * @param mayRejoin whether this process should re-register; if not, another process has this broker's id
     */
    public record Over(FreshetException reason, boolean mayRejoin) {}

    public Lease lease() {
        return lease;
    }

    /** Begins: the broker lives, but is not ready for clients. */
    public synchronized void start(long registeredEpoch) {
        brokerEpoch = registeredEpoch;
        beating = scheduler.scheduleRepeatedly(config.intervalMs(), this::beatIfDue);
        scheduler.schedule(0, this::beatIfDue);
    }

    /** The broker is ready for clients; completes when the cluster knows, and the lease has begun. */
    public CompletableFuture<Void> ready() {
        synchronized (this) {
            isReady = true;
            pendingSinceNs = null;
        }
        beatIfDue();
        return unfenced.copy();
    }

    /** The controller's session timeout, from its first response. Fails when the membership ends before that. */
    public CompletableFuture<Long> sessionTimeoutMs() {
        return sessionTimeoutMs.copy();
    }

    /** Requests a shutdown. Completes when the broker leads no partitions, or no other broker could take them. */
    public CompletableFuture<Void> leave() {
        synchronized (this) {
            wantsShutdown = true;
            pendingSinceNs = null;
        }
        beatIfDue();
        return relieved.copy();
    }

    /** Completes when this registration is over for good; the lease has ended before. */
    public CompletableFuture<Over> over() {
        return over.copy();
    }

    private void beatIfDue() {
        BrokerHeartbeat heartbeat;
        long sentAtNs = clock.nanoTime();
        long sentAtWallMs = clock.wallMs();
        synchronized (this) {
            noteLapse();
            if (isClosed || over.isDone() || isWaiting(sentAtNs)) {
                return;
            }
            pendingSinceNs = sentAtNs;
            heartbeat = new BrokerHeartbeat(
                    config.brokerId(), brokerEpoch, appliedOffset.getAsLong(), isReady, wantsShutdown);
        }
        CompletableFuture<HeartbeatResponse> response;
        try {
            response = controller.apply(heartbeat);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        response.whenComplete((value, error) -> {
            if (error == null) {
                onResponse(heartbeat, value, sentAtNs, sentAtWallMs);
            } else {
                failed(FreshetException.of(error), sentAtNs);
            }
        });
    }

    private boolean isWaiting(long nowNs) {
        Long since = pendingSinceNs;
        return since != null && nowNs - since < TimeUnit.MILLISECONDS.toNanos(config.responseTimeoutMs());
    }

    private void onResponse(BrokerHeartbeat heartbeat, HeartbeatResponse response, long sentAtNs, long sentAtWallMs) {
        sessionTimeoutMs.complete(response.sessionTimeoutMs());
        if (response.isOver()) {
            end(new Over(
                    new FreshetException(
                            ErrorKind.FENCED,
                            "The session of broker " + config.brokerId() + " with broker epoch " + brokerEpoch
                                    + " expired because no heartbeat reached the controller in time; the"
                                    + " broker will re-register"),
                    true));
            return;
        }
        synchronized (this) {
            clearPending(sentAtNs);
            if (isClosed || over.isDone()) {
                return;
            }
            if (!response.isFenced()) {
                long leaseMs = response.sessionTimeoutMs() - response.sessionTimeoutMs() / MARGIN_DIVISOR;
                lease.renew(
                        new Lease.Renewal(sentAtNs, sentAtWallMs, sentAtNs + TimeUnit.MILLISECONDS.toNanos(leaseMs)));
                noteHeld();
            }
        }
        lease.changed();
        if (!response.isFenced() && heartbeat.isReady()) {
            unfenced.complete(null);
        }
        if (response.mayShutDown()) {
            relieved.complete(null);
        } else if (heartbeat.wantsShutdown()) {
            scheduler.schedule(LEAVING_MS, this::beatIfDue);
        }
    }

    private void failed(FreshetException error, long sentAtNs) {
        if (error.kind() == ErrorKind.FENCED) {
            end(new Over(error, false));
            return;
        }
        LOG.debug("Heartbeat of broker {} failed: {}", config.brokerId(), error.getMessage());
        synchronized (this) {
            clearPending(sentAtNs);
        }
    }

    private void clearPending(long sentAtNs) {
        Long since = pendingSinceNs;
        if (since != null && since == sentAtNs) {
            pendingSinceNs = null;
        }
    }

    private void end(Over why) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            lease.end();
        }
        stopBeating();
        lease.changed();
        over.complete(why);
        unfenced.completeExceptionally(why.reason);
        sessionTimeoutMs.completeExceptionally(why.reason);
        relieved.complete(null);
    }

    private void noteHeld() {
        if (!wasHeld && lease.isHeld()) {
            wasHeld = true;
            LOG.info("Broker {} holds its lease and is serving requests", config.brokerId());
        }
    }

    private void noteLapse() {
        if (wasHeld && !lease.isHeld()) {
            wasHeld = false;
            LOG.warn(
                    "The lease of broker {} expired because no heartbeat response arrived in time. Until a heartbeat succeeds, {}.",
                    config.brokerId(),
                    lease.isExtended()
                            ? "it serves only the partitions on its replicated or S3 WAL"
                            : "it acknowledges no writes unless its replicated or S3 WAL is known to have no fence");
        }
    }

    private void stopBeating() {
        Scheduler.Cancellable running;
        synchronized (this) {
            running = beating;
            beating = null;
        }
        if (running != null) {
            running.cancel();
        }
    }

    public synchronized boolean isClosed() {
        return isClosed;
    }

    /** Sends no more heartbeats; the lease ends now. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            lease.end();
        }
        stopBeating();
        lease.changed();
        FreshetException closed = new FreshetException(ErrorKind.UNAVAILABLE, "This broker is shutting down");
        unfenced.completeExceptionally(closed);
        sessionTimeoutMs.completeExceptionally(closed);
        relieved.complete(null);
    }
}
