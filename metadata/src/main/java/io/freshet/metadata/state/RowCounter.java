// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.record.RowsRecord.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Derives {@link StreamCounters}, timestamp bounds and {@link ObjectTotals} for rows that do not come from log records: those of a
 * snapshot, of a manifest that the leader has sent, or of a database that an earlier release has written. Metadata thread.
 */
final class RowCounter {
    private static final int PAGE_ROWS = 10_000;

    private final ManifestStore store;
    private final RocksTables tables;

    RowCounter(ManifestStore store, RocksTables tables) {
        this.store = store;
        this.tables = tables;
    }

    /** Writes and counts the next rows of a snapshot, in which all streams precede the manifests. */
    void load(Table table, List<Row> rows) {
        tables.write(batch -> {
            if (table == Table.MANIFESTS) {
                countSegments(rows, false, batch);
                return;
            }
            for (Row row : rows) {
                // After a rollback, an earlier release copies the counters of idle streams into its snapshots.
                batch.put(tables.familyToWrite(table), row.key(), Rows.withoutDerived(table, row.value()));
            }
            if (table == Table.OBJECTS) {
                countObjects(rows, batch);
            }
        });
    }

    /** Adds a complete manifest, in offset order, to {@code batch}. */
    void putManifest(long streamId, Iterable<StreamSegment> segments, WriteBatch batch) throws RocksDBException {
        StreamCounters counters = StreamCounters.NONE;
        for (StreamSegment segment : segments) {
            counters = counters.plus(segment);
            batch.put(
                    tables.family(Table.MANIFESTS),
                    Rows.key(streamId, segment.startOffset()),
                    Rows.encodeSegment(segment, counters.timestampBoundMs()));
        }
        putCounters(streamId, counters, batch);
    }

    /** Counts all stored rows again, one page at a time. */
    void recount() {
        tables.write(batch -> batch.delete(tables.family(Table.META), ObjectTotals.KEY));
        forEachPage(
                Table.STREAMS,
                page -> tables.write(batch -> {
                    for (Row row : page) {
                        batch.put(
                                tables.family(Table.STREAMS),
                                row.key(),
                                Rows.withoutDerived(Table.STREAMS, row.value()));
                    }
                }));
        forEachPage(Table.MANIFESTS, page -> tables.write(batch -> countSegments(page, true, batch)));
        forEachPage(Table.OBJECTS, page -> tables.write(batch -> countObjects(page, batch)));
    }

    private void forEachPage(Table table, Consumer<List<Row>> counter) {
        store.scan(table, rows -> {
            List<Row> page = new ArrayList<>();
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                page.add(new Row(rows.key(), rows.value()));
                if (page.size() == PAGE_ROWS) {
                    counter.accept(page);
                    page.clear();
                }
            }
            counter.accept(page);
        });
    }

    /** @param areStored whether a row needs to be written only if its bound changes */
    private void countSegments(List<Row> rows, boolean areStored, WriteBatch batch) throws RocksDBException {
        long streamId = -1;
        StreamCounters counters = StreamCounters.NONE;
        for (Row row : rows) {
            StreamSegment segment = Rows.decodeSegment(row.key(), row.value());
            if (segment.streamId() != streamId) {
                putCounters(streamId, counters, batch);
                streamId = segment.streamId();
                byte[] stream = store.get(Table.STREAMS, Rows.key(streamId));
                counters = stream == null
                        ? StreamCounters.NONE
                        : Rows.Stream.decode(stream).counters();
            }
            counters = counters.plus(segment);
            byte[] value = Rows.encodeSegment(segment, counters.timestampBoundMs());
            if (!areStored || !Arrays.equals(value, row.value())) {
                batch.put(tables.family(Table.MANIFESTS), row.key(), value);
            }
        }
        putCounters(streamId, counters, batch);
    }

    private void putCounters(long streamId, StreamCounters counters, WriteBatch batch) throws RocksDBException {
        byte[] key = Rows.key(streamId);
        byte[] stored = store.get(Table.STREAMS, key);
        if (stored != null) {
            byte[] value = Rows.Stream.decode(stored).with(counters).encode();
            batch.put(tables.family(Table.STREAMS), key, value);
            store.recent().written(Table.STREAMS, key, null);
        }
    }

    private void countObjects(List<Row> rows, WriteBatch batch) throws RocksDBException {
        ObjectTotals totals = store.readObjectTotals();
        for (Row row : rows) {
            Rows.StoredObject object = Rows.StoredObject.decode(row.value());
            totals = object.liveSegments() > 0 ? totals.plus(1, object.sizeBytes()) : totals;
        }
        batch.put(tables.family(Table.META), ObjectTotals.KEY, totals.encode());
    }
}
