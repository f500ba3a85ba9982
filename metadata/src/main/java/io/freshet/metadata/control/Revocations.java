// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.ListenerProbe;
import io.freshet.metadata.ListenerProbe.Result;
import io.micrometer.core.instrument.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Revokes the session of a broker whose process is gone: the connection that carried its heartbeats was closed, and a listener that this
 * controller has reached under the same registration refuses connections. The evidence can be wrong, so safety never depends on it.
 * An active controller sends its heartbeats to no other node, so for its broker the election of a successor replaces the closed
 * connection. Metadata thread.
 */
final class Revocations {
    private static final Logger LOG = LoggerFactory.getLogger(Revocations.class);

    /** The listener of a dying process can outlive its connections for a moment. One probe is made per tick. */
    private static final int PROBES_PER_DISCONNECT = 5;

    private static final long FIRST_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_RETRY_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long DISTRUST_MINUTES = 10;

    private final CommandQueue queue;
    private final BrokerSessions sessions;
    private final Clock clock;
    private final Function<BrokerRegistration, ListenerProbe> probes;
    private final boolean blockWalsFailOver;
    private final Counter revoked;
    private final Map<Integer, Watch> watches = new HashMap<>();

    /** Until when a broker is exempt after a false alarm. It outlasts the registration. */
    private final Map<Integer, Long> distrustedUntilNs = new HashMap<>();

    /** The broker of the last controller that this node followed. */
    private @Nullable Watch predecessor;

    Revocations(
            CommandQueue queue,
            BrokerSessions sessions,
            Clock clock,
            Function<BrokerRegistration, ListenerProbe> probes,
            boolean blockWalsFailOver,
            Counter revoked) {
        this.queue = queue;
        this.sessions = sessions;
        this.clock = clock;
        this.probes = probes;
        this.blockWalsFailOver = blockWalsFailOver;
        this.revoked = revoked;
    }

    /** What this controller knows about one registration. */
    private static final class Watch {
        private final int brokerId;
        private final long brokerEpoch;
        private final ListenerProbe probe;
        private boolean isReached;
        private long reachAtNs;
        private long retryNs = FIRST_RETRY_NS;
        private boolean isProbing;

        /** Above 0 from a disconnect until the next heartbeat. */
        private int probesLeft;

        private boolean isRevoking;

        Watch(BrokerRegistration broker, ListenerProbe probe, long nowNs) {
            this.brokerId = broker.id();
            this.brokerEpoch = broker.epoch();
            this.probe = probe;
            this.reachAtNs = nowNs;
        }
    }

    void onLeaderChange() {
        watches.clear();
        Watch watch = predecessor;
        if (watch != null && queue.isLeading()) {
            predecessor = null;
            watches.put(watch.brokerId, watch);
            onDisconnect(watch.brokerId, watch.brokerEpoch);
        }
    }

    /** A tick on a follower. It reaches the listener of the active controller's broker, in case it succeeds that controller. */
    void follow(BrokerRegistration leader) {
        if (!leader.fenced() && leader.id() != queue.nodeId()) {
            Watch watch = watchOf(leader, predecessor);
            predecessor = watch;
            reach(watch);
        }
    }

    /** A heartbeat renewed the broker's session. A broker that is starting has no listener to rely on. */
    void onHeartbeat(BrokerRegistration broker) {
        if (broker.fenced() || broker.id() == queue.nodeId()) {
            watches.remove(broker.id());
            return;
        }
        Watch watch = watchOf(broker, watches.get(broker.id()));
        watches.put(broker.id(), watch);
        watch.probesLeft = 0;
        reach(watch);
    }

    private Watch watchOf(BrokerRegistration broker, @Nullable Watch known) {
        return known != null && known.brokerId == broker.id() && known.brokerEpoch == broker.epoch()
                ? known
                : new Watch(broker, probes.apply(broker), clock.nanoTime());
    }

    private void reach(Watch watch) {
        if (!watch.isReached && clock.nanoTime() - watch.reachAtNs >= 0) {
            probe(watch);
        }
    }

    /** A connection that carried heartbeats of the registration was closed. */
    void onDisconnect(int brokerId, long brokerEpoch) {
        Watch watch = watches.get(brokerId);
        if (watch != null && watch.brokerEpoch == brokerEpoch && watch.isReached && !isDistrusted(brokerId)) {
            watch.probesLeft = PROBES_PER_DISCONNECT;
            probe(watch);
        }
    }

    /** The session has expired, and there is nothing left to watch. */
    void onExpired(int brokerId) {
        watches.remove(brokerId);
    }

    /** A heartbeat arrived for a revoked session. */
    void onFalseAlarm(int brokerId) {
        if (!isDistrusted(brokerId)) {
            distrustedUntilNs.put(brokerId, clock.nanoTime() + TimeUnit.MINUTES.toNanos(DISTRUST_MINUTES));
            LOG.warn(
                    "Broker {} is running although its listener refused a connection from this controller; check proxies and"
                            + " firewalls between them. Its sessions are not revoked for the next {} minutes",
                    brokerId,
                    DISTRUST_MINUTES);
        }
    }

    private boolean isDistrusted(int brokerId) {
        distrustedUntilNs.values().removeIf(untilNs -> clock.nanoTime() - untilNs >= 0);
        return distrustedUntilNs.containsKey(brokerId);
    }

    void tick() {
        for (Watch watch : List.copyOf(watches.values())) {
            if (watch.probesLeft > 0) {
                probe(watch);
            }
        }
    }

    private void probe(Watch watch) {
        if (watch.isProbing || watch.isRevoking) {
            return;
        }
        watch.isProbing = true;
        watch.probe
                .connect()
                .thenAcceptAsync(
                        result -> {
                            watch.isProbing = false;
                            if (watch.equals(predecessor) || watch.equals(watches.get(watch.brokerId))) {
                                onResult(watch, result);
                            }
                        },
                        queue.metadataThread());
    }

    private void onResult(Watch watch, Result result) {
        if (!watch.isReached) {
            watch.isReached = result == Result.ACCEPTED;
            watch.reachAtNs = clock.nanoTime() + watch.retryNs;
            watch.retryNs = Math.min(MAX_RETRY_NS, 2 * watch.retryNs);
            LOG.debug("Probed the listener of broker {}: {}", watch.brokerId, result);
        } else if (watch.probesLeft > 0) {
            watch.probesLeft--;
            if (result == Result.REFUSED) {
                revoke(watch);
            }
        }
    }

    private void revoke(Watch watch) {
        watch.probesLeft = 0;
        watch.isRevoking = true;
        sessions.suspendDuring(
                        watch.brokerId,
                        () -> queue.submit(now ->
                                MemberCommands.revoke(now, watch.brokerId, watch.brokerEpoch, blockWalsFailOver)))
                .whenComplete((isRevoked, error) -> {
                    watch.isRevoking = false;
                    if (error == null && isRevoked) {
                        revoked.increment();
                        LOG.warn(
                                "Fencing broker {}, epoch {}: its connection was closed and its listener refuses"
                                        + " connections, so its session is revoked",
                                watch.brokerId,
                                watch.brokerEpoch);
                    }
                });
    }
}
