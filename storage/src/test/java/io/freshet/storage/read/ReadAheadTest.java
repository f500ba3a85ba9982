// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.cache.BlockCacheConfig;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.fake.SimRuntime;
import io.freshet.storage.format.EncodedObject;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SampleBatches;
import io.freshet.storage.format.SegmentContent;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Replays bundles of equal segments, with small blocks and a small cache, and counts requests. */
class ReadAheadTest {
    private static final int BATCH_BYTES = 1000;
    private static final int BLOCK_BYTES = 16 << 10;
    private static final long CACHE_BYTES = 32 << 20;

    private final Random random = new Random(5);
    private final Queue<Runnable> responses = new ArrayDeque<>();
    private final CountingStore store = new CountingStore(responses::add);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final BlockCache cache = new BlockCache(
            new BlockCacheConfig(CACHE_BYTES, CACHE_BYTES / 2, CACHE_BYTES / 8, 512 << 10), store, meters);
    private final IndexCache indexCache = new IndexCache(store, 16 << 20, 512, meters);
    private final ObjectSegmentReader reader = new ObjectSegmentReader(indexCache, cache, Clock.system(), 1 << 20);
    private final List<Replay> streams = new ArrayList<>();
    private long storedBytes;
    private int objects;
    private int firstStreamId;

    /** One partition of a consumer. Each batch has one record. */
    private final class Replay {
        private final List<StreamSegment> segments = new ArrayList<>();
        private long offset;

        boolean hasMore() {
            return offset < segments.get(segments.size() - 1).endOffset();
        }

        CompletableFuture<StreamRead> read() {
            int at = (int) (offset / segments.get(0).endOffset());
            return reader.read(
                    segments.get(at),
                    segments.subList(at + 1, segments.size()),
                    offset,
                    BLOCK_BYTES + 900,
                    Long.MAX_VALUE,
                    true);
        }

        void take(CompletableFuture<StreamRead> done) {
            assertThat(done).isCompleted();
            StreamRead read = done.join();
            for (SharedBytes batches : read.batches()) {
                ByteBuffer view = batches.view();
                for (int at = view.position(); at < view.limit(); at += BATCH_BYTES) {
                    assertThat(view.getLong(at)).isEqualTo(offset++);
                }
            }
            read.release();
        }
    }

    @AfterEach
    void allMemoryIsReleased() {
        respond();
        reader.close();
        assertThat(cache.usedBytes()).isZero();
    }

    private void store(int bundles, int streamCount, int batchesPerSegment) {
        for (int stream = 0; stream < streamCount; stream++) {
            streams.add(new Replay());
        }
        for (int bundle = 0; bundle < bundles; bundle++) {
            List<SegmentContent> contents = new ArrayList<>();
            for (int stream = 0; stream < streamCount; stream++) {
                contents.add(segment(firstStreamId + stream, (long) bundle * batchesPerSegment, batchesPerSegment));
            }
            EncodedObject object = SampleBatches.object(++objects, BLOCK_BYTES, contents);
            store.add(object);
            storedBytes += object.sizeBytes();
            for (int stream = 0; stream < streamCount; stream++) {
                streams.get(stream).segments.add(object.segments().get(stream));
            }
        }
        firstStreamId += streamCount;
    }

    private SegmentContent segment(long streamId, long startOffset, int batches) {
        List<SharedBytes> content = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            content.add(SharedBytes.unpooled(SampleBatches.batch(random, startOffset + i, 1, BATCH_BYTES, 1)));
        }
        long endOffset = startOffset + batches;
        return new SegmentContent(
                streamId,
                startOffset,
                endOffset,
                content,
                new SegmentCheckpoint(endOffset, List.of(), new byte[0], List.of()));
    }

    private void respond() {
        while (!responses.isEmpty()) {
            responses.remove().run();
        }
    }

    /** Fetches 50 partitions at a time, in a fixed random order. Returns the number of fetches that waited for the store. */
    private int replay() {
        List<Replay> order = new ArrayList<>(streams);
        Collections.shuffle(order, random);
        Queue<Replay> next = new ArrayDeque<>(order);
        int waits = 0;
        while (!next.isEmpty()) {
            List<Replay> fetch = new ArrayList<>();
            while (fetch.size() < 50 && !next.isEmpty()) {
                fetch.add(next.remove());
            }
            List<CompletableFuture<StreamRead>> reads =
                    fetch.stream().map(Replay::read).toList();
            waits += reads.stream().allMatch(CompletableFuture::isDone) ? 0 : 1;
            respond();
            for (int i = 0; i < fetch.size(); i++) {
                fetch.get(i).take(reads.get(i));
            }
            fetch.stream().filter(Replay::hasMore).forEach(next::add);
        }
        return waits;
    }

    @Test
    void aSequentialReaderDoesNotWaitAtTheBoundariesOfObjects() {
        store(40, 4, 64);
        assertThat(replay()).as("only the first fetches wait").isLessThanOrEqualTo(3);
        assertThat(store.readBytes.get()).isLessThan(storedBytes * 102 / 100);
    }

    @Test
    void aWindowOfOneBlockCoversTheNextFetch() {
        store(8, 200, 64);
        int firstTwoPasses = 2 * 200 / 50;
        assertThat(replay()).as("of about 130 fetches").isLessThanOrEqualTo(3 * firstTwoPasses);
    }

    @Test
    void requestsAreAsLargeAsAllowed() {
        store(10, 4, 1024);
        replay();
        int indexes = 2 * 10;
        int rampUp = 4 * 8;
        assertThat(store.reads.get()).as("two for each segment").isLessThanOrEqualTo(2 * 40 + indexes + rampUp);
    }

    @Test
    void aLargeLoadReadsWholePagesWithinItsObject() {
        store(1, 1, 800);
        CompletableFuture<ObjectIndex> opened = indexCache.open(1, 1);
        respond();
        ObjectIndex index = opened.join();
        int blocks = index.blocks().size();
        long before = store.readBytes.get();

        cache.prefetch(index, 1, blocks / 2);
        respond();
        assertThat((store.readBytes.get() - before) % 4096).isZero();
        cache.prefetch(index, blocks / 2, blocks);
        replay();

        assertThat(meters.counter("freshet.blockcache.loads").count())
                .as("two large loads and the first block, without retries")
                .isEqualTo(3);
    }

    @Test
    void aBatchThatExceedsTheFetchSizeIsNotDownloaded() {
        store(1, 1, 1);

        var read = reader.read(streams.get(0).segments.get(0), List.of(), 0, BATCH_BYTES - 1, Long.MAX_VALUE, false);
        respond();

        assertThat(read.join().batches()).isEmpty();
        assertThat(meters.counter("freshet.blockcache.loads").count()).isZero();
    }

    @Test
    void tinySegmentsAreReadAheadToo() {
        store(200, 1, 1);
        assertThat(replay()).isLessThanOrEqualTo(4);
    }

    @Test
    void partitionsThatShareBundlesShareRequests() {
        store(20, 200, 16);
        replay();
        int firstPass = 200;
        assertThat(store.reads.get() - firstPass)
                .as("requests for 3,800 segments")
                .isLessThan(400);
        assertThat(store.readBytes.get()).isLessThan(storedBytes * 105 / 100);
    }

    @Test
    void expectedReadsShareTheirFirstRequestsEvenBeyondTheInFlightLimit() {
        store(1, 380, 16);
        streams.forEach(stream -> reader.expectRead(stream.segments.get(0).streamId(), 0));

        List<CompletableFuture<StreamRead>> reads =
                streams.stream().map(Replay::read).toList();
        respond();

        for (int i = 0; i < reads.size(); i++) {
            streams.get(i).take(reads.get(i));
        }
        assertThat(storedBytes).isGreaterThan(cache.config().inFlightBytes());
        assertThat(store.reads.get()).as("requests for 380 segments").isLessThan(20);
    }

    @Test
    void requestsAreSharedWhenABundleIsAsLargeAsAllWindows() {
        store(12, 256, 16);
        replay();
        assertThat(store.reads.get() - 256).as("requests for 2,816 segments").isLessThan(300);
    }

    @Test
    void cachedReadsAreThrottledWithoutWaiting() {
        store(1, 1, 16);
        replay();
        StreamSegment segment = streams.get(0).segments.get(0);
        SimRuntime sim = new SimRuntime(1000);
        try (CatchUpThrottle throttle =
                new CatchUpThrottle(sim, sim, List.of(() -> CatchUpThrottle.TailRequests.NONE), meters)) {
            ObjectSegmentReader throttled =
                    new ObjectSegmentReader(indexCache, cache, sim, 0, throttle, stream -> false, 0);
            IntSupplier readBytes = () -> {
                StreamRead read = throttled.readCached(segment, List.of(), 0, 1 << 20, Long.MAX_VALUE);
                int sizeBytes = read.sizeBytes();
                read.release();
                return sizeBytes;
            };

            assertThat(readBytes.getAsInt()).isEqualTo(16 * BATCH_BYTES);
            assertThat(readBytes.getAsInt()).isZero();
            sim.advance(1);
            assertThat(readBytes.getAsInt()).isEqualTo(16 * BATCH_BYTES);
        }
    }

    @Test
    void coordinatorsAndReadersThatFallBehindAreNotThrottled() {
        store(1, 1, 16);
        replay();
        StreamSegment segment = streams.get(0).segments.get(0);
        SimRuntime sim = new SimRuntime(1000);
        try (CatchUpThrottle throttle =
                new CatchUpThrottle(sim, sim, List.of(() -> CatchUpThrottle.TailRequests.NONE), meters)) {
            ObjectSegmentReader clients =
                    new ObjectSegmentReader(indexCache, cache, sim, 0, throttle, stream -> false, 0);
            ObjectSegmentReader internal =
                    new ObjectSegmentReader(indexCache, cache, sim, 0, throttle, stream -> true, 0);
            StreamRead first = clients.read(segment, 0, 1, 1_000, true).join();
            first.release();
            throttle.charge(1 << 30);

            assertThat(clients.read(segment, first.endOffset(), 1, 1_000, true)).isNotDone();
            assertThat(clients.read(segment, first.endOffset(), 1, 2_000, true).thenAccept(StreamRead::release))
                    .isCompleted();
            assertThat(internal.read(segment, 0, 1, 1_000, true).thenAccept(StreamRead::release))
                    .isCompleted();
        }
    }

    @Test
    void readersThatHaveFinishedLeaveTheirShareToOthers() {
        store(1, 1000, 1);
        replay();
        streams.clear();
        store(40, 4, 64);
        assertThat(replay()).isLessThanOrEqualTo(3);
    }

    @Test
    void partitionsThatNobodyReadsAreNotLoaded() {
        store(20, 900, 1);
        streams.subList(3, streams.size()).clear();
        replay();
        assertThat(meters.counter("freshet.blockcache.loaded.bytes").count()).isLessThan(3 * 20 * BATCH_BYTES * 1.1);
    }

    @Test
    void morePartitionsThanTheCacheHasBlocksReadEachBlockOnce() {
        store(1, 1500, 32);
        replay();
        // The first 256 partitions load their second block early, before the others are known.
        assertThat(store.readBytes.get()).isLessThan(storedBytes * 115 / 100);
    }

    @Test
    void theBuffersOfIndexesThatAreBeingOpenedAreBounded() {
        store(1, 1, 1);
        int hintBytes = 1 << 20;
        byte[] corrupt = new byte[hintBytes];
        for (long id = 2; id <= 200; id++) {
            store.objects.put(ObjectKeys.dataKey(id), corrupt);
        }
        IndexCache indexes = new IndexCache(store, 16 << 20, hintBytes, meters);
        for (long id = 2; id <= 100; id++) {
            indexes.openAhead(id, 1);
        }
        assertThat(store.reads).hasValue(32);
        CompletableFuture<?> demanded = indexes.open(1, 1);
        for (long id = 101; id <= 200; id++) {
            indexes.open(id, 1);
        }
        assertThat(store.readBytes.get()).isLessThan(34L * hintBytes);

        respond();
        assertThat(demanded).isCompleted();
        int readsBefore = store.reads.get();
        for (long id = 2; id <= 100; id++) {
            indexes.openAhead(id, 1);
        }
        assertThat(store.reads).as("failed openings free their share too").hasValue(readsBefore + 32);
        respond();
    }

    @Test
    void aLongIndexTakesASecondRequestOnlyOnce() {
        store(5, 900, 1);
        streams.get(0).segments.forEach(segment -> {
            reader.checkpoint(segment);
            respond();
        });
        assertThat(store.reads).hasValue(5 + 1);
    }
}
