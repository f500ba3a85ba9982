// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.SegmentReplacement.NewObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.TableSize;
import io.freshet.metadata.record.FreshetRecord;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.metadata.record.RemoveStreamRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord.RemovedSegment;
import io.freshet.metadata.record.RowsRecord;
import io.freshet.metadata.record.RowsRecord.Row;
import io.freshet.metadata.record.StreamRecord;
import io.freshet.metadata.record.TrimStreamRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Counters and searches by timestamp equal a scan of the rows, however the rows came into the store. */
class ManifestCountersTest {
    private static final int STREAMS = 3;
    private static final int ALL = Integer.MAX_VALUE;
    private static final Uuid TOPIC = new Uuid(1, 2);

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private ManifestStore store;
    private ManifestStore partialStore;
    private ClusterState state;
    private ClusterState partial;
    private long nextOffset;
    private long nextObjectId = 1;
    private long nowMs = 1_000;

    @BeforeEach
    void createStreams() {
        open();
        partialStore = ManifestStore.openPartial(directory.resolve("partial"), "cluster");
        partial = new ClusterState(partialStore);
        for (int stream = 1; stream <= STREAMS; stream++) {
            apply(List.of(new StreamRecord(stream, TOPIC, stream)));
        }
    }

    private void open() {
        store = ManifestStore.open(directory.resolve("whole"), "cluster");
        state = new ClusterState(store);
    }

    @AfterEach
    void close() {
        store.close();
        partialStore.close();
    }

    @Test
    void followTheLog() {
        for (int i = 0; i < 60; i++) {
            change(10);
            requireExact(store, state.manifests());
            requireExactManifests(partial.manifests());
        }
    }

    @Test
    void areDerivedFromASnapshot() {
        change(300);
        commit(1, 2_500);
        List<ApiMessageAndVersion> records = new ArrayList<>();
        try (ClusterState.FrozenState frozen = state.freeze()) {
            frozen.forEachOwnRecord(records::add);
        }

        state.load(List.of(Batch.data(0, 1, 0, 100, records)).iterator(), new OffsetAndEpoch(++nextOffset, 1), 0);

        requireExact(store, state.manifests());
        change(100);
        requireExact(store, state.manifests());
    }

    @Test
    void areNotDoubledByASnapshotThatAnEarlierReleaseWroteAfterARollback() {
        change(100);
        List<Row> streamsWithCounters = new ArrayList<>();
        store.scan(Table.STREAMS, rows -> {
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                streamsWithCounters.add(new Row(rows.key(), rows.value()));
            }
        });
        List<ApiMessageAndVersion> records = new ArrayList<>();
        try (ClusterState.FrozenState frozen = state.freeze()) {
            frozen.forEachOwnRecord(record -> records.add(
                    record.message() instanceof RowsRecord rows && rows.table() == Table.STREAMS.ordinal()
                            ? new RowsRecord(rows.table(), streamsWithCounters).versioned()
                            : record));
        }

        state.load(List.of(Batch.data(0, 1, 0, 100, records)).iterator(), new OffsetAndEpoch(++nextOffset, 1), 0);

        requireExact(store, state.manifests());
    }

    @Test
    void areDerivedFromAManifestThatTheLeaderSends() {
        change(100);
        ManifestCoverage coverage = Objects.requireNonNull(partialStore.coverage());
        coverage.release(List.of(1L));
        change(100);

        coverage.begin(1, nextOffset - 1).addPage(state.manifests().segments(1, 0, ALL), nextOffset - 1, true);
        coverage.settle(nextOffset - 1);

        requireExactManifests(partial.manifests());
        change(100);
        requireExactManifests(partial.manifests());
    }

    @Test
    void areDerivedAgainAfterAnEarlierReleaseHasWritten() throws RocksDBException {
        change(300);
        commit(2, 12_000);
        store.close();
        try (RocksTables tables = RocksTables.open(directory.resolve("whole"))) {
            // Stream 1 keeps its counters, as if the earlier release had not written it.
            for (Table table : List.of(Table.STREAMS, Table.MANIFESTS)) {
                try (RocksIterator rows = tables.db().newIterator(tables.family(table))) {
                    for (rows.seek(Rows.key(2L)); rows.isValid(); rows.next()) {
                        tables.db().put(tables.family(table), rows.key(), Rows.withoutDerived(table, rows.value()));
                    }
                }
            }
            byte[] applied = "applied".getBytes(StandardCharsets.UTF_8);
            tables.db().put(applied, Arrays.copyOf(tables.db().get(applied), 13));
        }

        open();

        assertThat(store.appliedOffset()).isEqualTo(nextOffset - 1);
        requireExact(store, state.manifests());
    }

    @Test
    void aLargeDeletionOfAnEarlierReleaseIsWrittenInParts() {
        commit(1, 101_000);
        commit(2, 10);
        long writesBefore = store.version(Table.MANIFESTS);

        apply(List.of(new RemoveStreamRecord(1, nowMs), new RemoveStreamRecord(2, nowMs)));

        assertThat(store.version(Table.MANIFESTS) - writesBefore).isEqualTo(2);
        assertThat(state.manifests().streamIds(0, ALL)).containsExactly(3L);
        assertThat(store.objectTotals()).isEqualTo(new ObjectTotals(0, 0));
    }

    private void change(int count) {
        for (int i = 0; i < count; i++) {
            long stream = 1L + random.nextInt(STREAMS);
            List<StreamSegment> rows = state.manifests().segments(stream, 0, 40);
            int choice = random.nextInt(10);
            if (choice < 6 || rows.isEmpty()) {
                commit(stream, 1 + random.nextInt(3));
            } else if (choice == 6) {
                long offset = rows.get(random.nextInt(rows.size())).endOffset() - random.nextInt(3);
                apply(List.of(new TrimStreamRecord(stream, offset, nowMs)));
            } else {
                int from = random.nextInt(rows.size());
                replace(rows.subList(from, Math.min(rows.size(), from + 1 + random.nextInt(4))));
            }
        }
    }

    private void commit(long stream, int count) {
        List<StreamSegment> segments = new ArrayList<>();
        long offset = state.manifests().summary(stream).endOffset();
        for (int i = 0; i < count; i++) {
            segments.add(segment(stream, offset, offset + 1 + random.nextInt(9)));
            offset = segments.get(i).endOffset();
        }
        apply(List.of(new ObjectRecord(nextObjectId++, random.nextInt(1_000), nowMs, segments)));
    }

    private void replace(List<StreamSegment> run) {
        List<StreamSegment> inserted = new ArrayList<>();
        long stream = run.get(0).streamId();
        long end = run.get(run.size() - 1).endOffset();
        for (long start = run.get(0).startOffset();
                start < end;
                start = inserted.get(inserted.size() - 1).endOffset()) {
            inserted.add(segment(stream, start, Math.min(end, start + 1 + random.nextInt(30))));
        }
        List<RemovedSegment> removed = run.stream()
                .map(old -> new RemovedSegment(stream, old.startOffset(), old.objectId()))
                .toList();
        apply(List.of(new ReplaceSegmentsRecord(nowMs, List.of(new NewObject(nextObjectId++, 77)), removed, inserted)));
    }

    /** Timestamps mostly increase; some are missing, late or early. */
    private StreamSegment segment(long stream, long startOffset, long endOffset) {
        nowMs += random.nextInt(5);
        long timestampMs = switch (random.nextInt(8)) {
            case 0 -> -1;
            case 1 -> nowMs - 100 + random.nextInt(200);
            default -> nowMs;
        };
        return new StreamSegment(
                stream, startOffset, endOffset, nextObjectId, random.nextInt(100), timestampMs, timestampMs);
    }

    private void apply(List<FreshetRecord> records) {
        Batch<ApiMessageAndVersion> batch = Batch.data(
                nextOffset,
                1,
                0,
                100,
                records.stream().map(FreshetRecord::versioned).toList());
        nextOffset = batch.lastOffset() + 1;
        state.apply(List.of(batch).iterator());
        partial.apply(List.of(batch).iterator());
    }

    private void requireExact(ManifestStore whole, Manifests manifests) {
        List<LiveObject> live = manifests.objects(0, ALL);
        assertThat(whole.tableSizes().get(Table.MANIFESTS.name()))
                .extracting(TableSize::rows)
                .isEqualTo(whole.segmentCount());
        assertThat(whole.objectTotals())
                .isEqualTo(new ObjectTotals(
                        live.size(),
                        live.stream().mapToLong(LiveObject::sizeBytes).sum()));
        requireExactManifests(manifests);
    }

    private void requireExactManifests(Manifests manifests) {
        LongStream.rangeClosed(1, STREAMS).forEach(stream -> {
            List<StreamSegment> rows = manifests.segments(stream, 0, ALL);
            assertThat(rows).isEqualTo(state.manifests().segments(stream, 0, ALL));
            ManifestSummary summary = manifests.summary(stream);
            assertThat(summary.segmentCount()).isEqualTo(rows.size());
            assertThat(summary.sizeBytes())
                    .isEqualTo(rows.stream().mapToLong(StreamSegment::sizeBytes).sum());
            long startOffset = rows.isEmpty() ? 0 : Math.max(0, rows.get(0).startOffset() - 2);
            for (int i = 0; i < 30; i++) {
                long from = i < 10 ? startOffset : random.nextLong(startOffset, summary.endOffset() + 2);
                long end = random.nextLong(from, summary.endOffset() + 5);
                long timestampMs = rows.isEmpty()
                        ? 0
                        : rows.get(random.nextInt(rows.size())).maxTimestampMs() + random.nextInt(2);
                assertThat(manifests.firstSegmentSince(stream, from, timestampMs))
                        .isEqualTo(rows.stream()
                                .filter(row -> row.endOffset() > from && row.maxTimestampMs() >= timestampMs)
                                .findFirst());
                assertThat(manifests.maxTimestampMs(stream, from, end))
                        .isEqualTo(rows.stream()
                                .filter(row -> row.startOffset() >= from && row.endOffset() <= end)
                                .mapToLong(StreamSegment::maxTimestampMs)
                                .max()
                                .orElse(-1));
            }
        });
    }
}
