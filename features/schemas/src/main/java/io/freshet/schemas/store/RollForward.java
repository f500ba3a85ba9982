// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass that applies the commits that are in the bucket but not in the quorum. Several brokers may run it at the same time. Its
 * steps follow one another, so the fields have one writer at a time.
 */
final class RollForward {
    private static final Logger LOG = LoggerFactory.getLogger(RollForward.class);

    /** The objects of one batch are read in parallel and applied by one command. */
    private static final int BATCH_OBJECTS = 64;

    private static final long BATCH_BYTES = 2 << 20;

    private final BucketLog log;
    private final QuorumCopy quorum;
    private final Scheduler scheduler;
    private final BooleanSupplier isClosed;
    private final ArrayDeque<ObjectStat> listed = new ArrayDeque<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final long startRevision;
    private String listedTo;
    private boolean hasMore = true;

    private RollForward(BucketLog log, QuorumCopy quorum, Scheduler scheduler, BooleanSupplier isClosed) {
        this.log = log;
        this.quorum = quorum;
        this.scheduler = scheduler;
        this.isClosed = isClosed;
        this.startRevision = quorum.head().revision();
        this.listedTo = RegistryObjects.key(startRevision);
    }

    /** Completes when this node has applied every commit that was in the bucket at the call. */
    static CompletableFuture<Void> run(
            BucketLog log, QuorumCopy quorum, Scheduler scheduler, BooleanSupplier isClosed) {
        RollForward pass = new RollForward(log, quorum, scheduler, isClosed);
        pass.proceed();
        return pass.done;
    }

    private void proceed() {
        RetryLoop.start(this::step)
                .thenRun(() -> {
                    if (hasMore || !listed.isEmpty()) {
                        scheduler.schedule(0, this::proceed);
                    } else {
                        report();
                        done.complete(null);
                    }
                })
                .exceptionally(error -> {
                    done.completeExceptionally(FreshetException.of(error));
                    return null;
                });
    }

    private CompletableFuture<Void> step() {
        if (isClosed.getAsBoolean()) {
            throw BucketBackedStore.closed();
        }
        if (listed.isEmpty()) {
            return log.listAfter(listedTo).thenAccept(this::add);
        }
        long next = quorum.head().revision() + 1;
        listed.removeIf(object -> RegistryObjects.revision(object.key()) < next);
        if (listed.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<RegistryCommit>> reads = readBatch(next);
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .handle((nothing, error) -> intactPrefix(reads))
                .thenCompose(quorum::apply);
    }

    private void add(ListPage page) {
        hasMore = page.hasMore();
        for (ObjectStat object : page.objects()) {
            listedTo = object.key();
            long revision = RegistryObjects.revision(object.key());

            if (revision > startRevision) {
                listed.add(object);
            }
        }
    }

    private List<CompletableFuture<RegistryCommit>> readBatch(long first) {
        List<CompletableFuture<RegistryCommit>> reads = new ArrayList<>();
        long bytes = 0;
        for (ObjectStat object : listed) {
            bytes += object.sizeBytes();
            boolean isFull = reads.size() == BATCH_OBJECTS || (bytes > BATCH_BYTES && !reads.isEmpty());
            if (isFull || RegistryObjects.revision(object.key()) != first + reads.size()) {
                break;
            }
            reads.add(log.read(object));
        }
        // A listing can miss an object that is written meanwhile, so only a direct read proves a gap.
        return reads.isEmpty() ? List.of(log.read(first)) : reads;
    }

    /** The commits before the first failed read, which the next step retries. Throws if that is the first read. */
    private static List<RegistryCommit> intactPrefix(List<CompletableFuture<RegistryCommit>> reads) {
        List<RegistryCommit> commits = new ArrayList<>();
        for (CompletableFuture<RegistryCommit> read : reads) {
            if (read.isCompletedExceptionally() && !commits.isEmpty()) {
                break;
            }
            commits.add(Objects.requireNonNull(read.getNow(null)));
        }
        return commits;
    }

    private void report() {
        long revision = quorum.head().revision();
        if (revision > startRevision) {
            LOG.info("Rolled the schema registry forward from revision {} to {}", startRevision, revision);
        }
    }
}
