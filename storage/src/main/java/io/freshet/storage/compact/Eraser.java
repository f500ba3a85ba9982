// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.micrometer.core.instrument.Gauge;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the objects that still contain removed records, so that they are deleted before the deadline. This class decides when. See
 * storage/design/compaction.md. All fields but the volatile ones belong to the executor's thread.
 */
public final class Eraser implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
    private static final long MEMORY_BYTES = 16L << 20;
    private static final long BYTES_PER_SECOND = 64L << 20;
    private static final long MAX_SCAN_INTERVAL_MS = 3_600_000;
    private static final long MAX_RETRY_MS = 300_000;

    /** A purge removes its segments in the background, so it also applies to what is removed this much later. */
    private static final long PURGE_WINDOW_MS = 600_000;

    private final long deadlineMs;
    private final CompactionParts parts;
    private final ErasureScope scope;
    private final StreamRewriter rewriter;
    private final TrimmedSegments trimmed;
    private final PartlyDeadBundles bundles;
    private final Scheduler.Cancellable timer;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private long scannedAtMs;
    private long pauseMs = MAX_RETRY_MS;
    private volatile long oldestMs = Long.MAX_VALUE;
    private volatile boolean isClosed;

    /** Starts at once. It uses the period and the throughput limit of {@code config}. */
    public Eraser(CompactionConfig config, long deadlineMs, CompactionParts parts, ErasureScope scope) {
        this.deadlineMs = deadlineMs;
        this.parts = parts;
        this.scope = scope;
        long bytesPerSecond =
                config.bytesPerSecond() == CompactionConfig.AUTOMATIC ? BYTES_PER_SECOND : config.bytesPerSecond();
        this.rewriter = new StreamRewriter(
                config.withMemoryBytes(MEMORY_BYTES).withPace(config.periodMs(), bytesPerSecond), parts);
        this.trimmed = new TrimmedSegments(scope, rewriter);
        this.bundles =
                new PartlyDeadBundles(parts, scope, rewriter, config.shape().largeBytes());
        this.scannedAtMs = parts.clock().wallMs();
        Gauge.builder("freshet.erasure.oldest.age.seconds", this, Eraser::oldestAgeSeconds)
                .strongReference(true)
                .register(parts.meters());
        Gauge.builder("freshet.erasure.overdue.seconds", () -> Math.max(0, oldestAgeSeconds() - deadlineMs / 1000.0))
                .register(parts.meters());
        this.timer = parts.scheduler().scheduleRepeatedly(Math.min(config.periodMs(), scanIntervalMs()), this::tick);
    }

    private double oldestAgeSeconds() {
        return Math.max(0, parts.clock().wallMs() - oldestMs) / 1000.0;
    }

    private long scanIntervalMs() {
        return deadlineMs / 24;
    }

    private void tick() {
        if (!isClosed && isRunning.compareAndSet(false, true)) {
            CompletableFuture.completedFuture(null)
                    .thenComposeAsync(nothing -> scanIfDue(), parts.executor())
                    .whenComplete((nothing, error) -> isRunning.set(false));
        }
    }

    private CompletableFuture<Void> scanIfDue() {
        long nowMs = parts.clock().wallMs();
        long purgedAtMs = scope.purgedAtMs();
        // After a purge, the pauses between scans double.
        long sincePurgeMs = scannedAtMs - purgedAtMs;
        long waitMs = Math.min(
                Math.min(pauseMs, scanIntervalMs()), sincePurgeMs < PURGE_WINDOW_MS ? sincePurgeMs : Long.MAX_VALUE);
        if (nowMs >= scannedAtMs && nowMs - scannedAtMs < waitMs) {
            return CompletableFuture.completedFuture(null);
        }
        long previousMs = scannedAtMs;
        scannedAtMs = nowMs;
        // A record can need two rewrites: that of its segment, and then that of the segment's former bundle.
        ErasureScan scan = new ErasureScan(
                parts, nowMs, Math.max(nowMs - deadlineMs / 3, purgedAtMs == 0 ? 0 : purgedAtMs + PURGE_WINDOW_MS));
        return CompletableFuture.completedFuture(null)
                .thenCompose(nothing -> trimmed.erase(scan))
                .thenComposeAsync(nothing -> bundles.erase(scan), parts.executor())
                .whenCompleteAsync(
                        (nothing, error) -> finish(scan, error == null ? scan.failure() : error, previousMs),
                        parts.executor());
    }

    private void finish(ErasureScan scan, @Nullable Throwable failure, long previousMs) {
        oldestMs = failure == null ? scan.oldestMs() : Math.min(scan.oldestMs(), Math.min(oldestMs, previousMs));
        pauseMs = failure != null || scan.isDue(scan.oldestMs()) ? MAX_RETRY_MS : MAX_SCAN_INTERVAL_MS;
        if (failure != null && !isClosed) {
            LOG.warn(
                    "Failed to erase removed records from the object store; retrying: {}",
                    FreshetException.of(failure).getMessage());
        }
    }

    /** A scan in progress stops at its next rewrite. */
    @Override
    public void close() {
        isClosed = true;
        timer.cancel();
        rewriter.close();
    }
}
