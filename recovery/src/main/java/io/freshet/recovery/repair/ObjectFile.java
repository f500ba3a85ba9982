// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.objectstore.ChunkSource;
import io.freshet.recovery.OpenStore;
import io.freshet.storage.format.ObjectEncoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;

/** Assembles a data object in a file, because a segment can be larger than the heap. */
final class ObjectFile {
    private ObjectFile() {}

    /**
     * Completes and uploads the object, and returns its segments.
     *
     * @param content adds the segments, and runs its argument to move the pending bytes to the file
     */
    static List<StreamSegment> upload(
            OpenStore target, Path scratch, long objectId, ObjectEncoder encoder, Consumer<Runnable> content) {
        try (FileChannel file = FileChannel.open(
                Files.createTempFile(scratch, "object", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            Runnable drain = () -> encoder.drain().forEach(part -> append(file, part));
            content.accept(drain);
            List<StreamSegment> segments = encoder.complete();
            drain.run();
            file.position(0);
            Waiting.indefinitely(
                    "the upload of an object",
                    target.writable().putChunks(ObjectKeys.dataKey(objectId), () -> nextChunk(file)));
            return segments;
        } catch (IOException | UncheckedIOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot write to " + scratch + " (" + e + "); free space there, and retry",
                    e);
        }
    }

    private static void append(FileChannel file, ByteBuffer part) {
        try {
            Utils.writeFully(file, part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CompletableFuture<List<ByteBuffer>> nextChunk(FileChannel file) {
        try {
            ByteBuffer chunk =
                    ByteBuffer.allocate((int) Math.min(ChunkSource.MIN_PART_BYTES, file.size() - file.position()));
            file.read(chunk);
            return CompletableFuture.completedFuture(List.of(chunk.flip()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
