// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/** Small objects that consist of lines of UTF-8 text. The last line is {@code crc32c <8 hex digits>} of the bytes before it. */
public final class TextObjects {
    private static final int MAX_BYTES = 16 << 10;
    private static final int CHECKSUM_LINE_BYTES = "crc32c 00000000\n".length();

    private TextObjects() {}

    public static List<ByteBuffer> encode(List<String> lines) {
        byte[] text = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
        return List.of(ByteBuffer.wrap(text), checksumLine(ByteBuffer.wrap(text)));
    }

    /** The lines before the checksum, or empty if the object does not exist. Fails with CORRUPT if the checksum is wrong. */
    public static CompletableFuture<Optional<List<String>>> read(ObjectStore store, String key) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        return RetryLoop.start(() -> store.readEnd(key, bytes))
                .thenApply(size -> Optional.of(decode(bytes.flip()).orElseThrow(() -> corrupt(store, key))))
                .exceptionallyCompose(error -> FreshetException.of(error).kind() == ErrorKind.MISSING
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(FreshetException.of(error)));
    }

    private static Optional<List<String>> decode(ByteBuffer bytes) {
        int textBytes = bytes.limit() - CHECKSUM_LINE_BYTES;
        if (textBytes < 1
                || !checksumLine(bytes.slice(0, textBytes)).equals(bytes.slice(textBytes, CHECKSUM_LINE_BYTES))) {
            return Optional.empty();
        }
        return Optional.of(StandardCharsets.UTF_8
                .decode(bytes.slice(0, textBytes))
                .toString()
                .lines()
                .toList());
    }

    private static ByteBuffer checksumLine(ByteBuffer text) {
        CRC32C crc = new CRC32C();
        crc.update(text);
        return ByteBuffer.wrap(String.format("crc32c %08x\n", crc.getValue()).getBytes(StandardCharsets.UTF_8));
    }

    static FreshetException corrupt(ObjectStore store, String key) {
        return new FreshetException(
                ErrorKind.CORRUPT,
                "Object '" + key + "' in " + store.describe()
                        + " is corrupt; if this persists, restore it from a previous version");
    }
}
