// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.freshet.broker.partition.CleanablePartition;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogCleanerTest {
    private static final CleaningConfig CONFIG = new CleaningConfig(1000, 1 << 20, 0.9, 1L << 50, 1);

    private final OwnLog log = new OwnLog();
    private LogConfig topic =
            new LogConfig(Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0.01"));
    private long nextOffset;
    private int tailBatches = 1;
    private int uploads;
    private long neededFrom = Long.MAX_VALUE;

    @BeforeEach
    void fill() {
        segment(5);
        segment(5);
        log.clock.nowMs += 1000;
    }

    /** Each batch writes the same key. */
    private void segment(int batches) {
        long start = nextOffset;
        List<ByteBuffer> all = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            byte[] value = ("v" + nextOffset).getBytes(StandardCharsets.UTF_8);
            SimpleRecord one = new SimpleRecord(log.clock.nowMs, "key".getBytes(StandardCharsets.UTF_8), value);
            all.add(MemoryRecords.withRecords(nextOffset, Compression.NONE, one).buffer());
            nextOffset++;
        }
        log.commit(start, nextOffset, all, List.of(), new byte[0]);
        log.highWatermark = nextOffset;
        log.lastStableOffset = nextOffset + 100;
    }

    private LogCleaner cleaning() {
        return new LogCleaner(
                () -> CONFIG, log.parts, () -> List.of(log.partition), name -> topic, partition -> neededFrom, () -> {
                    uploads++;
                    segment(tailBatches);
                    log.highWatermark = nextOffset;
                    return CompletableFuture.completedFuture(null);
                });
    }

    private double count(String meter) {
        return log.meters.counter("freshet.cleaning." + meter).count();
    }

    private int batchesLeft() {
        return log.batches(Long.MAX_VALUE).size();
    }

    /** Commits the batches as one segment, and compacts the log. */
    private void clean(long endOffset, ByteBuffer... batches) {
        log.commit(nextOffset, endOffset, List.of(batches), List.of(), new byte[0]);
        nextOffset = endOffset;
        log.highWatermark = endOffset;
        log.lastStableOffset = endOffset + 100;
        log.clock.nowMs += 1000;
        try (LogCleaner cleaning = cleaning()) {
            cleaning.start();
            log.scheduler.advance(1000);
        }
        assertThat(log.cleanedEndOffset).isEqualTo(endOffset);
    }

    private SimpleRecord keyed(String key, byte @Nullable [] value, Header... headers) {
        return new SimpleRecord(log.clock.nowMs, key.getBytes(StandardCharsets.UTF_8), value, headers);
    }

    @Test
    void oldRecordsStayInTheirOwnSegmentWhichIsRewrittenOnlyIfItChanges() {
        topic = new LogConfig(Map.of(
                "cleanup.policy",
                "compact,delete",
                "retention.ms",
                "4000",
                "segment.ms",
                "1",
                "min.cleanable.dirty.ratio",
                "0"));
        ByteBuffer[] blocks = new ByteBuffer[5];
        Arrays.setAll(
                blocks,
                i -> MemoryRecords.withRecords(10L + i, Compression.NONE, keyed("old-" + i, new byte[3000]))
                        .buffer());
        clean(15, blocks);
        StreamSegment old = log.manifest.segments.get(1);

        clean(
                16,
                MemoryRecords.withRecords(15, Compression.NONE, keyed("new", new byte[1]))
                        .buffer());
        assertThat(log.manifest.segments).contains(old);

        clean(
                18,
                MemoryRecords.withRecords(
                                16, Compression.NONE, keyed("old-2", new byte[1]), keyed("old-4", new byte[1]))
                        .buffer());
        assertThat(log.manifest.segments.get(1).maxTimestampMs()).isEqualTo(old.maxTimestampMs());
        assertThat(log.batches(Long.MAX_VALUE))
                .extracting(batch -> batch.getLong(batch.position()))
                .containsExactly(9L, 10L, 11L, 13L, 15L, 16L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void internalTopicsDoNotWaitForTheThreads(int threads) {
        List<CleanablePartition> open = new ArrayList<>(List.of(endless("a"), endless("b"), endless("c")));
        CleaningConfig config = new CleaningConfig(1000, 1 << 20, 0.9, 1L << 50, threads);
        try (LogCleaner cleaning = new LogCleaner(
                () -> config, log.parts, () -> open, name -> topic, partition -> neededFrom, CompletableFuture::new)) {
            cleaning.start();
            log.scheduler.advance(10_000);
            assertThat(open).filteredOn(cleaning::isCleaning).hasSize(threads);

            open.add(endless("__consumer_offsets"));
            log.scheduler.advance(1000);
            assertThat(open)
                    .filteredOn(cleaning::isCleaning)
                    .extracting(partition -> partition.id().topic())
                    .hasSize(threads + 1)
                    .contains("__consumer_offsets");
        }
    }

    /** A partition whose passes never end. */
    private CleanablePartition endless(String name) {
        return (CleanablePartition) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CleanablePartition.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id" -> new TopicIdPartition(Uuid.ONE_UUID, 0, name);
                    case "abortedTransactions" -> new CompletableFuture<>();
                    default -> method.invoke(log.partition, arguments);
                });
    }

    @Test
    void aDeniedPassIsNotTakenForDamage() {
        log.manifest.beforeReplace = () -> {
            throw new FreshetException(ErrorKind.DENIED, "The KMS key is disabled");
        };

        assertThat(OwnLog.await(cleaning().round())).isFalse();

        assertThat(count("failures")).isZero();
    }

    @Test
    void aPassThatRetentionOvertakesIsNoFailure() {
        log.manifest.beforeReplace = () -> {
            log.logStartOffset = 5;
            throw new FreshetException(ErrorKind.INVALID, "Offset 0 was deleted");
        };

        assertThat(OwnLog.await(cleaning().round())).isFalse();

        assertThat(count("failures")).isZero();
    }

    @Test
    void erasingAPartOfABatchLeavesItsTombstonesToTheCleaner() {
        ByteBuffer batch = MemoryRecords.withRecords(
                        10, Compression.gzip().build(), keyed("erased", new byte[1]), keyed("deleted", null))
                .buffer();

        ByteBuffer left = new TrimmedBatches(11).apply(batch);

        RecordBatch parsed = MemoryRecords.readableRecords(left.duplicate()).firstBatch();
        assertThat(parsed.deleteHorizonMs()).isEmpty();
        assertThat(parsed).extracting(record -> record.offset()).containsExactly(11L);
        assertThat(new TrimmedBatches(11).apply(left)).isEqualTo(left);
    }

    @Test
    void leavesTheSegmentsThatALinkNeeds() {
        log.keptFrom = 7;

        try (LogCleaner cleaning = cleaning()) {
            cleaning.start();
            log.scheduler.advance(1000);
        }

        assertThat(log.cleanedEndOffset).isEqualTo(5);
    }

    @Test
    void leavesTheSegmentsThatTheGuardNeeds() {
        try (LogCleaner cleaning = cleaning()) {
            neededFrom = 0;
            cleaning.start();
            log.scheduler.advance(1000);
            assertThat(batchesLeft()).isEqualTo(10);

            neededFrom = 7;
            log.scheduler.advance(1000);
            assertThat(batchesLeft()).isEqualTo(6);

            neededFrom = 10;
            log.scheduler.advance(1000);
            assertThat(batchesLeft()).isOne();
        }
    }

    /** A delete horizon makes the timestamp of every record in the batch longer. */
    @Test
    void keepsTheBatchesAfterOneThatGrows() {
        SimpleRecord[] tombstones = new SimpleRecord[100];
        Arrays.setAll(tombstones, i -> keyed("deleted-" + i, null));

        clean(
                111,
                MemoryRecords.withRecords(10, Compression.NONE, tombstones).buffer(),
                MemoryRecords.withRecords(110, Compression.NONE, keyed("last", new byte[1]))
                        .buffer());

        assertThat(log.batches(Long.MAX_VALUE))
                .extracting(batch -> batch.getLong(batch.position()))
                .containsExactly(9L, 10L, 110L);
    }

    @Test
    void compactsABatchWithMillionsOfHeadersWithoutLoadingThem() {
        Header[] headers = new Header[3_000_000];
        Arrays.fill(headers, new RecordHeader("", (byte[]) null));
        SimpleRecord wide = keyed("wide", new byte[1], headers);
        SimpleRecord narrow = keyed("key", new byte[2], new RecordHeader("name", new byte[3]));
        Compression zstd = Compression.zstd().build();
        ByteBuffer batch = MemoryRecords.withRecords(10, zstd, keyed("wide", new byte[4]), wide, narrow)
                .buffer();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocatedBefore = threads.getCurrentThreadAllocatedBytes();

        clean(13, batch);

        assertThat(threads.getCurrentThreadAllocatedBytes() - allocatedBefore).isLessThan(150L << 20);
        List<ByteBuffer> left = log.batches(Long.MAX_VALUE);
        assertThat(left).hasSize(1);
        MemoryRecords records = MemoryRecords.readableRecords(left.get(0));
        records.batches().forEach(RecordBatch::ensureValid);
        try (MemoryRecordsBuilder builder =
                MemoryRecords.builder(ByteBuffer.allocate(1024), zstd, TimestampType.CREATE_TIME, 10)) {
            builder.appendWithOffset(11, wide);
            builder.appendWithOffset(12, narrow);
            assertThat(Arrays.equals(decompressed(records), decompressed(builder.build())))
                    .isTrue();
        }
    }

    private static byte[] decompressed(MemoryRecords records) {
        DefaultRecordBatch batch = (DefaultRecordBatch) records.firstBatch();
        try (InputStream in = batch.recordInputStream(BufferSupplier.NO_CACHING)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void cleansWhatIsDueAndThenRests() {
        LogCleaner cleaning = cleaning();
        cleaning.start();
        assertThat(batchesLeft()).isEqualTo(10);
        log.scheduler.advance(1000);
        assertThat(batchesLeft()).isOne();
        assertThat(log.cleanedEndOffset).isEqualTo(10);
        assertThat(log.replacedUpTo).isEqualTo(10);
        assertThat(count("passes")).isOne();
        log.scheduler.advance(100_000);
        assertThat(count("passes")).isOne();
        segment(3);
        log.clock.nowMs += 1000;
        log.scheduler.advance(1000);
        assertThat(batchesLeft()).isOne();
        assertThat(count("passes")).isEqualTo(2);
        cleaning.close();
        assertThat(log.scheduler.taskCount()).isZero();
    }

    @Test
    void recordsInNoObjectAreUploadedWhenTheTopicWantsThemCleaned() {
        LogCleaner cleaning = cleaning();
        cleaning.start();
        log.scheduler.advance(1000);
        log.highWatermark = nextOffset + 4;
        tailBatches = 4;
        log.clock.nowMs += 1000;
        log.scheduler.advance(1000);
        assertThat(uploads).isOne();
        log.clock.nowMs += 1000;
        log.scheduler.advance(1000);
        assertThat(batchesLeft()).isOne();
        assertThat(log.cleanedEndOffset).isEqualTo(14);

        topic = new LogConfig(Map.of("cleanup.policy", "compact", "segment.ms", "5000"));
        log.highWatermark = nextOffset + 4;
        for (int seconds = 1; seconds <= 4; seconds++) {
            log.clock.nowMs += 1000;
            log.scheduler.advance(1000);
            assertThat(uploads).as("uploads after %d s", seconds).isOne();
        }
        log.clock.nowMs += 1000;
        log.scheduler.advance(1000);
        assertThat(uploads).isEqualTo(2);
        cleaning.close();
    }

    @Test
    void topicsWithoutCompactionAreLeftAlone() {
        topic = new LogConfig(Map.of("cleanup.policy", "delete", "segment.ms", "1"));
        assertThat(OwnLog.await(cleaning().round())).isFalse();
        assertThat(batchesLeft()).isEqualTo(10);
    }

    @Test
    void theTrailerShowsTheNextOwnerWhatIsClean() {
        assertThat(OwnLog.await(cleaning().round())).isTrue();
        StreamSegment last = log.manifest.segments.get(log.manifest.segments.size() - 1);
        assertThat(CleanablePartition.cleanedEndOffset(OwnLog.await(log.rewriter.checkpoint(last))))
                .isEqualTo(10);
        log.cleanedEndOffset = 0;
        LogCleaner afterRestart = cleaning();
        assertThat(OwnLog.await(afterRestart.round())).as("it looked for work").isTrue();
        assertThat(log.cleanedEndOffset).isEqualTo(10);
        assertThat(count("passes")).isOne();
        assertThat(OwnLog.await(afterRestart.round())).isFalse();
    }

    @Test
    void aRejectedPassMovesNothingAndIsRepeated() {
        List<StreamSegment> before = List.copyOf(log.manifest.segments);
        log.manifest.beforeReplace = () -> {
            log.manifest.segments.clear();
            before.forEach(old -> log.manifest.segments.add(new StreamSegment(
                    old.streamId(),
                    old.startOffset(),
                    old.endOffset(),
                    old.objectId() + 1000,
                    old.sizeBytes(),
                    -1,
                    -1)));
        };
        LogCleaner cleaning = cleaning();
        assertThat(OwnLog.await(cleaning.round())).isFalse();
        assertThat(log.cleanedEndOffset).isZero();
        assertThat(count("refused")).isOne();
        log.manifest.beforeReplace = () -> {};
        log.manifest.segments.clear();
        log.manifest.segments.addAll(before);
        assertThat(OwnLog.await(cleaning.round())).isTrue();
        assertThat(log.cleanedEndOffset).isEqualTo(10);
    }

    @Test
    void aDamagedObjectIsLeftAloneForAnHourOrUntilARepair() {
        StreamSegment first = log.manifest.segments.get(0);
        ByteBuffer garbage = ByteBuffer.allocate(5000);
        OwnLog.await(log.store.put(ObjectKeys.dataKey(first.objectId()), List.of(garbage)));
        LogCleaner cleaning = cleaning();
        assertThat(OwnLog.await(cleaning.round())).isFalse();
        assertThat(count("failures")).isOne();
        assertThat(log.meters.get("freshet.cleaning.quarantined").gauge().value())
                .isZero();
        assertThat(OwnLog.await(cleaning.round())).isFalse();
        assertThat(count("failures")).as("not tried again").isOne();
        assertThat(log.meters.get("freshet.cleaning.quarantined").gauge().value())
                .isOne();
        log.clock.nowMs += 3_600_001;
        OwnLog.await(cleaning.round());
        assertThat(count("failures")).isEqualTo(2);
        log.rewriteCount++;
        OwnLog.await(cleaning.round());
        assertThat(count("failures")).isEqualTo(3);
    }
}
