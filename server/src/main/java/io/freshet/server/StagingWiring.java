// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.QuorumNode;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.health.StagingHealth;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.QuorumStaging;
import io.freshet.storage.UploadTarget;
import io.freshet.storage.staging.BacklogUpload;
import io.freshet.storage.staging.CopyWatch;
import io.freshet.storage.staging.StagingParts;
import io.freshet.storage.staging.StagingStore;
import io.freshet.storage.staging.StagingUploads;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.LocalStaging;
import io.freshet.wal.replica.ReplicaDirectory;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.replica.StagingHistory;
import io.micrometer.core.instrument.Gauge;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.utils.Utils;

/** Staged objects. Every broker reads and uploads them, and those on the replicated WAL also write them. */
record StagingWiring(StagingStore store, UploadTarget target) {
    private static final int MAX_QUEUED_REQUESTS = 256;
    private static final long DELETION_PERIOD_MS = 1_000;
    /** The reserve is a tenth of the disk within these limits. It is for the WALs, which fill up next, and for the metadata. */
    private static final long MIN_RESERVE_BYTES = 1L << 30;

    private static final long MAX_RESERVE_BYTES = 16L << 30;

    static StagingWiring open(
            ServerConfig config,
            NodeRuntime runtime,
            QuorumNode node,
            ObjectStore bucket,
            Replicas replicas,
            OpenedParts opened) {
        ExecutorService thread = Threads.pool("freshet-staging", 1, MAX_QUEUED_REQUESTS);
        opened.add("staging thread", () -> Threads.stop(thread, Duration.ofSeconds(5)));
        StagingParts parts = new StagingParts(
                config.nodeId(),
                bucket,
                new QuorumStaging(node),
                replicas,
                runtime.clock(),
                runtime.scheduler(),
                thread);
        BacklogUpload upload = opened.add("upload of staged objects", new BacklogUpload(parts));
        CopyWatch copies = opened.add("copies of staged objects", new CopyWatch(parts, upload));
        Gauge.builder("freshet.storage.staged.bytes", () -> copies.backlog().sizeBytes())
                .register(runtime.meters());
        Gauge.builder("freshet.storage.staged.time.left.seconds", () -> secondsLeft(copies.backlog()))
                .register(runtime.meters());
        runtime.health().addOfCluster(() -> StagingHealth.ofCluster(copies.backlog()));
        runtime.health().add(() -> StagingHealth.ofBroker(upload, copies.backlog()));
        return new StagingWiring(
                new StagingStore(parts),
                config.wal().isReplicated()
                        ? opened.add("staging of uploads", new StagingUploads(parts, upload))
                        : UploadTarget.of(bucket));
    }

    private static double secondsLeft(CopyWatch.Backlog backlog) {
        return backlog.leftMs().isPresent() ? (double) backlog.leftMs().getAsLong() / 1000 : Double.POSITIVE_INFINITY;
    }

    /** Lets a node hold the staged objects of any broker, beside its WAL replica. */
    static void serve(
            ServerConfig config, NodeRuntime runtime, QuorumNode node, LocalReplica replica, OpenedParts opened) {
        ExecutorService thread = Threads.pool("freshet-staging-disk", 1, MAX_QUEUED_REQUESTS);
        opened.add("staging disk thread", () -> Threads.stop(thread, Duration.ofSeconds(5)));
        Path directory = config.stagingDirectory();
        String directoryId = directoryId(config.metadataDirectory());
        LocalStaging disk = new LocalStaging(new LocalStaging.Parts(
                new ReplicaDirectory(directory),
                config.kafka().rack().orElse(""),
                () -> roomBytes(directory),
                replica::rejectsStaging,
                () -> new StagingHistory(
                        node.clusterId(), directoryId, node.image().offset()),
                thread));
        replica.attach(disk);
        runtime.health().add(() -> StagingHealth.ofDisk(disk.keptObjects(), directory));
        LocalStaging.Quorum quorum = QuorumStaging.forDisk(node);
        AtomicBoolean isRunning = new AtomicBoolean();
        Scheduler.Cancellable timer = runtime.scheduler().scheduleRepeatedly(DELETION_PERIOD_MS, () -> {
            if (disk.mayHoldObjects() && isRunning.compareAndSet(false, true)) {
                disk.deleteUnlisted(quorum).whenComplete((done, error) -> isRunning.set(false));
            }
        });
        opened.add("deletion of staged objects", timer::cancel);
    }

    private static String directoryId(Path metadata) {
        Path file = metadata.resolve("meta.properties");
        try {
            return Utils.loadProps(file.toString()).getProperty("directory.id", "");
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read " + file + " (" + e + "); check the disk", e);
        }
    }

    private static long roomBytes(Path directory) {
        File existing = directory.toAbsolutePath().toFile();
        while (!existing.exists() && existing.getParentFile() != null) {
            existing = existing.getParentFile();
        }
        return existing.getUsableSpace()
                - Math.max(MIN_RESERVE_BYTES, Math.min(existing.getTotalSpace() / 10, MAX_RESERVE_BYTES));
    }
}
