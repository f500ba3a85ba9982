// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.ListenerProbe;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState;
import io.micrometer.core.instrument.Counter;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The automatic tasks of the active controller: it handles heartbeats, fences brokers whose sessions have ended, reassigns their partitions
 * once their WALs are sealed, and records which partitions leaving brokers must hand over. Every action is an ordinary command. Confined to
 * the metadata thread unless a method documents otherwise.
 */
public final class ControllerMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerMaintenance.class);

    /** How often {@link #tickTimers} and {@link #tick} should be called. */
    public static final long TICK_MS = 100;

    /**
     * Share of a session for which this node prolongs leases after something that it appended was committed. A lease lasts 5/6 of a session
     * ({@code Membership}), so a controller that is cut off has given none that lasts longer than 14/15 of one from when its successor last
     * heard a leader: the successor has what was committed in its log, and had it from a leader after it was appended. What is left is for
     * clocks that drift.
     */
    private static final int PROVEN_FOR_DIVISOR = 10;

    private final CommandQueue queue;
    private final Clock clock;
    private final BrokerSessions sessions;
    private final AbsentBrokers absent;
    private final ReplicaLists replicaLists;

    private final long sessionTimeoutMs;

    private final long provenForNs;

    /** Brokers whose end of session is being written down. */
    private final Set<Integer> ending = new HashSet<>();

    private boolean isLeading;
    private boolean isPlanning;

    private @Nullable Stamp planned;

    /** Null if sessions only expire. */
    private @Nullable Revocations revocations;

    /** Null if listeners are not probed. */
    private @Nullable SessionGrace grace;

    ControllerMaintenance(CommandQueue queue, CommandInputs inputs, long sessionTimeoutMs, IntPredicate isVoter) {
        this.queue = queue;
        this.clock = inputs.clock();
        this.replicaLists = new ReplicaLists(queue);
        this.absent = new AbsentBrokers(queue, inputs, isVoter);
        this.sessions = new BrokerSessions(clock, sessionTimeoutMs);
        this.provenForNs = TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs) / PROVEN_FOR_DIVISOR;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    /** From now on, the sessions of brokers whose processes are gone are revoked, and counted in {@code revoked}. Those of starved brokers last longer. */
    public void revokeSessions(
            Function<BrokerRegistration, ListenerProbe> probes, boolean blockWalsFailOver, Counter revoked) {
        revocations = new Revocations(queue, sessions, clock, probes, blockWalsFailOver, revoked);
        grace = new SessionGrace(sessions, sessionTimeoutMs, probes);
    }

    /** A connection that carried heartbeats of this registration was closed. */
    public void onDisconnect(int brokerId, long brokerEpoch) {
        withRevocations(present -> present.onDisconnect(brokerId, brokerEpoch));
    }

    private void withRevocations(Consumer<Revocations> action) {
        if (revocations != null) {
            action.accept(revocations);
        }
    }

    /** What the plans depend on; equal stamps, equal plans. */
    private record Stamp(ClusterImage cluster, TopicsImage topics, ConfigurationsImage configs, long membersVersion) {
        static Stamp of(ClusterState state) {
            MetadataImage image = state.image();
            return new Stamp(image.cluster(), image.topics(), image.configs(), state.membersVersion());
        }

        @SuppressWarnings("ReferenceEquality") // images are replaced when they change; comparing them is dear
        boolean isSame(@Nullable Stamp other) {
            return other != null
                    && cluster == other.cluster
                    && topics == other.topics
                    && configs == other.configs
                    && membersVersion == other.membersVersion;
        }
    }

    /**
     * This node leads now, or does not, or in another epoch.
     *
     * @param state as of the end of what other leaders wrote
     * @param leaderContactNs when this node last heard another node that led, on the monotonic clock; empty if it did not since it was started
     */
    public void onLeaderChange(ClusterState state, OptionalLong leaderContactNs) {
        isLeading = queue.isLeading();
        isPlanning = false;
        planned = null;
        if (isLeading) {
            sessions.begin(state.image().cluster().brokers().values(), leaderContactNs);
        } else {
            sessions.end();
        }
        ending.clear();
        absent.onLeaderChange();
        withRevocations(Revocations::onLeaderChange);
    }

    /** The part of a tick that must not wait for the metadata thread. From any thread. */
    public void tickTimers() {
        sessions.tick();
        queue.advanceProof();
    }

    /** Looks at everything; a few times a second. */
    public void tick(ClusterState state) {
        if (isLeading && isCluster(state)) {
            endSessions(state);
            withRevocations(Revocations::tick);
            absent.tick(state);
            replicaLists.tick(state);
            onApplied(state);
        } else if (revocations != null && mayProbe(state)) {
            BrokerRegistration leader =
                    state.image().cluster().broker(queue.leaderId().orElse(-1));
            if (leader != null) {
                revocations.follow(leader);
            }
        }
    }

    /** Below this level, sessions and moves cannot be recorded. There is then only one broker, so no failover is possible. */
    static boolean isCluster(ClusterState state) {
        return FreshetVersion.of(state.image()) >= FreshetVersion.CLUSTER;
    }

    private void endSessions(ClusterState state) {
        for (BrokerRegistration broker : state.image().cluster().brokers().values()) {
            int id = broker.id();
            if (!isLapsed(state, id) && sessions.expire(id, broker.epoch(), limitNs(state, broker)) && ending.add(id)) {
                if (isRevoked(state, id)) {
                    LOG.info("The revoked session of broker {}, epoch {}, has expired", id, broker.epoch());
                } else if (broker.inControlledShutdown()) {
                    LOG.info("The session of broker {}, epoch {}, has expired after its shutdown", id, broker.epoch());
                } else {
                    LOG.warn(
                            "Fencing broker {}, epoch {}: no heartbeat received for {} ms",
                            id,
                            broker.epoch(),
                            TimeUnit.NANOSECONDS.toMillis(sessions.silentNs(id, broker.epoch())));
                }
                withRevocations(present -> present.onExpired(id));
                sessions.suspendDuring(id, () -> queue.submit(now -> MemberCommands.lapse(now, id, broker.epoch())))
                        .whenComplete((done, error) -> ending.remove(id));
            }
        }
    }

    private long limitNs(ClusterState state, BrokerRegistration broker) {
        return grace != null && mayProbe(state) && !isRevoked(state, broker.id())
                ? grace.limitNs(broker)
                : TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs);
    }

    private static boolean mayProbe(ClusterState state) {
        return FreshetVersion.of(state.image()) >= FreshetVersion.REVOCATION;
    }

    private static boolean isLapsed(ClusterState state, int brokerId) {
        return state.manifests().member(brokerId).map(MemberState::isLapsed).orElse(false);
    }

    private static boolean isRevoked(ClusterState state, int brokerId) {
        return state.manifests().member(brokerId).map(MemberState::isRevoked).orElse(false);
    }

    /** The state has changed, perhaps: whatever can be planned on it now is. */
    public void onApplied(ClusterState state) {
        if (!isLeading || isPlanning || !isCluster(state)) {
            return;
        }
        Stamp present = Stamp.of(state);
        if (present.isSame(planned)) {
            return;
        }
        planned = present;
        isPlanning = true;
        queue.submit(now -> Decision.of(FailoverPlanner.of(now).plan(sessions.lagging()), true));
        queue.submit(now -> Decision.of(ReassignmentPlanner.of(now).plan(), true))
                .whenComplete((done, error) -> {
                    isPlanning = false;
                    if (error != null) {
                        planned = null;
                    }
                });
    }

    /** Runs a command that may replace the broker's registration. From any thread. */
    <T> CompletableFuture<T> registering(int brokerId, Command<T> command) {
        return sessions.suspendDuring(brokerId, () -> queue.submit(command));
    }

    /** Runs on the calling thread. Only a heartbeat that changes the registration waits for the metadata thread. */
    CompletableFuture<HeartbeatResponse> heartbeat(BrokerHeartbeat heartbeat) {
        try {
            ClusterState state = queue.leadingState();
            BrokerRegistration known = state.image().cluster().broker(heartbeat.brokerId());
            // The broker may have registered with a successor of this node. A rejection would end its process.
            return known == null || known.epoch() < heartbeat.brokerEpoch()
                    ? proven(clock.nanoTime()).thenCompose(proven -> onHeartbeat(state, heartbeat))
                    : onHeartbeat(state, heartbeat);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<HeartbeatResponse> onHeartbeat(ClusterState state, BrokerHeartbeat heartbeat) {
        long lastContactNs = clock.nanoTime();
        if (wasUnregistered(state, heartbeat)) {
            return CompletableFuture.completedFuture(over());
        }
        BrokerRegistration known = MemberCommands.require(state.image(), heartbeat);
        if (isLapsed(state, known.id())) {
            return CompletableFuture.completedFuture(over());
        }
        if (isRevoked(state, known.id())) {
            withRevocationsLater(present -> present.onFalseAlarm(known.id()));
            return CompletableFuture.completedFuture(over());
        }
        if (!sessions.renew(known.id(), known.epoch())) {
            return proven(lastContactNs).thenApply(proven -> over());
        }
        sessions.noteProgress(known.id(), known.epoch(), heartbeat.appliedOffset(), state.appliedOffset());
        if (mayProbe(state)) {
            withRevocationsLater(present -> present.onHeartbeat(known));
        }
        CompletableFuture<Void> proven = MemberCommands.isChange(known, heartbeat)
                ? queue.submit(now -> MemberCommands.follow(now, heartbeat)).thenCompose(done -> proven(lastContactNs))
                : proven(lastContactNs);
        return proven.thenApply(done -> response(state, heartbeat));
    }

    /** The session expired before that, and no other process has taken the ID since, so the broker may register again. */
    private static boolean wasUnregistered(ClusterState state, BrokerHeartbeat heartbeat) {
        return state.image().cluster().broker(heartbeat.brokerId()) == null
                && state.manifests()
                        .member(heartbeat.brokerId())
                        .filter(member -> member.brokerEpoch() == heartbeat.brokerEpoch())
                        .isPresent();
    }

    private void withRevocationsLater(Consumer<Revocations> action) {
        queue.query(state -> {
            withRevocations(action);
            return CompletableFuture.completedFuture(true);
        });
    }

    /** A node that has lost leadership must not extend or end a session. */
    private CompletableFuture<Void> proven(long lastContactNs) {
        return queue.provenSince(lastContactNs - provenForNs);
    }

    private HeartbeatResponse over() {
        return new HeartbeatResponse(true, false, true, sessionTimeoutMs);
    }

    /** Reads the state again, because the metadata thread may have ended the session before it was renewed. */
    private HeartbeatResponse response(ClusterState state, BrokerHeartbeat heartbeat) {
        MetadataImage image = state.image();
        BrokerRegistration known = MemberCommands.require(image, heartbeat);
        boolean mayShutDown = heartbeat.wantsShutdown()
                && known.inControlledShutdown()
                && (!FailedStarts.leadsAnything(image, known.id()) || isAlone(state, known.id()));
        boolean isOver = isLapsed(state, known.id()) || isRevoked(state, known.id());
        return new HeartbeatResponse(known.fenced(), mayShutDown, isOver, sessionTimeoutMs);
    }

    /** Whether no other broker can take over this broker's partitions. */
    private static boolean isAlone(ClusterState state, int brokerId) {
        MetadataImage image = state.image();
        return image.cluster().brokers().values().stream()
                .filter(broker -> broker.id() != brokerId && !broker.fenced() && !broker.inControlledShutdown())
                .allMatch(broker -> BrokerEligibility.isDrained(
                        image, state.manifests().member(broker.id()).orElse(null), broker.id()));
    }
}
