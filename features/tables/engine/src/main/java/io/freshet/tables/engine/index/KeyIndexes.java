// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.rows.KeyColumns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.NotFoundException;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key indexes of one process. Each is a cache of one snapshot of one table: deleting it is always safe. Thread-safe.
 */
public final class KeyIndexes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyIndexes.class);

    private static final long RESERVE_BYTES = 256L << 20;
    private static final int MAX_OPEN = 32;

    /** A scan waits so long for a commit to end, because the index is between two snapshots for a part of it. */
    private static final long SCAN_WAIT_SECONDS = 10;

    private final IndexDirectory directory;
    private final OpenIndexes open;
    private final Randomness randomness;

    /** Receives the entries of an index. */
    @FunctionalInterface
    public interface EntryVisitor {
        /** @param key see {@link IndexKeys#encode} */
        void accept(byte[] key, String dataFile, long position);
    }

    @FunctionalInterface
    interface Use<T> {
        T apply(KeyIndex index) throws IOException, RocksDBException;
    }

    KeyIndexes(Path root, boolean isTemporary, long reserveBytes, Clock clock, Randomness randomness) {
        directory = new IndexDirectory(root, reserveBytes, clock, randomness);
        open = new OpenIndexes(directory, isTemporary, MAX_OPEN, clock);
        this.randomness = randomness;
    }

    /** Indexes that stay in {@code directory}, which is created on first use. Several processes may share it. */
    public static KeyIndexes in(Path directory, Clock clock) {
        return new KeyIndexes(directory, false, RESERVE_BYTES, clock, Randomness.secure());
    }

    /** Indexes in a temporary directory, which is created on first use and deleted by {@link #close}. */
    public static KeyIndexes temporary() {
        Randomness randomness = Randomness.secure();
        Path directory =
                IndexDirectory.temporaryRoot(Path.of(System.getProperty("java.io.tmpdir")), Clock.system(), randomness);
        return new KeyIndexes(directory, true, RESERVE_BYTES, Clock.system(), randomness);
    }

    /**
     * Commits like {@link CommitStream#commit(TablePosition, StreamHead, TableChange)}. If the table uses {@link DeleteMode#positions}, the
     * equality deletes of {@code change} are replaced by deletes of the positions of those keys, and their files are deleted once the commit
     * has succeeded. INVALID if the table has two rows with one key, or the disk is full.
     */
    public Optional<TablePosition> commit(Table table, TablePosition from, StreamHead to, TableChange change) {
        return commit(table, from, to, change, progress -> {});
    }

    /** The same with reports about the index. */
    public Optional<TablePosition> commit(
            Table table, TablePosition from, StreamHead to, TableChange change, Consumer<IndexProgress> listener) {
        boolean hasKeys = !change.deletes().isEmpty();
        Optional<TablePosition> after = hasKeys
                ? new UpsertCommit(this, table, change, randomness, listener).run(from, to)
                : new CommitStream(table).commit(from, to, change);
        if (after.isPresent()
                && (hasKeys || from.snapshotId() == null || change.effects().isTruncating())) {
            try {
                update(table, () -> false, listener);
            } catch (RuntimeException e) { // the commit has succeeded, and the next one reports a lasting problem
                LOG.info("Failed to update the key index of {} after a commit: {}", table.name(), e.toString());
            }
        }
        return after;
    }

    /**
     * Brings the index to the snapshot that {@code table} has, if it uses {@link DeleteMode#positions}. A commit does so too, but cannot stop.
     *
     * @return false if it has stopped early; the work so far is kept
     */
    public boolean update(Table table, BooleanSupplier isStopped, Consumer<IndexProgress> listener) {
        Snapshot snapshot = table.currentSnapshot();
        if (snapshot == null
                || DeleteMode.of(table) != DeleteMode.positions
                || !KeyColumns.of(table).isPresent()) {
            return true;
        }
        return use(table, index -> index.follow(table, snapshot, isStopped, listener));
    }

    /** Runs {@code use} with exclusive access, and once more with a new index if the first one is damaged. */
    <T> T use(Table table, Use<T> use) {
        for (boolean isNew = false; ; isNew = true) {
            OpenIndexes.Open index = open.acquire(nameOf(table), true).orElseThrow();
            index.lock.lock();
            try {
                T result = use.apply(index.index());
                rest(index);
                return result;
            } catch (RocksDBException e) {
                boolean isFull = IndexDirectory.isFull(e);
                open.remove(index, !isFull);
                if (isFull || isNew) {
                    throw directory.unusable(e);
                }
                LOG.warn("Discarding the damaged key index of {}: {}", table.name(), e.getMessage());
            } catch (IOException | UncheckedIOException | NotFoundException e) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, "Cannot read the files of " + table.name() + ": " + e.getMessage(), e);
            } catch (Error e) {
                index.reload();
                throw e;
            } finally {
                index.lock.unlock();
                open.release(index);
            }
        }
    }

    private static void rest(OpenIndexes.Open index) {
        try {
            index.store().rest();
        } catch (RocksDBException e) { // the next write fails too
            LOG.debug("Failed to flush the key index {}", index.store().directory(), e);
        }
    }

    /**
     * Visits the stored entries of live rows, from one consistent view. Commits continue meanwhile.
     *
     * @return the snapshot of that view; empty, without any visit, if this process has no complete index of the table
     */
    public OptionalLong scan(Table table, EntryVisitor visitor) {
        Optional<OpenIndexes.Open> found = open.acquire(nameOf(table), false);
        if (found.isEmpty()) {
            return OptionalLong.empty();
        }
        OpenIndexes.Open index = found.get();
        try (IndexStore.View view = viewBetweenUpdates(index)) {
            IndexStore.State state = view.state();
            Long snapshotId = state.header().snapshotId();
            if (snapshotId == null) {
                return OptionalLong.empty();
            }
            Map<Integer, IndexedFile> files = new HashMap<>();
            state.files().values().forEach(file -> files.put(file.number(), file));
            view.forEachEntry((key, entry) -> {
                IndexedFile file = files.get(entry.file());
                if (file != null && file.isLive(entry.position())) {
                    visitor.accept(key, file.location(), entry.position());
                }
            });
            return OptionalLong.of(snapshotId);
        } catch (RocksDBException e) {
            open.remove(index, true);
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The key index of " + table.name() + " was damaged (" + e.getMessage()
                            + "); the next commit rebuilds it",
                    e);
        } finally {
            open.release(index);
        }
    }

    private static IndexStore.View viewBetweenUpdates(OpenIndexes.Open index) {
        try {
            if (index.lock.tryLock(SCAN_WAIT_SECONDS, TimeUnit.SECONDS)) {
                try {
                    return index.store().newView();
                } finally {
                    index.lock.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return index.store().newView();
    }

    /** Deletes the table's index. The next commit rebuilds it. */
    public void discard(Table table) {
        open.discard(nameOf(table));
    }

    /** Deletes the indexes that have not been used for a day. Cheap enough to call often. */
    public void cleanUp() {
        open.cleanUp();
    }

    /** A draft has the UUID of its real table. */
    private static String nameOf(Table table) {
        boolean isDraft = ((HasTableOperations) table).operations() instanceof DraftTable;
        return table.uuid() + (isDraft ? "-draft" : "");
    }

    @Override
    public void close() {
        open.close();
    }
}
