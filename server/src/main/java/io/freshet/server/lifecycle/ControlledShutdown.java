// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.membership.Lease;
import io.freshet.broker.membership.Membership;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.MetadataNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker's way out of a cluster that goes on without it. Blocks; used by the thread that stops the server. */
public final class ControlledShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);
    private static final Duration LOOK = Duration.ofMillis(50);
    private static final long SLOW_HANDOVER_MS = 5_000;
    private static final String REPLICATED_ADVICE =
            "The other brokers take them over after it has stopped, if the metadata quorum and the replicas of its WAL are available. Do not stop other nodes meanwhile";
    private static final String ADVICE =
            "A handover needs the metadata quorum, and can need the object store. If one of them is down, the partitions can be offline until it returns. Run bin/freshet status before you stop another broker";

    /** A lease expires during a controller election, which a node drain causes together with this shutdown. */
    public static final Duration ELECTION_GRACE = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final MetadataNode metadata;
    private final Membership membership;
    private final Clock clock;
    private final Scheduler scheduler;

    public ControlledShutdown(ServerConfig config, MetadataNode metadata, Membership membership, NodeRuntime runtime) {
        this.config = config;
        this.metadata = metadata;
        this.membership = membership;
        this.clock = runtime.clock();
        this.scheduler = runtime.scheduler();
    }

    public static Duration timeout(ServerConfig config) {
        return Duration.ofMillis(config.kafka().getLong(FreshetKeys.CONTROLLED_SHUTDOWN_TIMEOUT_MS));
    }

    /** Waits until others lead all that this broker led, or need not do so. Returns false if the handover failed; never throws. */
    public boolean await(Duration timeout) {
        if (timeout(config).isZero() || isAlone() || membership.isClosed()) {
            return true;
        }
        long beganNs = clock.nanoTime();
        Scheduler.Cancellable warning = scheduler.schedule(
                SLOW_HANDOVER_MS, () -> LOG.warn("This broker has not handed over its partitions yet. {}", advice()));
        try {
            awaitHandover(timeout, membership.leave(), membership.lease(), clock);
            if (membership.isClosed()) {
                return false;
            }
            LOG.info(
                    "Handed over all partitions of this broker in {} ms",
                    TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - beganNs));
            return true;
        } catch (FreshetException e) {
            LOG.warn("Shutting down although this broker still leads partitions: {}. {}", e.getMessage(), advice());
            return false;
        } finally {
            warning.cancel();
        }
    }

    private String advice() {
        boolean isReplicated = metadata.manifests().wals(config.nodeId()).stream()
                .anyMatch(wal -> wal.placement().isReplicated() && !wal.isSealed());
        return isReplicated ? REPLICATED_ADVICE : ADVICE;
    }

    private boolean isAlone() {
        return metadata.image().cluster().brokers().values().stream()
                .noneMatch(
                        broker -> broker.id() != config.nodeId() && !broker.fenced() && !broker.inControlledShutdown());
    }

    static void awaitHandover(Duration timeout, CompletableFuture<Void> handover, Lease lease, Clock clock) {
        await(
                "the handover of this broker's partitions",
                timeout,
                handover,
                () -> lease.isExpiredFor(ELECTION_GRACE),
                clock);
    }

    /** As {@link Waiting#on}, but fails as soon as this broker has lost contact with the cluster. */
    static <T> T await(
            String what, Duration timeout, CompletableFuture<T> future, BooleanSupplier isCutOff, Clock clock) {
        long beganNs = clock.nanoTime();
        while (!future.isDone()) {
            if (clock.nanoTime() - beganNs >= timeout.toNanos()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        what + " timed out after " + timeout.toSeconds()
                                + " s; check the log for an unreachable object store or an overloaded machine");
            }
            if (isCutOff.getAsBoolean()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        what + " was abandoned because the cluster is not responding to this broker");
            }
            Waiting.forAMoment(LOOK, future);
        }
        return Waiting.on(what, timeout, future);
    }
}
