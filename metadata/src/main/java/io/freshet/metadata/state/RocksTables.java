// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The open RocksDB database with a column family for each {@link Table}, and how it is set up. Native handles must not be touched
 * after close (that ends the process), so every call holds a permit, and {@link #close()} waits for all of them. It keeps
 * no log of its own. Any thread.
 */
final class RocksTables implements AutoCloseable {
    private static final int MAX_CALLS = 1 << 20;

    /** Of all tables together. */
    private static final long CACHE_BYTES = 64L << 20;

    /** Files are synced in chunks of this size as they are written, to limit the delay of metadata log flushes. */
    private static final long SYNC_BYTES = 1L << 20;

    /** So much of all tables together is in memory only, at most: what a restart after a crash reads from the metadata log again. */
    private static final long UNWRITTEN_BYTES = 64L << 20;

    /** Rows are found and added faster in small tables in memory. Each becomes a file, since all tables are flushed together. */
    private static final long WRITE_BUFFER_BYTES = 16L << 20;

    private static final int MAX_WRITE_BUFFERS = 12;

    /** The small files are merged into the large ones so many at a time. */
    private static final int FILES_TO_MERGE = 8;

    /**
     * RocksDB slows writes down, to seconds for a commit, from so many files on that wait for a merge, and stops them at twice as many.
     * Its own 20 come together in half a minute of many commits if a merge lasts that long; reads look into each.
     */
    private static final int FILES_TO_SLOW_DOWN = 64;

    /** The newest that release 0.5.0 can open, which a node needs for a rollback. */
    private static final int FILE_FORMAT = 6;

    /** Otherwise index blocks of evenly spaced keys get a flag, even in that format, which release 0.5.0 takes for corruption. */
    private static final double NO_UNIFORM_BLOCKS = -1;

    private final Semaphore permits = new Semaphore(MAX_CALLS);
    private final DBOptions options = new DBOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setAtomicFlush(true)
            .setKeepLogFileNum(2)
            .setDbWriteBufferSize(UNWRITTEN_BYTES)
            .setBytesPerSync(SYNC_BYTES);
    private final LRUCache cache = new LRUCache(CACHE_BYTES);
    private final ColumnFamilyOptions familyOptions = new ColumnFamilyOptions()
            .setTableFormatConfig(new BlockBasedTableConfig()
                    .setFormatVersion(FILE_FORMAT)
                    .setUniformCvThreshold(NO_UNIFORM_BLOCKS)
                    .setBlockCache(cache))
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setMaxWriteBufferNumber(MAX_WRITE_BUFFERS)
            .setLevel0FileNumCompactionTrigger(FILES_TO_MERGE)
            .setLevel0SlowdownWritesTrigger(FILES_TO_SLOW_DOWN)
            .setLevel0StopWritesTrigger(2 * FILES_TO_SLOW_DOWN);
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final List<ColumnFamilyHandle> families = new CopyOnWriteArrayList<>();
    private final RocksDB db;

    private RocksTables(Path directory) throws RocksDBException {
        try {
            boolean hasRegistry = hasFamily(directory, Table.REGISTRY);
            List<ColumnFamilyDescriptor> descriptors = Arrays.stream(Table.ALL)
                    .filter(table -> table != Table.REGISTRY || hasRegistry)
                    .map(this::descriptor)
                    .toList();
            db = RocksDB.open(options, directory.toString(), descriptors, families);
        } catch (RocksDBException e) {
            closeOptions();
            throw e;
        }
    }

    private static boolean hasFamily(Path directory, Table table) throws RocksDBException {
        if (!Files.exists(directory.resolve("CURRENT"))) {
            return false;
        }
        try (Options none = new Options()) {
            return RocksDB.listColumnFamilies(none, directory.toString()).stream()
                    .anyMatch(name -> Arrays.equals(name, table.columnFamilyName()));
        }
    }

    private ColumnFamilyDescriptor descriptor(Table table) {
        return new ColumnFamilyDescriptor(table.columnFamilyName(), familyOptions);
    }

    /** Opens or makes the database in {@code directory}, which exists. */
    static RocksTables open(Path directory) throws RocksDBException {
        RocksDB.loadLibrary();
        return new RocksTables(directory);
    }

    /** Deletes the database in {@code directory} if it exists. The database must not be open. */
    static void delete(Path directory) throws RocksDBException {
        if (!Files.exists(directory)) {
            return;
        }
        RocksDB.loadLibrary();
        try (Options none = new Options()) {
            RocksDB.destroyDB(directory.toString(), none);
        }
    }

    /** For use within a {@link #call} or between {@link #enter} and {@link #exit}. */
    RocksDB db() {
        return db;
    }

    ColumnFamilyHandle family(Table table) {
        return families.get(table.ordinal());
    }

    boolean exists(Table table) {
        return table.ordinal() < families.size();
    }

    /** As {@link #family}, but creates the last table if it does not exist. Metadata thread. */
    ColumnFamilyHandle familyToWrite(Table table) throws RocksDBException {
        if (!exists(table)) {
            synchronized (this) {
                families.add(db.createColumnFamily(descriptor(table)));
            }
        }
        return family(table);
    }

    /** Excludes the creation of a table: a flush that missed it could persist the applied offset without the table's rows. */
    synchronized void flushAll() throws RocksDBException {
        try (FlushOptions all = new FlushOptions().setWaitForFlush(true)) {
            db.flush(all, families);
        }
    }

    /** Runs {@code call} while keeping the database open. RocksDB errors are converted to CORRUPT. */
    <T extends @Nullable Object> T call(Call<T> call) {
        enter();
        try {
            return call.on(db);
        } catch (RocksDBException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "The manifest store failed: " + e.getMessage()
                            + "; stop the node, delete the manifests directory and restart the node to rebuild the"
                            + " store from the log",
                    e);
        } finally {
            exit();
        }
    }

    /** Makes all the changes that {@code changes} puts into its batch, or none. */
    void write(Changes changes) {
        call(rocks -> {
            try (WriteBatch batch = new WriteBatch()) {
                changes.addTo(batch);
                rocks.write(writeOptions, batch);
            }
            return true;
        });
    }

    /** Has everything written so far written to the disk. */
    void flush() {
        call(rocks -> {
            flushAll();
            return true;
        });
    }

    /** Holds {@link #close()} back until {@link #exit}; fails with UNAVAILABLE after it. */
    void enter() {
        if (!permits.tryAcquire()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The manifest store is closed; this node is shutting down");
        }
    }

    void exit() {
        permits.release();
    }

    /** Bytes outside of the heap that the tables occupy; 0 after close. */
    long memoryBytes() {
        if (!permits.tryAcquire()) {
            return 0;
        }
        try {
            long bytes = cache.getUsage();
            for (ColumnFamilyHandle family : families) {
                bytes += db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
                bytes += db.getLongProperty(family, "rocksdb.estimate-table-readers-mem");
            }
            return bytes;
        } catch (RocksDBException e) {
            return 0;
        } finally {
            exit();
        }
    }

    @Override
    public void close() {
        if (!options.isOwningHandle()) {
            return;
        }
        permits.acquireUninterruptibly(MAX_CALLS);
        families.forEach(ColumnFamilyHandle::close);
        db.close();
        closeOptions();
    }

    private void closeOptions() {
        writeOptions.close();
        familyOptions.close();
        cache.close();
        options.close();
    }

    /** Something to do with the open database. */
    interface Call<T extends @Nullable Object> {
        T on(RocksDB rocks) throws RocksDBException;
    }

    /** Fills a batch. */
    interface Changes {
        void addTo(WriteBatch batch) throws RocksDBException;
    }
}
