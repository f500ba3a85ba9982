// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.TableSize;
import io.freshet.metadata.record.RowsRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * The tables of streams, manifests and objects. The metadata thread alone writes; any thread may read.
 *
 * <p>A write carries the log offset up to which it is the fold of the log. RocksDB keeps no log of its own: what a crash
 * takes away, all tables back to one offset since they are written to files together, comes back from the metadata log.
 */
public final class ManifestStore implements AutoCloseable {
    private static final byte[] APPLIED = "applied".getBytes(StandardCharsets.UTF_8);
    private static final byte[] CLUSTER = "cluster".getBytes(StandardCharsets.UTF_8);
    private static final OffsetAndEpoch NOTHING = new OffsetAndEpoch(-1, 0);
    private static final byte[] AFTER_ALL_KEYS = HexFormat.of().parseHex("ff".repeat(64));
    static final byte[] NEXT_IDS = "next-ids".getBytes(StandardCharsets.UTF_8);

    /** Ends the value of APPLIED. Earlier releases do not maintain the derived values, and omit it with their first write. */
    private static final byte COUNTED = 1;

    private static final int APPLIED_BYTES = 14;

    private final RocksTables tables;
    private final RowCounter counting;
    private final RecentRows recent = new RecentRows();
    private final AtomicLongArray versions = new AtomicLongArray(Table.ALL.length);
    private final @Nullable ManifestCoverage coverage;
    private volatile OffsetAndEpoch applied;
    private @Nullable LongConsumer objectListener;

    /** A copy for metrics, which may also be read during and after {@link #close()}. */
    private volatile ObjectTotals objectTotals;

    private ManifestStore(RocksTables tables, boolean isPartial) {
        this.tables = tables;
        counting = new RowCounter(this, tables);
        coverage = isPartial ? new ManifestCoverage(this) : null;
        objectTotals = readObjectTotals();
        byte[] stored = read(Table.META, APPLIED);
        applied = stored == null ? NOTHING : decodeApplied(Rows.open(stored));
    }

    /**
     * Opens or makes the database in {@code directory}. One that belongs to another cluster is emptied (the log is the truth).
     *
     * @throws FreshetException UNAVAILABLE if another process has it open or it cannot be opened
     */
    public static ManifestStore open(Path directory, String clusterId) {
        return open(directory, clusterId, false);
    }

    /**
     * Opens a partial store. It keeps neither OBJECTS nor RETIRED, and only the MANIFESTS in its {@link #coverage()}, which is initially
     * empty. Access to anything else fails. It must not share a directory with a complete store.
     */
    public static ManifestStore openPartial(Path directory, String clusterId) {
        return open(directory, clusterId, true);
    }

    /** Deletes the database in {@code directory} if it exists. The database must not be open. */
    public static void delete(Path directory) {
        try {
            RocksTables.delete(directory);
        } catch (RocksDBException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot delete the obsolete manifest store in " + directory + ": " + e.getMessage()
                            + "; check the directory permissions and that no other process has it open",
                    e);
        }
    }

    private static ManifestStore open(Path directory, String clusterId, boolean isPartial) {
        try {
            Files.createDirectories(directory);
            ManifestStore store = new ManifestStore(RocksTables.open(directory), isPartial);
            store.adopt(clusterId);
            if (isPartial) {
                store.clear(Table.MANIFESTS); // which of them are whole is not known any more
            } else {
                store.countIfUncounted();
            }
            return store;
        } catch (RocksDBException | IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    isLocked(e)
                            ? "The metadata directory " + directory.getParent()
                                    + " is in use by another process; stop that process first, or configure a separate"
                                    + " directory for this node"
                            : "Cannot open the manifest store in " + directory + ": " + e.getMessage()
                                    + "; check the directory permissions and the disk",
                    e);
        }
    }

    private static boolean isLocked(Exception error) {
        return String.valueOf(error.getMessage()).contains("/LOCK");
    }

    private void adopt(String clusterId) {
        byte[] owner = clusterId.getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(owner, read(Table.META, CLUSTER))) {
            clear();
            tables.write(batch -> batch.put(tables.family(Table.META), CLUSTER, owner));
        }
    }

    private void countIfUncounted() {
        byte[] stored = read(Table.META, APPLIED);
        if (stored == null || stored.length < APPLIED_BYTES) {
            counting.recount();
            markApplied(applied);
        }
    }

    /** The totals of all live objects; zero if this store does not keep objects. Any thread. */
    public ObjectTotals objectTotals() {
        return objectTotals;
    }

    /** The number of rows in all manifests, from the counters of the streams. Any thread. */
    public long segmentCount() {
        long[] count = new long[1];
        readAll(Table.STREAMS, rows -> {
            for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                count[0] += Rows.Stream.decode(rows.value()).counters().segmentCount();
            }
        });
        return count[0];
    }

    ObjectTotals readObjectTotals() {
        return ObjectTotals.decode(read(Table.META, ObjectTotals.KEY));
    }

    /** Which manifests are kept; null if all are, and all other tables too. */
    public @Nullable ManifestCoverage coverage() {
        return coverage;
    }

    private boolean keeps(Table table) {
        return coverage == null || (table != Table.OBJECTS && table != Table.RETIRED);
    }

    /** False for a table that is created by its first write, until then. */
    boolean exists(Table table) {
        return tables.exists(table);
    }

    /** Whether every row of the table is kept. */
    boolean isWhole(Table table) {
        return keeps(table) && (coverage == null || table != Table.MANIFESTS);
    }

    /** A query for rows that are not kept must fail, because an empty result would be mistaken for the quorum's state. */
    void require(Table table) {
        if (!keeps(table)) {
            throw new FreshetException(
                    ErrorKind.INTERNAL,
                    "This node is an observer and does not store table " + table + "; query the quorum leader instead");
        }
    }

    /** The last log offset that the tables contain; −1 if none. */
    public long appliedOffset() {
        return applied.offset();
    }

    /** The same with the epoch in which that record was written. */
    OffsetAndEpoch applied() {
        return applied;
    }

    /** A private view with its own unwritten changes; the metadata thread's. */
    ManifestView newView() {
        return new ManifestView(this, new RowOverlay(this));
    }

    /** Empties every table and forgets the applied offset, before a snapshot is loaded or another log is followed. */
    public void clear() {
        recent.clear();
        if (coverage != null) {
            coverage.forget();
        }
        tables.write(batch -> {
            for (Table table : Table.ALL) {
                if (table != Table.META && exists(table)) {
                    deleteAll(table, batch);
                }
            }
            batch.delete(tables.family(Table.META), APPLIED);
            batch.delete(tables.family(Table.META), NEXT_IDS);
            batch.delete(tables.family(Table.META), ObjectTotals.KEY);
        });
        applied = NOTHING;
        objectTotals = readObjectTotals();
        for (Table table : Table.ALL) {
            versions.incrementAndGet(table.ordinal());
        }
    }

    private void clear(Table table) {
        tables.write(batch -> deleteAll(table, batch));
    }

    private void deleteAll(Table table, WriteBatch batch) throws RocksDBException {
        batch.deleteRange(tables.family(table), new byte[0], AFTER_ALL_KEYS);
    }

    /** Adds whole manifests, of streams that have no row here. They are no change: the applied offset stays. */
    void writeManifests(Map<Long, Collection<StreamSegment>> manifests) {
        recent.clear(Table.MANIFESTS);
        tables.write(batch -> {
            for (Map.Entry<Long, Collection<StreamSegment>> manifest : manifests.entrySet()) {
                counting.putManifest(manifest.getKey(), manifest.getValue(), batch);
            }
        });
    }

    /** Removes all rows of these streams' manifests; the applied offset stays. */
    void dropManifests(Collection<Long> streamIds) {
        recent.clear(Table.MANIFESTS);
        for (long streamId : streamIds) {
            tables.write(batch -> scanManifest(streamId, rows -> {
                for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                    batch.delete(tables.family(Table.MANIFESTS), rows.key());
                }
            }));
        }
    }

    /** Differs from what it was when rows of the table have been written since; any thread. */
    long version(Table table) {
        return versions.get(table.ordinal());
    }

    /** Adds rows from a snapshot; they count only after {@link #markApplied}. */
    void load(RowsRecord rows) {
        recent.clear();
        if (rows.isPartialMark()) {
            requireMayLoadPartial();
            return;
        }
        if (!isWhole(Table.ALL[rows.table()])) {
            return; // what is wanted of it is asked of the leader
        }
        counting.load(Table.ALL[rows.table()], rows.rows());
        versions.incrementAndGet(rows.table());
    }

    private void requireMayLoadPartial() {
        if (coverage == null) {
            throw partialDirectory("snapshot");
        }
    }

    /** A node that keeps everything has found a log or a snapshot of a broker-only node. */
    static FreshetException partialDirectory(String what) {
        return new FreshetException(
                ErrorKind.INVALID,
                "The metadata " + what + " in this directory was written by an observer and omits data that"
                        + " a controller needs. Stop this node, delete its metadata directory and reformat it; the"
                        + " node will then fetch all metadata from the leader");
    }

    void markApplied(OffsetAndEpoch last) {
        tables.write(batch -> batch.put(tables.family(Table.META), APPLIED, encodeApplied(last)));
        objectTotals = readObjectTotals();
        applied = last;
    }

    /** Has everything that was written so far written to the disk. Blocks. */
    void flush() {
        tables.flush();
    }

    /** Reports the ID of each object that a later record changes. Called by the writing thread. */
    public void watchObjects(LongConsumer listener) {
        objectListener = listener;
    }

    /** Writes the changes and the applied offset as one. */
    void write(RowOverlay changes, OffsetAndEpoch last) {
        tables.write(batch -> {
            changes.forEachChange((table, key, value) -> {
                require(table);
                if (table == Table.OBJECTS && objectListener != null) {
                    objectListener.accept(ByteBuffer.wrap(key).getLong());
                }
                if (value == null) {
                    batch.delete(tables.familyToWrite(table), key);
                } else {
                    batch.put(tables.familyToWrite(table), key, value);
                }
            });
            batch.put(tables.family(Table.META), APPLIED, encodeApplied(last));
        });
        changes.forEachChange(recent::written);
        if (changes.changedTables().contains(Table.OBJECTS)) {
            objectTotals = readObjectTotals();
        }
        changes.changedTables().forEach(table -> versions.incrementAndGet(table.ordinal()));
        applied = last; // after the versions, so that no cache is older than this offset
    }

    /** A frozen state to write a snapshot from; holds back {@link #close()} until it is closed. */
    FrozenTables freeze() {
        return FrozenTables.toReadThrough(this, tables);
    }

    /** The same for short reads here and there. */
    FrozenTables freezeForLookUps() {
        return FrozenTables.forLookUps(this, tables);
    }

    /** Bytes outside of the heap that the store occupies; 0 after close. Any thread. */
    public long memoryBytes() {
        return tables.memoryBytes();
    }

    /** What views have read or written lately; the metadata thread's. */
    RecentRows recent() {
        return recent;
    }

    /** How large each table is, by its name; reads all of them. */
    public Map<String, TableSize> tableSizes() {
        Map<String, TableSize> sizes = new TreeMap<>();
        for (Table table : Table.ALL) {
            long[] size = new long[2];
            readAll(table, rows -> {
                for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                    size[0]++;
                    size[1] += rows.key().length + rows.value().length;
                }
            });
            sizes.put(table.name(), new TableSize(size[0], size[1]));
        }
        return sizes;
    }

    byte @Nullable [] get(Table table, byte[] key) {
        require(table);
        return read(table, key);
    }

    private byte @Nullable [] read(Table table, byte[] key) {
        return exists(table) ? tables.call(rocks -> rocks.get(tables.family(table), key)) : null;
    }

    /** Many rows in one native call; null stands for one that is not there. */
    List<byte @Nullable []> get(Table table, List<byte[]> keys) {
        require(table);
        if (keys.isEmpty()) {
            return List.of(); // which RocksDB does not take
        }
        return tables.call(rocks -> rocks.multiGetAsList(Collections.nCopies(keys.size(), tables.family(table)), keys));
    }

    /** Runs {@code reader} over the table; the iterator is valid only during the call. */
    void scan(Table table, RowReader reader) {
        require(table);
        readAll(table, reader);
    }

    /** As {@link #scan}, but the iterator ends with the stream, so it never steps over the deleted rows of other streams. */
    void scanManifest(long streamId, RowReader reader) {
        tables.call(rocks -> {
            try (Slice lower = new Slice(Rows.key(streamId, 0));
                    Slice upper = new Slice(Rows.key(streamId, -1));
                    ReadOptions bounds =
                            new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
                    RocksIterator rows = rocks.newIterator(tables.family(Table.MANIFESTS), bounds)) {
                reader.read(rows);
                rows.status();
            }
            return true;
        });
    }

    private void readAll(Table table, RowReader reader) {
        if (!exists(table)) {
            return;
        }
        tables.call(rocks -> {
            try (RocksIterator rows = rocks.newIterator(tables.family(table))) {
                reader.read(rows);
                rows.status();
            }
            return true;
        });
    }

    private static OffsetAndEpoch decodeApplied(ByteBuffer stored) {
        return new OffsetAndEpoch(stored.getLong(), stored.getInt());
    }

    private static byte[] encodeApplied(OffsetAndEpoch applied) {
        return ByteBuffer.allocate(APPLIED_BYTES)
                .put((byte) 0)
                .putLong(applied.offset())
                .putInt(applied.epoch())
                .put(COUNTED)
                .array();
    }

    @Override
    public void close() {
        tables.close();
    }

    /** Goes through rows. */
    interface RowReader {
        void read(RocksIterator rows) throws RocksDBException;
    }
}
