// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryStore;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.mirror.QuorumRestore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.schemas.store.QuorumCopy.Head;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each commit to the bucket with put-if-absent, which decides races, and then applies it to the metadata quorum, which
 * serves reads. Futures may complete on the metadata thread, so continuations must not block. Thread-safe.
 */
public final class BucketBackedStore implements RegistryStore, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BucketBackedStore.class);

    /** A restore skips offsets from the end of the mirror, which can be behind this node, so the jump seen here can be shorter. */
    private static final long RESTORE_JUMP = QuorumRestore.SKIPPED_OFFSETS / 2;

    private final MetadataNode metadata;
    private final Scheduler scheduler;
    private final QuorumCopy quorum;
    private final BucketLog log;
    private final SharedRun barriers;
    private final SharedRun rollForwards = new SharedRun(this::rollForward);

    /** The metadata offset at the start of the last complete roll-forward. */
    private volatile long rolledAtOffset = -RESTORE_JUMP;

    private volatile boolean isClosed;

    private BucketBackedStore(MetadataNode metadata, ObjectStore bucket, Scheduler scheduler) {
        this.metadata = metadata;
        this.scheduler = scheduler;
        this.quorum = new QuorumCopy(metadata);
        this.log = new BucketLog(bucket);
        this.barriers = new SharedRun(() -> metadata.controller().barrier());
    }

    public static BucketBackedStore open(FeatureContext context) {
        return open(
                context.metadata(),
                context.storage().store(),
                context.services().scheduler());
    }

    /** Does not block. While the registry is empty, no request is sent before the first use. */
    public static BucketBackedStore open(MetadataNode metadata, ObjectStore bucket, Scheduler scheduler) {
        BucketBackedStore store = new BucketBackedStore(metadata, bucket, scheduler);
        RetryLoop.start(() -> store.quorum.head().revision() > 0
                        ? store.rolledForward()
                        : CompletableFuture.<Void>completedFuture(null))
                .exceptionally(error -> {
                    LOG.warn(
                            "Cannot compare the schema registry with the bucket; the next request retries: {}",
                            FreshetException.of(error).getMessage());
                    return null;
                });
        return store;
    }

    @Override
    public View view() {
        return metadata.registry();
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return barriers.join().thenCompose(nothing -> rolledForward());
    }

    @Override
    public CompletableFuture<Boolean> commit(long revision, List<Change> changes) {
        return RetryLoop.start(() -> {
            List<Change> copy = List.copyOf(changes);
            RegistryCommit.validate(copy);
            FreshetVersion.require(metadata.image(), FreshetVersion.REGISTRY, "The schema registry");
            return rolledForward().thenCompose(nothing -> append(revision, copy));
        });
    }

    private CompletableFuture<Boolean> append(long revision, List<Change> changes) {
        Head head = quorum.head();
        if (head.revision() > revision) {
            return CompletableFuture.completedFuture(false);
        }
        if (head.revision() < revision) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "This broker has revision " + head.revision() + " of the schema registry, not " + revision
                            + "; retry");
        }
        return log.append(new RegistryCommit(revision + 1, head.checksum(), changes))
                .thenCompose(
                        winner -> quorum.apply(List.of(winner.commit())).thenApply(nothing -> winner.isProposed()));
    }

    /** A restored or rebuilt quorum can lack commits, so each process compares it with the bucket once, and after each restore. */
    private CompletableFuture<Void> rolledForward() {
        if (isClosed) {
            return CompletableFuture.failedFuture(closed());
        }
        return needsRollForward() ? rollForwards.join() : CompletableFuture.completedFuture(null);
    }

    private boolean needsRollForward() {
        return FreshetVersion.of(metadata.image()) >= FreshetVersion.REGISTRY
                && metadata.image().offset() - rolledAtOffset >= RESTORE_JUMP;
    }

    private CompletableFuture<Void> rollForward() {
        if (!needsRollForward()) {
            return CompletableFuture.completedFuture(null);
        }
        long offset = metadata.image().offset();
        return RollForward.run(log, quorum, scheduler, () -> isClosed).thenRun(() -> rolledAtOffset = offset);
    }

    static FreshetException closed() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "This broker is shutting down; use another broker");
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
