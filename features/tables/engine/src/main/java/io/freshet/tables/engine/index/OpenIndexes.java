// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a bounded number of indexes open, and never closes one that is in use. Thread-safe. */
final class OpenIndexes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenIndexes.class);

    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);

    private final IndexDirectory directory;
    private final boolean isTemporary;
    private final int maxOpen;
    private final Clock clock;

    /** The least recently used first. */
    private final Map<String, Open> open = new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable IndexMemory memory;

    /** Including those that are no longer in {@link #open} but still in use. */
    private int stores;

    private long cleanedMs;
    private volatile boolean isClosed;

    /** One open database. Each user must {@link #release} it. */
    final class Open {
        private final String name;
        private final IndexStore store;
        private @Nullable KeyIndex index;
        private int users;
        private long usedMs;
        private boolean isRemoved;
        private boolean isDiscarded;

        /** Held while the index changes, or must not change. */
        final ReentrantLock lock = new ReentrantLock();

        private Open(String name, IndexStore store) {
            this.name = name;
            this.store = store;
        }

        IndexStore store() {
            return store;
        }

        /** The caller holds {@link #lock}. */
        KeyIndex index() throws RocksDBException {
            if (index == null) {
                index = new KeyIndex(store, OpenIndexes.this::requireWritable);
            }
            return index;
        }

        /** Loads the state from the store again, after a failure that may have left it partly updated. */
        void reload() {
            index = null;
        }
    }

    /** @param maxOpen may be exceeded by indexes that are in use */
    OpenIndexes(IndexDirectory directory, boolean isTemporary, int maxOpen, Clock clock) {
        this.directory = directory;
        this.isTemporary = isTemporary;
        this.maxOpen = maxOpen;
        this.clock = clock;
    }

    private void requireWritable() {
        requireOpen();
        directory.requireSpace();
    }

    private void requireOpen() {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The table writer is shutting down");
        }
    }

    /** Empty if there is no such index and {@code creates} is false. */
    synchronized Optional<Open> acquire(String name, boolean creates) {
        requireOpen();
        cleanUp();
        Open found = open.get(name);
        if (found != null && !found.store.exists()) {
            remove(found, true);
            found = null;
        }
        if (found == null) {
            IndexMemory shared = memory == null ? new IndexMemory() : memory;
            memory = shared;
            Optional<IndexStore> store = directory.open(name, shared);
            if (store.isEmpty() && !creates) {
                return Optional.empty();
            }
            found = new Open(name, store.orElseGet(() -> directory.create(name, shared)));
            open.put(name, found);
            stores++;
        }
        found.users++;
        return Optional.of(found);
    }

    synchronized void release(Open index) {
        index.users--;
        index.usedMs = clock.wallMs();
        directory.touch(index.store.directory());
        closeIfUnused(index);
        open.values().stream()
                .filter(one -> one.users == 0)
                .limit(Math.max(0, open.size() - maxOpen))
                .toList()
                .forEach(one -> remove(one, false));
    }

    /** Closes the index once it is no longer in use. */
    synchronized void remove(Open index, boolean deletesFiles) {
        index.isDiscarded |= deletesFiles;
        if (!index.isRemoved) {
            index.isRemoved = true;
            open.remove(index.name);
            closeIfUnused(index);
        }
    }

    synchronized void discard(String name) {
        Open index = open.get(name);
        if (index != null) {
            remove(index, true);
        }
        directory.delete(name);
    }

    private void closeIfUnused(Open index) {
        if (!index.isRemoved || index.users > 0) {
            return;
        }
        index.store.close();
        stores--;
        if (index.isDiscarded) {
            IndexDirectory.delete(index.store.directory());
        } else {
            directory.touch(index.store.directory());
        }
        freeIfClosed();
    }

    /** Deletes the indexes that have not been used for a day. Does nothing if it has done so recently. */
    synchronized void cleanUp() {
        long nowMs = clock.wallMs();
        if (isTemporary || isClosed || Math.abs(nowMs - cleanedMs) < CLEANUP_INTERVAL.toMillis()) {
            return;
        }
        cleanedMs = nowMs;
        for (Open index : List.copyOf(open.values())) {
            if (index.users == 0 && nowMs - index.usedMs > IndexDirectory.RETENTION.toMillis()) {
                LOG.info("Deleting the unused key index {}", index.store.directory());
                remove(index, true);
            }
        }
        directory.deleteExpired();
    }

    /** An index that is in use fails its next write, and is closed when it is released. */
    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(open.values()).forEach(index -> remove(index, isTemporary));
        freeIfClosed();
    }

    private void freeIfClosed() {
        if (isClosed && stores == 0 && memory != null) {
            memory.close();
            memory = null;
            if (isTemporary) {
                directory.deleteAll();
            }
        }
    }
}
