// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Groups any number of entries by key in bounded memory. Entries are hashed into buckets, which spill to one temporary file, and a bucket
 * with too many keys is split again. Used by one thread.
 */
public final class KeyGroups implements AutoCloseable {
    static final int MAX_KEY_CHARS = 200;
    private static final int SHOWN_KEY_CHARS = 100;

    private static final int BUCKET_BITS = 8;
    private static final int CHUNK_BYTES = 32 << 10;
    private static final int MAX_ENTRY_BYTES = 3 * MAX_KEY_CHARS + 64;
    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

    private final int maxKeys;
    private final int depth;
    private final @Nullable Bucket[] buckets = new Bucket[1 << BUCKET_BITS];
    private @Nullable FileChannel file;

    /** @param key at most {@link #MAX_KEY_CHARS} long */
    public record Entry(String key, int kind, Origin origin) {
        /** A long key is replaced by its start and a hash. */
        public static Entry of(List<Object> key, int kind, Origin origin) {
            String text = RowKeys.text(key);
            if (text.length() > MAX_KEY_CHARS) {
                text = text.substring(0, SHOWN_KEY_CHARS) + "... #"
                        + UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
            }
            return new Entry(text, kind, origin);
        }
    }

    private record Chunk(long position, int bytes) {}

    private static final class Bucket {
        final List<Chunk> spilled = new ArrayList<>();
        ByteBuffer tail = ByteBuffer.allocate(2 * MAX_ENTRY_BYTES);
    }

    /** @param maxKeys how many groups may be in memory at a time */
    public KeyGroups(int maxKeys) {
        this(maxKeys, 0);
    }

    private KeyGroups(int maxKeys, int depth) {
        this.maxKeys = maxKeys;
        this.depth = depth;
    }

    public void add(Entry entry) {
        byte[] key = entry.key().getBytes(StandardCharsets.UTF_8);
        Bucket bucket = bucketOf(key);
        if (bucket.tail.remaining() < MAX_ENTRY_BYTES) {
            if (bucket.tail.capacity() < CHUNK_BYTES) {
                bucket.tail = ByteBuffer.allocate(CHUNK_BYTES).put(bucket.tail.flip());
            } else {
                spill(bucket);
            }
        }
        ByteBuffer to = bucket.tail;
        ByteUtils.writeVarint(key.length, to);
        to.put(key).put((byte) entry.kind());
        ByteUtils.writeVarint(entry.origin().partition(), to);
        ByteUtils.writeVarlong(entry.origin().offset(), to);
        ByteUtils.writeVarlong(entry.origin().timestampMs(), to);
        ByteUtils.writeVarlong(entry.origin().position(), to);
    }

    private static Entry decode(ByteBuffer from) {
        byte[] key = new byte[ByteUtils.readVarint(from)];
        from.get(key);
        return new Entry(
                new String(key, StandardCharsets.UTF_8),
                from.get(),
                new Origin(
                        ByteUtils.readVarint(from),
                        ByteUtils.readVarlong(from),
                        ByteUtils.readVarlong(from),
                        ByteUtils.readVarlong(from)));
    }

    /** The hash differs at each depth, so that the keys of one bucket spread when it is split. */
    private Bucket bucketOf(byte[] key) {
        long hash = (depth + 1) * MIX;
        for (byte one : key) {
            hash = (hash ^ (hash >>> 29) ^ (one & 0xff)) * MIX;
        }
        int number = (int) (hash >>> (Long.SIZE - BUCKET_BITS));
        Bucket bucket = buckets[number];
        if (bucket == null) {
            bucket = new Bucket();
            buckets[number] = bucket;
        }
        return bucket;
    }

    /**
     * Gives each key's group to {@code finish}, once.
     *
     * @param add gets the entries of a key in the order in which they were added; it must change nothing but the group
     */
    public <G> void fold(Supplier<G> create, BiConsumer<G, Entry> add, BiConsumer<String, G> finish) {
        for (Bucket bucket : buckets) {
            if (bucket == null) {
                continue;
            }
            Map<String, G> groups = new HashMap<>();
            boolean fits = read(bucket, entry -> {
                add.accept(groups.computeIfAbsent(entry.key(), key -> create.get()), entry);
                return groups.size() <= maxKeys;
            });
            if (fits) {
                groups.forEach(finish);
                continue;
            }
            groups.clear();
            try (KeyGroups split = new KeyGroups(maxKeys, depth + 1)) {
                read(bucket, entry -> {
                    split.add(entry);
                    return true;
                });
                split.fold(create, add, finish);
            }
        }
    }

    /** Stops and returns false when {@code reader} does. */
    private boolean read(Bucket bucket, Predicate<Entry> reader) {
        for (Chunk chunk : bucket.spilled) {
            if (!read(load(chunk), reader)) {
                return false;
            }
        }
        return read(bucket.tail.duplicate().flip(), reader);
    }

    private static boolean read(ByteBuffer entries, Predicate<Entry> reader) {
        while (entries.hasRemaining()) {
            if (!reader.test(decode(entries))) {
                return false;
            }
        }
        return true;
    }

    private void spill(Bucket bucket) {
        try {
            FileChannel to = file();
            bucket.spilled.add(new Chunk(to.position(), bucket.tail.flip().remaining()));
            while (bucket.tail.hasRemaining()) {
                to.write(bucket.tail);
            }
            bucket.tail.clear();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private ByteBuffer load(Chunk chunk) {
        ByteBuffer bytes = ByteBuffer.allocate(chunk.bytes());
        try {
            while (bytes.hasRemaining()) {
                if (file().read(bytes, chunk.position() + bytes.position()) < 0) {
                    throw new IOException("the file was truncated");
                }
            }
        } catch (IOException e) {
            throw failed(e);
        }
        return bytes.flip();
    }

    /** On Unix the file is unlinked as soon as it is open, so a killed process leaves nothing behind. */
    private FileChannel file() throws IOException {
        if (file == null) {
            file = FileChannel.open(
                    Files.createTempFile("freshet-verify", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        return file;
    }

    private static FreshetException failed(IOException e) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Cannot store the table's keys in a temporary file in " + System.getProperty("java.io.tmpdir") + ": "
                        + e + "; free disk space, or select another directory with"
                        + " JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR",
                e);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }
}
