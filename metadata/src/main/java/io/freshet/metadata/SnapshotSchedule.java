// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.mirror.CommitPath;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.FrozenState;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.raft.Batch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** When a node writes a snapshot. Metadata thread; the writing itself is the snapshot thread's. */
final class SnapshotSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

    /** Some seconds of a restart. */
    private static final long REPLAYED_BYTES = 256L << 20;

    private final MetadataLog log;
    private final ClusterState state;
    private final CommitPath path;
    private final NodeThreads threads;
    private final long afterBytes;
    private final Counter written;
    private long bytesSince;
    private volatile boolean isWriting;

    /** {@code afterBytes}: the least that the log grows by between two snapshots. */
    SnapshotSchedule(
            MetadataLog log,
            ClusterState state,
            CommitPath path,
            NodeThreads threads,
            long afterBytes,
            MeterRegistry registry) {
        this.log = log;
        this.state = state;
        this.path = path;
        this.threads = threads;
        this.afterBytes = afterBytes;
        this.written = registry.counter("freshet.metadata.snapshots");
    }

    /** These are in the state: a snapshot may be due. */
    void onApplied(List<? extends Batch<?>> batches) {
        for (Batch<?> batch : batches) {
            bytesSince += batch.sizeInBytes();
        }
        if (!isWriting && (isDue() || path.wantsSnapshot())) {
            write(new CompletableFuture<>());
        }
    }

    /** The state came from a snapshot. */
    void onLoaded() {
        bytesSince = 0;
    }

    private boolean isDue() {
        return bytesSince >= afterBytes && bytesSince >= growthBytes(log.snapshotBytes());
    }

    /**
     * How much the log grows before a snapshot of this size is replaced. Twice its size keeps snapshots cheap, and {@link #REPLAYED_BYTES}
     * keeps a restart short. It is never less than half of its size, so at most two bytes are written for each byte of the log.
     */
    static long growthBytes(long snapshotBytes) {
        return Math.max(Math.min(2 * snapshotBytes, REPLAYED_BYTES), snapshotBytes / 2);
    }

    /** Writes a snapshot of the applied state. Once it is on disk, {@code done} completes with whether there was anything to write. */
    void write(CompletableFuture<Boolean> done) {
        isWriting = true;
        bytesSince = 0;
        FrozenState frozen = state.freeze();
        try {
            threads.snapshots().execute(() -> write(frozen, done));
        } catch (RejectedExecutionException e) {
            frozen.close();
            done.completeExceptionally(QuorumNode.stopping());
        }
    }

    private void write(FrozenState frozen, CompletableFuture<Boolean> done) {
        try (frozen) {
            boolean isWritten = SnapshotWriteTask.write(log, frozen);
            path.writeSnapshot(frozen);
            written.increment();
            done.complete(isWritten);
        } catch (RuntimeException e) {
            LOG.warn("Failed to write a metadata snapshot; the log keeps growing until a snapshot succeeds", e);
            done.completeExceptionally(e);
        } finally {
            isWriting = false;
        }
    }
}
