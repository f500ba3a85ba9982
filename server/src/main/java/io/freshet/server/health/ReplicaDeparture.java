// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.WalPlacement;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.QuorumNode;
import io.freshet.server.lifecycle.ControlledShutdown;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.ReplicaMembers;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the replicated WALs no longer need the disk of a stopping node. Blocks; used by the thread that stops the server. */
public final class ReplicaDeparture {
    public static final String PHASE = "stopping: WALs move to other replicas";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDeparture.class);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final long STAGED_WAIT_NS = Duration.ofSeconds(2).toNanos();
    private static final long PROBE_PERIOD_NS = Duration.ofMillis(250).toNanos();

    private final ServerConfig config;
    private final QuorumNode node;
    private final LocalReplica replica;
    private final Replicas replicas;
    private final ReplicaProbe probe;
    private final Clock clock;

    public ReplicaDeparture(
            ServerConfig config, QuorumNode node, LocalReplica replica, Replicas replicas, NodeRuntime runtime) {
        this.config = config;
        this.node = node;
        this.replica = replica;
        this.replicas = replicas;
        this.probe = new ReplicaProbe(replicas, runtime.scheduler());
        this.clock = runtime.clock();
    }

    /** Uses at most half of the shutdown's timeout, and returns the time that it took. Never throws. */
    public Duration await(Duration shutdownTimeout) {
        if (shutdownTimeout.isZero() || FreshetVersion.of(node.image()) < FreshetVersion.BROKER_REPLICAS) {
            return Duration.ZERO;
        }
        replica.leave();
        if (!replica.wasUsed() && staged() == 0) {
            LOG.info("The WALs released the replica of this node, which none has used");
            return Duration.ZERO;
        }
        long beganNs = clock.nanoTime();
        Optional<String> obstacle;
        try {
            obstacle = awaitRelease(beganNs + shutdownTimeout.toNanos() / 2);
        } catch (FreshetException e) {
            obstacle = Optional.of(String.valueOf(e.getMessage()));
        }
        Duration used = Duration.ofNanos(clock.nanoTime() - beganNs);
        obstacle.ifPresentOrElse(
                why -> warn(config.replicaDirectory(), why),
                () -> LOG.info("The WALs released the replica of this node in {} ms", used.toMillis()));
        return used;
    }

    /** Called when the replica is closed, which also follows a failure or an incomplete start. */
    public static void warnIfSkipped(LocalReplica replica, Path directory) {
        if (!replica.isLeaving() && replica.wasUsed()) {
            warn(directory, "this node did not wait for the WALs to release it");
        }
    }

    private static void warn(Path directory, String why) {
        LOG.warn(
                "Shutting down although {} may still hold records that are not uploaded, because {}. Keep this disk, and restart the node with it",
                directory,
                why);
    }

    /** Returns why the disk is still needed. */
    private Optional<String> awaitRelease(long deadlineNs) {
        // This node's metadata may not show the latest admission yet.
        CompletableFuture<Void> caughtUp = node.controller().barrier();
        CompletableFuture<Boolean> othersStay = CompletableFuture.completedFuture(true);
        long probeAtNs = clock.nanoTime();
        while (true) {
            if (caughtUp.isCompletedExceptionally()) {
                caughtUp = node.controller().barrier();
            }
            boolean isCurrent = caughtUp.isDone() && !caughtUp.isCompletedExceptionally();
            List<Integer> owners =
                    ReplicaMembers.ownersUsing(config.nodeId(), node.manifests().wals());
            long nowNs = clock.nanoTime();
            if (owners.isEmpty() && isCurrent) {
                return awaitStaged(Math.min(deadlineNs - nowNs, STAGED_WAIT_NS) + nowNs);
            }
            if (!othersStay.getNow(true)) {
                replica.markIndispensable(); // otherwise, the handover could stage nothing
                return Optional.of("fewer than two other replicas are available");
            }
            Optional<String> obstacle = obstacle(owners, nowNs, deadlineNs);
            if (obstacle.isPresent()) {
                return obstacle;
            }
            if (othersStay.isDone() && nowNs - probeAtNs >= 0) {
                othersStay = othersStay();
                probeAtNs = nowNs + PROBE_PERIOD_NS;
            }
            Waiting.forAMoment(POLL, caughtUp.isDone() ? new CompletableFuture<>() : caughtUp);
        }
    }

    private long staged() {
        return ReplicaMembers.stagedOn(config.nodeId(), node.catalog());
    }

    /** Waits only briefly, because the backlog of an outage can take hours. */
    private Optional<String> awaitStaged(long deadlineNs) {
        while (staged() > 0) {
            if (clock.nanoTime() - deadlineNs >= 0) {
                return Optional.of("the object store has not received the objects in " + config.stagingDirectory());
            }
            Waiting.forAMoment(POLL, new CompletableFuture<>());
        }
        return Optional.empty();
    }

    private Optional<String> obstacle(List<Integer> owners, long nowNs, long deadlineNs) {
        if (node.contact(nowNs)
                .filter(contact -> nowNs - contact.atNs() < ControlledShutdown.ELECTION_GRACE.toNanos())
                .isEmpty()) {
            return Optional.of("the metadata quorum is unavailable");
        }
        if (nowNs - deadlineNs >= 0) {
            return Optional.of("the WALs of the brokers " + owners + " were not uploaded in time");
        }
        return replicas.nodes().writers().isEmpty()
                ? Optional.of("no broker is running to upload them")
                : Optional.empty();
    }

    /** A dedicated controller cannot connect to brokers, so it counts those that the metadata shows as running. */
    private CompletableFuture<Boolean> othersStay() {
        List<ReplicaNodes.Node> others = replicas.nodes().nodes().stream()
                .filter(other -> other.id() != config.nodeId() && other.role() != ReplicaNodes.Role.ABSENT)
                .toList();
        List<ReplicaNodes.Node> reachable = others.stream()
                .filter(other ->
                        config.quorum().isBroker() || node.voter(other.id()).isPresent())
                .toList();
        int needed = WalPlacement.EXPRESS_QUORUM - (others.size() - reachable.size());
        return needed <= 0 ? CompletableFuture.completedFuture(true) : probe.areStaying(needed, reachable);
    }
}
