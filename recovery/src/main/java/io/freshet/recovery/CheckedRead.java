// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.RegistryObjects;
import io.freshet.metadata.mirror.MirrorChecksums;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.objectstore.ChunkSource;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.tables.api.TableBackups;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Reads an object of any kind in chunks, and fails with CORRUPT no later than at the last chunk if the object is damaged. */
public final class CheckedRead implements ChunkSource {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int MAGIC_BYTES = 4;

    /** The checksum of gzip does not cover its header. */
    private static final byte[] GZIP_HEADER = HexFormat.of().parseHex("1f8b08000000000000ff");

    private final OpenStore store;
    private final Item item;
    private final long sizeBytes;
    private final String name;
    private final BlockChecksums blocks;
    private final CRC32C crc = new CRC32C();

    /** Null if the object is read in several chunks. */
    private final @Nullable ByteBuffer whole;

    private long position;

    /** @param checksum the CRC32C of the whole object; either value is −1 if it is unknown */
    public record Content(long sizeBytes, long checksum) {}

    /** Blocks. Fails with MISSING if there is no such object. */
    CheckedRead(OpenStore store, Item item) {
        this.store = store;
        this.item = item;
        String key = item.key();
        String described = "Object " + key + " in " + store.describe();
        this.name = described;
        ObjectBytes stored = store.bytes(key)
                .orElseThrow(() -> new FreshetException(ErrorKind.MISSING, described + " does not exist"));
        this.sizeBytes = stored.sizeBytes();
        if (sizeBytes == 0 || (item.sizeBytes() != ObjectCopier.ANY_SIZE && item.sizeBytes() != sizeBytes)) {
            throw corrupt("has the wrong size of " + sizeBytes + " bytes");
        }
        boolean mayBeLarge = key.startsWith(ObjectKeys.DATA_PREFIX) || key.startsWith(TableBackups.PREFIX);
        this.whole = mayBeLarge && sizeBytes > CHUNK_BYTES ? null : stored.read(0, Math.toIntExact(sizeBytes));
        ObjectBytes bytes = whole == null ? stored : new Loaded(whole);
        this.blocks = new BlockChecksums(name, key, bytes);
        checkFormat(key, bytes);
    }

    /** Empty if the object is missing or damaged. A finding is confirmed with a second read, because bytes can be damaged in transit. */
    public static Optional<Content> verify(OpenStore store, Item item) {
        return readAll(store, item).or(() -> readAll(store, item));
    }

    static Optional<Content> readAll(OpenStore store, Item item) {
        try {
            CheckedRead read = new CheckedRead(store, item);
            while (read.position < read.sizeBytes) {
                store.await(read.next());
            }
            return Optional.of(read.content());
        } catch (FreshetException e) {
            if (!isDamage(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Whether the error is about an object, and not about access to its store. */
    public static boolean isDamage(FreshetException error) {
        return error.kind() == ErrorKind.MISSING || error.kind() == ErrorKind.CORRUPT;
    }

    private void checkFormat(String key, ObjectBytes bytes) {
        long revision = RegistryObjects.revision(key);
        if (revision >= 0) {
            RegistryObjects.decode(revision, bytes.read(0, RegistryObjects.checkedSize(revision, sizeBytes)));
        } else if (whole != null && key.startsWith(MirrorKeys.PREFIX)) {
            MirrorChecksums.verify(key, whole.array());
        } else if (whole != null && key.startsWith("backup/")) {
            if (!bytes.read(0, GZIP_HEADER.length).equals(ByteBuffer.wrap(GZIP_HEADER))) {
                throw corrupt("has a damaged header");
            }
            try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(whole.array()))) {
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw corrupt("cannot be decompressed: " + e);
            }
        } else if ((key.endsWith(".parquet") || key.endsWith(".puffin"))
                && (sizeBytes < 3 * MAGIC_BYTES
                        || !bytes.read(0, MAGIC_BYTES).equals(bytes.read(sizeBytes - MAGIC_BYTES, MAGIC_BYTES)))) {
            throw corrupt("does not begin and end with its magic number");
        }
    }

    /** The checksum is complete after the last chunk. */
    Content content() {
        return new Content(sizeBytes, crc.getValue());
    }

    @Override
    public CompletableFuture<List<ByteBuffer>> next() {
        if (position == sizeBytes) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (whole != null) {
            return CompletableFuture.completedFuture(whole).thenApply(this::accept);
        }
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, sizeBytes - position));
        return store.writable().read(item.key(), position, chunk).thenApply(done -> accept(chunk.flip()));
    }

    private List<ByteBuffer> accept(ByteBuffer chunk) {
        blocks.check(position, chunk);
        crc.update(chunk.duplicate());
        position += chunk.limit();
        if (position == sizeBytes && item.checksum() >= 0 && item.checksum() != crc.getValue()) {
            throw corrupt("has changed since it was backed up");
        }
        return List.of(chunk);
    }

    private FreshetException corrupt(String problem) {
        return new FreshetException(ErrorKind.CORRUPT, name + " " + problem);
    }

    private record Loaded(ByteBuffer bytes) implements ObjectBytes {
        @Override
        public long sizeBytes() {
            return bytes.limit();
        }

        @Override
        public ByteBuffer read(long position, int length) {
            if (position + length > bytes.limit()) {
                throw new FreshetException(ErrorKind.CORRUPT, "The object ends before position " + (position + length));
            }
            return bytes.slice((int) position, length);
        }
    }
}
