// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.metadata.BrokerRegistration;

/**
 * The time of each broker's last heartbeat, on this controller's monotonic clock; none of it is in the log. A new controller cannot know when
 * brokers last contacted the previous one. It counts all sessions from its own last contact with a leader, which outlasts the leases that
 * this leader granted ({@link LeadershipProof}). Time in which this process did not run counts against no broker.
 *
 * <p>Thread-safe. The lock is held only for updates in memory, so a heartbeat never waits for the metadata thread.
 */
final class BrokerSessions {
    /** The minimum share of a session that each broker has after an election. */
    private static final int TURN_DIVISOR = 4;

    /** After this many sessions without a leader, all get a full session: brokers that kept serving may need a while to reconnect. */
    private static final int OUTAGE_SESSIONS = 2;

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(ControllerMaintenance.TICK_MS);

    /** Ticks may be late by this share of the time without being a sign of overload. */
    private static final int USUAL_DELAY_DIVISOR = 20;

    /** Further delays are a sign of overload when they add up to this share of a session. */
    private static final int OVERLOAD_DELAY_DIVISOR = 10;

    /** For how many sessions a late timer counts. It is sampled continuously, so lasting overload renews it, but a start does not. */
    private static final int LATE_TIMER_SESSIONS = 3;

    /** How long a late heartbeat counts as a sign of overload. */
    private static final long OVERLOAD_NS = TimeUnit.MINUTES.toNanos(1);

    /** A broker that has not applied a change after this time lags, for example because its disk is slow. */
    private static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final long sessionNs;
    private final Map<Integer, Session> sessions = new HashMap<>();

    /** The number of commands in progress that may end a broker's session, by broker ID. */
    private final Map<Integer, Integer> suspensions = new HashMap<>();

    private boolean isLeading;
    private OptionalLong ledUntilNs = OptionalLong.empty();
    private long tickedAtNs;
    private long excessDelayNs;
    private long overloadedUntilNs;

    BrokerSessions(Clock clock, long sessionTimeoutMs) {
        this.clock = clock;
        this.sessionNs = TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs);
        this.tickedAtNs = clock.nanoTime();
        this.overloadedUntilNs = tickedAtNs - sessionNs; // an election backdates the sessions
    }

    private static final class Session {
        private final long brokerEpoch;
        private long lastContactNs;
        private long overloadedUntilNs;
        private boolean hasHeartbeat;
        private boolean isExpired;
        private long awaitedOffset = -1;
        private long awaitedSinceNs;
        private boolean isLagging;

        Session(long brokerEpoch, long lastContactNs) {
            this.brokerEpoch = brokerEpoch;
            this.lastContactNs = lastContactNs;
            this.overloadedUntilNs = lastContactNs;
        }
    }

    /**
     * This controller was elected, and starts all sessions again.
     *
     * @param present the brokers that registered with earlier controllers
     * @param leaderContactNs when this node last heard another leader; if it never did and never led, all sessions begin now
     */
    synchronized void begin(Collection<BrokerRegistration> present, OptionalLong leaderContactNs) {
        end();
        tick();
        isLeading = true;
        long nowNs = clock.nanoTime();
        long turnNs = sessionNs / TURN_DIVISOR;
        long leaderlessNs = nowNs - later(leaderContactNs, ledUntilNs).orElse(nowNs);
        long silentNs = leaderlessNs > OUTAGE_SESSIONS * sessionNs ? 0 : Math.min(leaderlessNs, sessionNs - turnNs);
        present.forEach(broker -> sessions.put(broker.id(), new Session(broker.epoch(), nowNs - silentNs)));
    }

    private static OptionalLong later(OptionalLong one, OptionalLong other) {
        boolean isOther = one.isEmpty() || (other.isPresent() && other.getAsLong() - one.getAsLong() > 0);
        return isOther ? other : one;
    }

    /** This node is not the active controller. */
    synchronized void end() {
        if (isLeading) {
            ledUntilNs = OptionalLong.of(clock.nanoTime());
        }
        isLeading = false;
        sessions.clear();
    }

    /** Call this at least every {@link ControllerMaintenance#TICK_MS}, on followers too. A late call means that this process did not run. */
    synchronized void tick() {
        long nowNs = clock.nanoTime();
        long elapsedNs = nowNs - tickedAtNs;
        long delayNs = Math.max(0, elapsedNs - TICK_NS);
        tickedAtNs = nowNs;
        for (Session session : sessions.values()) {
            session.lastContactNs += Math.min(delayNs, nowNs - session.lastContactNs);
        }
        excessDelayNs = Math.max(0, excessDelayNs + delayNs - elapsedNs / USUAL_DELAY_DIVISOR);
        if (excessDelayNs > sessionNs / OVERLOAD_DELAY_DIVISOR) {
            excessDelayNs = 0;
            overloadedUntilNs = nowNs + LATE_TIMER_SESSIONS * sessionNs;
        }
    }

    /**
     * Records a heartbeat. Returns false if the session has expired.
     *
     * @throws FreshetException UNAVAILABLE if no lease may be granted now
     */
    synchronized boolean renew(int brokerId, long brokerEpoch) {
        if (!isLeading) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "This node is not the active controller; retry");
        }
        Session session = session(brokerId, brokerEpoch);
        if (session.isExpired) {
            return false;
        }
        long nowNs = clock.nanoTime();
        if (session.hasHeartbeat && nowNs - session.lastContactNs > sessionNs / 2) {
            session.overloadedUntilNs = nowNs + OVERLOAD_NS;
        }
        session.hasHeartbeat = true;
        session.lastContactNs = nowNs;
        if (suspensions.containsKey(brokerId)) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The session of broker " + brokerId + " may have ended; retry");
        }
        return true;
    }

    /** Compares the offset in a broker's heartbeat with the controller's offset at an earlier one. */
    synchronized void noteProgress(int brokerId, long brokerEpoch, long brokerOffset, long ownOffset) {
        Session session = session(brokerId, brokerEpoch);
        long nowNs = clock.nanoTime();
        boolean isOverdue = nowNs - session.awaitedSinceNs >= MAX_LAG_NS;
        if (brokerOffset < session.awaitedOffset) {
            session.isLagging |= isOverdue;
            return;
        }
        session.isLagging &= isOverdue && brokerOffset < ownOffset;
        session.awaitedOffset = ownOffset;
        session.awaitedSinceNs = nowNs;
    }

    /** The brokers that would learn late of a partition that fails over to them. */
    synchronized Set<Integer> lagging() {
        return sessions.keySet().stream()
                .filter(id -> Objects.requireNonNull(sessions.get(id)).isLagging)
                .collect(Collectors.toSet());
    }

    /**
     * Grants the broker no lease until {@code command} completes. Other nodes can apply the end of a session before this one
     * does, and the takeover of an express WAL relies on no lease beginning after its commit.
     */
    <T> CompletableFuture<T> suspendDuring(int brokerId, Supplier<CompletableFuture<T>> command) {
        addSuspensions(brokerId, 1);
        return command.get().whenComplete((result, error) -> addSuspensions(brokerId, -1));
    }

    private synchronized void addSuspensions(int brokerId, int count) {
        suspensions.merge(brokerId, count, (before, added) -> before + added == 0 ? null : before + added);
    }

    /** The time since the last heartbeat of this registration. */
    synchronized long silentNs(int brokerId, long brokerEpoch) {
        long lastContactNs = session(brokerId, brokerEpoch).lastContactNs;
        return clock.nanoTime() - lastContactNs;
    }

    /** Whether this process or a heartbeat of this registration was late, shortly before its last heartbeat or since then. */
    synchronized boolean isOverloaded(int brokerId, long brokerEpoch) {
        Session session = session(brokerId, brokerEpoch);
        return session.lastContactNs - overloadedUntilNs < 0 || session.lastContactNs - session.overloadedUntilNs < 0;
    }

    /** Ends the session permanently if it has been silent for longer than {@code limitNs}. Returns whether it has expired. */
    synchronized boolean expire(int brokerId, long brokerEpoch, long limitNs) {
        Session session = session(brokerId, brokerEpoch);
        // Measured up to the last tick, because this process may not have run since then.
        session.isExpired |= tickedAtNs - session.lastContactNs > limitNs;
        return session.isExpired;
    }

    /** A new registration's session begins now. That of a replaced registration is not kept. */
    private Session session(int brokerId, long brokerEpoch) {
        Session known = sessions.get(brokerId);
        if (known != null && known.brokerEpoch == brokerEpoch) {
            return known;
        }
        Session session = new Session(brokerEpoch, clock.nanoTime());
        if (known == null || known.brokerEpoch < brokerEpoch) {
            sessions.put(brokerId, session);
        }
        return session;
    }
}
