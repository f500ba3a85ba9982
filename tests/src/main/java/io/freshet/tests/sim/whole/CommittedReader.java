// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.AbortedLookup;
import io.freshet.broker.partition.Partition;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads one partition up to its last stable offset, skips aborted records, and occasionally restarts at the log start. In some
 * runs, records that it has already seen are deleted while a fetch holds them.
 */
final class CommittedReader {
    private static final double SHARE_WITH_TRIMS = 0.5;
    private static final double TRIMS_PER_FETCH = 0.05;

    private final World world;
    private final SimRandom random;
    private final TransactionLedger ledger;
    private final LeaderRequests requests;
    private final TopicPartition partition;
    private final boolean hasTrims;
    private long position;
    /** The records below this offset have been seen, so deleting them hides nothing from the ledger. */
    private long seenEndOffset;

    private boolean isStopped;

    CommittedReader(WholeCluster cluster, TransactionLedger ledger, TopicPartition partition) {
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.ledger = ledger;
        this.requests = new LeaderRequests(cluster, random.fork());
        this.partition = partition;
        // The sabotage has no effect without trims, and runs without them would only slow its test down.
        this.hasTrims = cluster.operator() == null
                && (random.chance(SHARE_WITH_TRIMS) || !world.sabotage.checksAbortedRanges());
    }

    /** A fetch response: the records, their aborted transactions, and the next offset. */
    private record Response(List<SharedBytes> batches, List<AbortedTransaction> aborted, long nextOffset) {}

    long position() {
        return position;
    }

    TopicPartition partition() {
        return partition;
    }

    void stop() {
        isStopped = true;
    }

    void fetch() {
        if (isStopped) {
            return;
        }
        boolean isTrimmed = hasTrims && random.chance(world.swarm.now(TRIMS_PER_FETCH));
        long trimOffset = isTrimmed ? seenEndOffset : 0;
        if (isTrimmed) {
            ledger.trimAsked(partition, trimOffset);
            position = 0;
        }
        long from = position;
        int maxBytes = (int) random.between(1, 20_000);
        requests.send(partition, "committed fetch", there -> read(there.require(partition), from, maxBytes, trimOffset))
                .whenComplete((response, error) -> {
                    if (error == null) {
                        take(response);
                    }
                    if (random.chance(world.swarm.now(0.03))) {
                        position = 0;
                    }
                    world.process.after(random.between(5, 200), "next committed fetch", this::fetch);
                });
    }

    /** Takes the same steps as the broker's fetch. The trim happens where the fetch would wait for more bytes. */
    private CompletableFuture<Response> read(Partition log, long wanted, int maxBytes, long trimOffset) {
        long from = Math.max(wanted, log.logStartOffset());
        long stableOffset = log.lastStableOffset();
        if (from >= stableOffset) {
            return CompletableFuture.completedFuture(new Response(List.of(), List.of(), from));
        }
        AbortedLookup lookup = AbortedLookup.beforeReading(log);
        return log.read(from, maxBytes, stableOffset, true).thenCompose(read -> {
            List<SharedBytes> batches = copyAndRelease(read);
            if (trimOffset > from) {
                world.counts.add("trim under a committed fetch");
            }
            return log.trim(trimOffset)
                    .thenCompose(trimmed -> aborted(lookup, from, read.endOffset()))
                    .thenApply(aborted -> new Response(batches, aborted, read.endOffset()));
        });
    }

    private CompletableFuture<List<AbortedTransaction>> aborted(AbortedLookup lookup, long from, long to) {
        return lookup.find(from, to).thenApply(Optional::orElseThrow).exceptionallyCompose(error -> {
            boolean isDeleted = FreshetException.unwrap(error) instanceof OffsetOutOfRangeException;
            return isDeleted && !world.sabotage.checksAbortedRanges()
                    ? CompletableFuture.completedFuture(List.of())
                    : CompletableFuture.failedFuture(error);
        });
    }

    private static List<SharedBytes> copyAndRelease(StreamRead read) {
        List<SharedBytes> copies = new ArrayList<>();
        for (SharedBytes bytes : read.batches()) {
            ByteBuffer copy = ByteBuffer.allocate(bytes.sizeBytes());
            copy.put(bytes.view()).flip();
            copies.add(SharedBytes.unpooled(copy));
        }
        read.release();
        return copies;
    }

    private void take(Response response) {
        Deque<AbortedTransaction> aborted = new ArrayDeque<>(response.aborted().stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList());
        Set<Long> abortedProducers = new HashSet<>();
        for (SharedBytes bytes : response.batches()) {
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes.view()).batches()) {
                while (!aborted.isEmpty() && aborted.getFirst().firstOffset() <= batch.lastOffset()) {
                    abortedProducers.add(aborted.removeFirst().producerId());
                }
                if (batch.isControlBatch()) {
                    if (ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT) {
                        abortedProducers.remove(batch.producerId());
                    }
                } else if (!abortedProducers.contains(batch.producerId())) {
                    for (Record record : batch) {
                        ledger.seen(partition, record.offset(), record.value().getLong(0));
                    }
                }
            }
        }
        position = Math.max(position, response.nextOffset());
        seenEndOffset = Math.max(seenEndOffset, position);
    }
}
