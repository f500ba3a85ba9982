// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.micrometer.core.instrument.Counter;
import java.io.File;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has kept data released before the disk of a directory store is full. The live broker with the lowest ID acts, with one check at a time. */
final class DiskGuard {
    static final long INTERVAL_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);

    private final FeatureContext context;
    private final MetadataNode metadata;
    private final File directory;
    private final Executor executor;
    private final DiskReserve reserve;
    private final Counter uploads;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private long uploadedBytes;

    /** @param executor may block on the file system */
    DiskGuard(FeatureContext context, File directory, Executor executor) {
        this.context = context;
        this.metadata = context.metadata();
        this.directory = directory;
        this.executor = executor;
        this.reserve = new DiskReserve(context.config().kafka().getLong(FreshetKeys.STORAGE_DELETE_GRACE_MS));
        this.uploads = context.services().meters().counter("freshet.storage.upload.bytes");
        this.uploadedBytes = (long) uploads.count();
    }

    void tick() {
        if (isChecking.compareAndSet(false, true)) {
            CompletableFuture.completedFuture(null)
                    .thenComposeAsync(start -> check(), executor)
                    .whenComplete((done, error) -> {
                        isChecking.set(false);
                        if (error != null) {
                            LOG.debug("Failed to release kept data; retrying", error);
                        }
                    });
        }
    }

    private CompletableFuture<Void> check() {
        long beforeBytes = uploadedBytes;
        uploadedBytes = (long) uploads.count();
        List<Integer> brokerIds = metadata.image().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerRegistration::id)
                .sorted()
                .toList();
        long usableBytes = directory.getUsableSpace();
        long totalBytes = directory.getTotalSpace(); // 0 if the file system is unavailable or reports no size
        if (totalBytes == 0
                || brokerIds.indexOf(context.config().nodeId()) != 0
                || FreshetVersion.of(metadata.image()) < FreshetVersion.BOUNDED_UNDO) {
            return CompletableFuture.completedFuture(null);
        }
        // The other brokers are assumed to upload as much as this one.
        reserve.uploaded(nowMs(), (uploadedBytes - beforeBytes) * brokerIds.size());
        // A topic that is being restored from a backup has no valid name, and may use more than is left free.
        long missingBytes = reserve.missingBytes(nowMs(), usableBytes, totalBytes, () -> keptBytes(Topic::isValid));
        if (missingBytes == 0
                || (keptBytes(topic -> true) == 0
                        && metadata.undo().all(Lowered.class).noneMatch(Lowered::isOfCompaction))) {
            return CompletableFuture.completedFuture(null);
        }
        return metadata.controller()
                .submit(UndoCommandTypes.RELEASE_OLDEST, missingBytes)
                .thenAccept(bytes -> reserve.released(nowMs(), bytes));
    }

    private long keptBytes(Predicate<String> topics) {
        UndoReport kept = UndoReport.of(metadata, topics);
        return kept.topicBytes() + kept.recordBytes();
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(context.services().clock().nanoTime());
    }
}
