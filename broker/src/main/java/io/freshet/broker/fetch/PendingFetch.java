// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.ResponseMemory;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A fetch in progress. It runs in passes that read each partition's new data, and holds no thread between passes. The first signal
 * (a high watermark advance or the timeout) starts a pass on the connection's event loop, and signals during a pass trigger one more. The
 * thread that runs the pass is therefore the single writer.
 */
final class PendingFetch implements FetchSource.Listener {
    /** How much longer an empty fetch waits for records that exist but are still being loaded from another broker. */
    static final int MAX_LOAD_WAIT_MS = 1_000;

    /** Delays a response that is empty for lack of memory, because its client retries at once. */
    private static final int DENIED_PAUSE_MS = 100;

    private final List<PartitionFetch> partitions;
    private final Function<RequestedPartition, LocalSource> local;
    private final FetchLimits limits;
    private final Scheduler scheduler;
    private final Executor eventLoop;
    private final Consumer<PendingFetch> whenReady;
    private final AtomicInteger signals = new AtomicInteger();
    private List<PartitionFetch> nextPass;
    private @Nullable LateReads lateReads;
    private int signalsSeen;
    private int bytesBeforePass;
    private boolean isWaiting;
    private Scheduler.@Nullable Cancellable timeLimit;
    private volatile boolean mustRespond;
    private volatile boolean hasLostOne;
    private Scheduler.@Nullable Cancellable loadLimit;
    private volatile boolean isLoadOverdue;
    private Scheduler.@Nullable Cancellable coldLimit;
    private volatile boolean isColdOverdue;

    /** @param whenReady called once, when all partitions are ready for the response */
    PendingFetch(
            List<PartitionFetch> partitions,
            Function<RequestedPartition, LocalSource> local,
            FetchLimits limits,
            Scheduler scheduler,
            Executor eventLoop,
            Consumer<PendingFetch> whenReady) {
        this.partitions = partitions;
        this.nextPass = partitions;
        this.local = local;
        this.limits = limits;
        this.scheduler = scheduler;
        this.eventLoop = eventLoop;
        this.whenReady = whenReady;
        this.mustRespond = limits.maxWaitMs() <= 0 || partitions.stream().allMatch(PartitionFetch::isUnknown);
    }

    /**
     * @param minBytes the number of bytes to wait for
     * @param maxBytes the maximum response size, unless a single batch is larger
     * @param maxWaitMs the maximum wait
     */
    record FetchLimits(int minBytes, int maxBytes, int maxWaitMs, ResponseMemory.Account memory) {
        int currentMaxBytes() {
            return Math.min(maxBytes, memory.maxBytes());
        }
    }

    List<PartitionFetch> partitions() {
        return partitions;
    }

    int sizeBytes() {
        int sum = 0;
        for (PartitionFetch partition : partitions) {
            sum += partition.sizeBytes();
        }
        return sum;
    }

    void start() {
        FetchPlan.announce(partitions);
        signals.incrementAndGet();
        run();
    }

    @Override
    public void onChange() {
        signal();
    }

    @Override
    public void onFailed(PartitionLog log) {
        hasLostOne = true;
        mustRespond = true;
        signal();
    }

    private void onTimeLimit() {
        mustRespond = true;
        signal();
    }

    private void signal() {
        if (signals.getAndIncrement() == 0) {
            eventLoop.execute(this::run);
        }
    }

    private void run() {
        do {
            signalsSeen = signals.get();
        } while (readOn() && wantsAnotherPass());
    }

    /** Reads what there is now; whether all of it came at once. Otherwise the last read to complete goes on. */
    private boolean readOn() {
        lateReads = null;
        bytesBeforePass = sizeBytes();
        int budgetBytes = limits.currentMaxBytes() - bytesBeforePass;
        boolean isFirst = bytesBeforePass == 0;
        List<PartitionFetch> pass = nextPass;
        nextPass = partitions;
        for (PartitionFetch partition : pass) {
            if (!partition.hasMore()) {
                continue;
            }
            int roomBytes = partition.roomBytes(budgetBytes);
            if (roomBytes == 0 && !isFirst) {
                partition.markFull();
                continue;
            }
            budgetBytes -= read(partition, roomBytes, isFirst);
            isFirst = false;
        }
        return lateReads == null || lateReads.endPass();
    }

    /** Reads one partition; the bytes that it got, or may get. */
    private int read(PartitionFetch partition, int roomBytes, boolean minOneBatch) {
        CompletableFuture<StreamRead> read = partition.read(roomBytes, minOneBatch);
        if (read.isDone()) {
            int before = partition.sizeBytes();
            read.whenComplete((bytes, failure) -> partition.take(bytes, failure, minOneBatch));
            return partition.sizeBytes() - before;
        }
        LateReads late = lateReads != null ? lateReads : new LateReads(scheduler, partitions, this::finish);
        lateReads = late;
        late.add(partition);
        limits.memory().expect(roomBytes);
        read.whenComplete((bytes, failure) -> {
            limits.memory().expect(-roomBytes);
            if (late.complete(partition, bytes, failure, minOneBatch) && wantsAnotherPass()) {
                run();
            }
        });
        return roomBytes;
    }

    private boolean wantsAnotherPass() {
        if ((isSatisfied() || (mustRespond && !waitsForLoad())) && !waitsForColdPartition()) {
            fillOrFinish();
            return false;
        }
        if (!isWaiting) {
            beginWaiting();
            return true;
        }
        // A read stops at the end of a segment, and no signal announces the segments that follow.
        boolean isCutShort = sizeBytes() > bytesBeforePass && isAny(PartitionFetch::hasMore);
        return isCutShort || signals.addAndGet(-signalsSeen) > 0;
    }

    /** A replay continues with another pass. That pass is scheduled, so that the event loop first serves its other connections. */
    private void fillOrFinish() {
        int maxBytes = limits.currentMaxBytes();
        FetchPlan.fill(partitions, sizeBytes(), maxBytes);
        int sizeBytes = sizeBytes();
        nextPass = mustRespond || sizeBytes == bytesBeforePass
                ? List.of()
                : FetchPlan.worthWaitingFor(partitions, sizeBytes, maxBytes);
        if (nextPass.isEmpty()) {
            finish();
            return;
        }
        if (!isWaiting) {
            beginWaiting();
        }
        scheduler.schedule(0, () -> eventLoop.execute(this::run));
    }

    /** Clients with a short wait would otherwise take a partition of another broker for empty. */
    private boolean waitsForLoad() {
        if (hasLostOne || isLoadOverdue || sizeBytes() > 0 || !isAny(PartitionFetch::isLoading)) {
            return false;
        }
        if (loadLimit == null) {
            loadLimit = scheduler.schedule(MAX_LOAD_WAIT_MS, () -> {
                isLoadOverdue = true;
                signal();
            });
        }
        return true;
    }

    /** What a zone reader loads expires between the fetches of a slow consumer, which would then read only its other partitions. */
    private boolean waitsForColdPartition() {
        if (hasLostOne || isColdOverdue || !isAny(PartitionFetch::isCold)) {
            return false;
        }
        if (coldLimit == null) {
            coldLimit = scheduler.schedule(FetchSource.MAX_COLD_WAIT_MS, () -> {
                isColdOverdue = true;
                signal();
            });
        }
        return true;
    }

    private boolean isAny(Predicate<PartitionFetch> condition) {
        for (PartitionFetch partition : partitions) {
            if (condition.test(partition)) {
                return true;
            }
        }
        return false;
    }

    /**
     * As Kafka, does not wait on behind an error, but for partitions that do not exist: those would make a client that goes on
     * asking for them, beside others, ask without a pause.
     */
    private boolean isSatisfied() {
        int sum = 0;
        for (PartitionFetch partition : partitions) {
            if (partition.isUnknown()) {
                continue;
            }
            if (partition.isDecided() || partition.isFull()) {
                return true;
            }
            sum += partition.sizeBytes();
        }
        return sum >= limits.minBytes() || (sum > 0 && limits.memory().isScarce());
    }

    /** Signals that arrive from here on are counted; the pass that follows sees what came before. */
    private void beginWaiting() {
        isWaiting = true;
        for (PartitionFetch partition : partitions) {
            FetchSource source = partition.source();
            if (source != null) {
                source.addListener(this);
            }
        }
        timeLimit = scheduler.schedule(Math.max(0, limits.maxWaitMs()), this::onTimeLimit);
    }

    /** Ends the passes: {@link #signals} stays above zero. */
    private void finish() {
        if (isWaiting) {
            endWaiting();
        }
        if (hasLostOne) {
            partitions.forEach(partition -> partition.reopen(local));
        }
        if (limits.memory().wasDenied() && sizeBytes() == 0) {
            scheduler.schedule(DENIED_PAUSE_MS, () -> eventLoop.execute(() -> whenReady.accept(this)));
            return;
        }
        CompletableFuture<?>[] prepared =
                partitions.stream().map(PartitionFetch::prepareResponse).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(prepared).whenComplete((done, failure) -> whenReady.accept(this));
    }

    private void endWaiting() {
        Scheduler.Cancellable limit = timeLimit;
        if (limit != null) {
            limit.cancel();
        }
        if (loadLimit != null) {
            loadLimit.cancel();
        }
        if (coldLimit != null) {
            coldLimit.cancel();
        }
        for (PartitionFetch partition : partitions) {
            FetchSource source = partition.source();
            if (source != null) {
                source.removeListener(this);
            }
        }
    }
}
