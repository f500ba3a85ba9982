// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the files that were read last open, so that reading an object in ranges opens it once. All state is guarded by
 * this object's lock; files are opened and closed outside it.
 */
final class OpenFiles implements AutoCloseable {
    private final int capacity;
    private final DirectIo directIo;
    private final LinkedHashMap<Path, Lease> leases = new LinkedHashMap<>(16, 0.75f, true);
    private long generation;
    private boolean closed;

    OpenFiles(int capacity, DirectIo directIo) {
        this.capacity = capacity;
        this.directIo = directIo;
    }

    /** The open file at {@code path}; give it back with {@link #release}. */
    Lease acquire(Path path) throws IOException {
        long seen;
        synchronized (this) {
            Lease kept = leases.get(path);
            if (kept != null) {
                kept.users++;
                return kept;
            }
            seen = generation;
        }
        Lease opened = open(path);
        Lease evicted = null;
        synchronized (this) {
            // A write or delete since 'seen' may have replaced the file: then this one serves a single read.
            if (!closed && seen == generation && !leases.containsKey(path)) {
                leases.put(path, opened);
                opened.users++;
                evicted = evictOldest();
            }
        }
        if (evicted != null) {
            release(evicted);
        }
        return opened;
    }

    private Lease open(Path path) throws IOException {
        FileChannel direct = directIo.open(path, StandardOpenOption.READ, Files.size(path));
        return direct == null
                ? new Lease(FileChannel.open(path, StandardOpenOption.READ), null)
                : new Lease(direct, directIo);
    }

    private @Nullable Lease evictOldest() {
        if (leases.size() <= capacity) {
            return null;
        }
        var oldest = leases.entrySet().iterator();
        Lease evicted = oldest.next().getValue();
        oldest.remove();
        return evicted;
    }

    /** Ends one use; the last one of a file that is no longer kept closes it. */
    void release(Lease lease) {
        boolean last;
        synchronized (this) {
            last = --lease.users == 0;
        }
        if (last) {
            lease.close();
        }
    }

    /** Forgets {@code path} because what it names has changed. */
    void invalidate(Path path) {
        Lease old;
        synchronized (this) {
            generation++;
            old = leases.remove(path);
        }
        if (old != null) {
            release(old);
        }
    }

    @Override
    public void close() {
        List<Lease> all;
        synchronized (this) {
            closed = true;
            all = new ArrayList<>(leases.values());
            leases.clear();
        }
        all.forEach(this::release);
    }

    /** An open file with the number of its users; the cache itself counts as one. */
    static final class Lease {
        private final FileChannel channel;
        /** Null if the file is read through the page cache. */
        private final @Nullable DirectIo directIo;

        private int users = 1;

        private Lease(FileChannel channel, @Nullable DirectIo directIo) {
            this.channel = channel;
            this.directIo = directIo;
        }

        /** As {@link FileChannel#read(ByteBuffer, long)}. */
        int read(ByteBuffer target, long position) throws IOException {
            return directIo == null ? channel.read(target, position) : directIo.read(channel, target, position);
        }

        long sizeBytes() throws IOException {
            return channel.size();
        }

        private void close() {
            try {
                channel.close();
            } catch (IOException e) {
                // Nothing was written through it, so nothing is lost.
                org.slf4j.LoggerFactory.getLogger(OpenFiles.class).warn("Failed to close a file", e);
            }
        }
    }
}
