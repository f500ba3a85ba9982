// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a broker that cannot reach the object store releases its partitions, and when it returns. The store is probed only after a
 * sign of trouble. The broker leaves when, for a whole timeout, it makes no progress, all of its probes fail, and each time another
 * broker's probe succeeds. It returns when its probes succeed, or it only shares an outage, for a whole timeout, so an intermittent connection does not move
 * partitions back and forth. State is guarded by this object's lock.
 */
public final class StoreIsolation implements AutoCloseable {
    private static final long MAX_PERIOD_MS = 1_000;

    private final Broker broker;
    private final Clock clock;
    private final long timeoutNs;
    private final Scheduler.Cancellable timer;

    private boolean isProbing;
    private boolean lastProbeFailed;
    private boolean hasLeft;
    private boolean isClosed;

    /** Since when every round has supported the next step, to leave or to return. */
    private OptionalLong sinceNs = OptionalLong.empty();

    /** What the broker's own requests showed since they were last checked. */
    public enum Traffic {
        IDLE,
        PROGRESSING,
        FAILING
    }

    /** No method blocks, and no future fails. */
    public interface Broker {
        Traffic traffic();

        /** Whether there are other brokers, and they could read everything that this one has acknowledged. */
        boolean canFailOver();

        CompletableFuture<Boolean> reachesStore();

        CompletableFuture<Boolean> anotherReachesStore();

        /** Whether the broker could serve without the object store, and no other broker reaches it either. */
        CompletableFuture<Boolean> sharesOutage();

        void leave();

        void rejoin();
    }

    public StoreIsolation(Broker broker, long timeoutMs, Clock clock, Scheduler scheduler) {
        this.broker = broker;
        this.clock = clock;
        this.timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.timer = scheduler.scheduleRepeatedly(Math.max(100, Math.min(MAX_PERIOD_MS, timeoutMs / 4)), this::check);
    }

    public synchronized boolean hasLeft() {
        return hasLeft;
    }

    private synchronized void check() {
        if (isClosed || isProbing) {
            return;
        }
        if (!hasLeft && !isInTrouble()) {
            lastProbeFailed = false;
            sinceNs = OptionalLong.empty();
            return;
        }
        isProbing = true;
        broker.reachesStore().thenAccept(this::probed);
    }

    private boolean isInTrouble() {
        Traffic traffic = broker.traffic();
        return (traffic == Traffic.FAILING || (traffic == Traffic.IDLE && lastProbeFailed)) && broker.canFailOver();
    }

    private synchronized void probed(boolean isReached) {
        lastProbeFailed = !isReached;
        if (isReached) {
            endRound(hasLeft);
        } else if (hasLeft) {
            broker.sharesOutage().thenAccept(this::endRound);
        } else {
            broker.anotherReachesStore().thenAccept(this::endRound);
        }
    }

    private synchronized void endRound(boolean supportsStep) {
        isProbing = false;
        long nowNs = clock.nanoTime();
        if (isClosed || !supportsStep) {
            sinceNs = OptionalLong.empty();
        } else if (sinceNs.isEmpty()) {
            sinceNs = OptionalLong.of(nowNs);
        } else if (nowNs - sinceNs.getAsLong() >= timeoutNs) {
            sinceNs = OptionalLong.empty();
            if (hasLeft) {
                close();
                broker.rejoin();
            } else {
                hasLeft = true;
                broker.leave();
            }
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        timer.cancel();
    }
}
