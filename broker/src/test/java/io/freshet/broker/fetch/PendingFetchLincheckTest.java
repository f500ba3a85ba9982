// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.broker.fetch.PendingFetch.FetchLimits;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.ResponseMemory;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.jetbrains.lincheck.Lincheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interleavings of a fetch with a WAL's thread and a timer. Each task gets its own thread, as it may once the event loop has stopped. */
@Tag("slow")
@Tag("storage")
class PendingFetchLincheckTest {
    private static final int INVOCATIONS = 300;
    private static final SharedBytes RECORD = SharedBytes.unpooled(ByteBuffer.allocate(1));
    private static final RequestedPartition WANTED = new RequestedPartition(
            new TopicIdPartition(Uuid.ZERO_UUID, 0, "a"),
            new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 100, Optional.empty()),
            false);

    @Test
    void noAppendIsMissed() {
        Lincheck.runConcurrentTest(INVOCATIONS, () -> new Scenario().run(2, false));
    }

    @Test
    void aTimeoutDuringAppendsRespondsOnce() {
        Lincheck.runConcurrentTest(INVOCATIONS, () -> new Scenario().run(3, true));
    }

    /** A partition that receives two records of one byte. */
    private static final class Scenario implements FetchSource {
        private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
        private final AtomicInteger endOffset = new AtomicInteger();
        private final AtomicInteger reads = new AtomicInteger();
        private final AtomicInteger responses = new AtomicInteger();
        private volatile @Nullable Listener waiting;
        private volatile int sentBytes;

        void run(int minBytes, boolean expires) {
            PartitionFetch partition = new PartitionFetch(WANTED, ResponseMemory.unlimited());
            partition.open(topic -> true, wanted -> this);
            PendingFetch fetch = new PendingFetch(
                    List.of(partition),
                    wanted -> {
                        throw new AssertionError("the partition has not moved");
                    },
                    new FetchLimits(minBytes, 100, 500, ResponseMemory.unlimited()),
                    (delayMs, task) -> {
                        if (expires) {
                            fork(task);
                        }
                        return () -> {};
                    },
                    this::fork,
                    ready -> {
                        sentBytes = ready.sizeBytes();
                        responses.incrementAndGet();
                    });
            fork(() -> {
                append();
                append();
            });
            fetch.start();
            joinAll();
            if (responses.get() != 1 || waiting != null || reads.get() != sentBytes || sentBytes > 2) {
                throw new AssertionError(responses + " responses with " + sentBytes + " of " + reads + " records");
            }
        }

        private void append() {
            endOffset.incrementAndGet();
            Listener listener = waiting;
            if (listener != null) {
                listener.onChange();
            }
        }

        private void fork(Runnable task) {
            Thread thread = new Thread(task);
            thread.start();
            threads.add(thread);
        }

        private void joinAll() {
            try {
                for (Thread thread = threads.poll(); thread != null; thread = threads.poll()) {
                    thread.join();
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public long logStartOffset() {
            return 0;
        }

        @Override
        public long highWatermark() {
            return endOffset.get();
        }

        @Override
        public long lastStableOffset() {
            return endOffset.get();
        }

        @Override
        public @Nullable EpochEnd divergingEpoch() {
            return null;
        }

        @Override
        public boolean hasMore(long offset) {
            return offset < endOffset.get();
        }

        @Override
        public CompletableFuture<StreamRead> read(long offset, int maxBytes, boolean minOneBatch) {
            reads.incrementAndGet();
            return CompletableFuture.completedFuture(new StreamRead(List.of(RECORD), offset, offset + 1));
        }

        @Override
        public CompletableFuture<Optional<List<AbortedTransaction>>> abortedTransactions(long from, long to) {
            return CompletableFuture.completedFuture(Optional.of(List.of()));
        }

        @Override
        public void addListener(Listener listener) {
            waiting = listener;
        }

        @Override
        public void removeListener(Listener listener) {
            waiting = null;
        }

        @Override
        public void count(int bytes, int lateBytes, Errors error) {}
    }
}
