// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.QuorumNode;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.server.health.ReplicaDeparture;
import io.freshet.server.health.ReplicaMeters;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.QuorumStamps;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.ReplicaDirectory;
import io.freshet.wal.replica.ReplicaStamper;
import io.freshet.wal.replica.ReplicaTrimmer;
import io.micrometer.core.instrument.Gauge;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;

/** The WAL replica of a node. It serves any broker that asks, whatever this node's own WAL settings are. */
record ReplicaWiring(LocalReplica replica, ExecutorService thread) {
    private static final long MAX_QUEUED_BYTES = 64L << 20;

    /**
     * The replicas of nodes that are rejoining inside this process. With a new incarnation, an expired session would count as a second
     * failure, and could block the takeover of a lost machine.
     */
    private static final Map<Path, ReplicaWiring> RETAINED = new ConcurrentHashMap<>();

    /** @param rejoins whether the node is being closed in order to rejoin */
    static LocalReplica start(
            ServerConfig config, NodeRuntime runtime, QuorumNode node, BooleanSupplier rejoins, OpenedParts opened) {
        Path directory = config.replicaDirectory();
        ReplicaWiring wiring = Objects.requireNonNullElseGet(RETAINED.remove(directory), () -> create(config, runtime));
        LocalReplica replica = wiring.replica;
        opened.add("WAL replica", () -> {
            if (rejoins.getAsBoolean()) {
                RETAINED.put(directory, wiring);
            } else {
                ReplicaDeparture.warnIfSkipped(replica, directory);
                replica.close();
                Threads.stop(wiring.thread, Duration.ofSeconds(5));
            }
        });
        replica.start();
        StagingWiring.serve(config, runtime, node, replica, opened);
        ReplicaTrimmer trimmer = new ReplicaTrimmer(
                replica,
                new ReplicaTrimmer.Quorum(id -> node.manifests().wals(id), node.controller()::barrier, node::mirrored));
        opened.add(
                "WAL replica trimmer",
                runtime.scheduler().scheduleRepeatedly(ReplicaTrimmer.PERIOD_MS, trimmer)::cancel);
        ReplicaStamper stamper = new ReplicaStamper(replica, new QuorumStamps(node), runtime.clock());
        opened.add(
                "WAL replica stamper",
                runtime.scheduler().scheduleRepeatedly(ReplicaStamper.PERIOD_MS, stamper)::cancel);
        Gauge.builder("freshet.wal.replica.disk.bytes", replica, LocalReplica::diskBytes)
                .register(runtime.meters());
        ReplicaMeters.register(replica.load(), runtime.meters());
        return replica;
    }

    private static ReplicaWiring create(ServerConfig config, NodeRuntime runtime) {
        ExecutorService thread = Threads.pool("freshet-wal-replica", 1, 1);
        return new ReplicaWiring(
                new LocalReplica(new LocalReplica.Parts(
                        new ReplicaDirectory(config.replicaDirectory()),
                        config.kafka().rack().orElse(""),
                        WalWiring.untilStopped(thread, Runnable::run),
                        runtime.clock(),
                        runtime.randomness(),
                        Math.min(MAX_QUEUED_BYTES, KafkaServerConfig.Limits.directMemoryBytes() / 8),
                        LocalReplica.FILE_BYTES)),
                thread);
    }
}
