// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectVerdictTest {
    private static final String STATE = "producer state";

    @TempDir
    Path directory;

    @Test
    void aCorruptStateBlockIsReportedToFsckButDoesNotExcludeTheRecordsFromARebuild() throws IOException {
        String key = ObjectKeys.dataKey(1);
        byte[] bytes = objectWithStateBlock();
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(STATE)] ^= 1;
        Files.createDirectories(directory.resolve(key).getParent());
        Files.write(directory.resolve(key), bytes);

        try (OpenStore store = OpenStore.open(directory.toUri().toString())) {
            ObjectVerdict verdict = ObjectVerdict.of(store, key, ObjectVerdict.ANY_SIZE, true);

            assertThat(verdict.findings()).isEmpty();
            assertThat(verdict.withStateBlocks(store).findings())
                    .singleElement()
                    .asString()
                    .contains("state block at position");
        }
    }

    @Test
    void aMissingBucketIsNotAMissingObjectForFsckOrABackup() {
        String key = ObjectKeys.dataKey(1);
        FreshetException rejection = new FreshetException(ErrorKind.DENIED, "NoSuchBucket");
        try (OpenStore empty = OpenStore.open(directory.toUri().toString());
                OpenStore store = OpenStore.of(new ForwardingStore(empty.writable()) {
                    @Override
                    public CompletableFuture<Void> read(String name, long position, ByteBuffer target) {
                        return CompletableFuture.failedFuture(rejection);
                    }

                    @Override
                    public void close() {}
                })) {
            assertThat(CheckedRead.verify(empty, ObjectCopier.Item.of(key))).isEmpty();
            assertThatThrownBy(() -> CheckedRead.verify(store, ObjectCopier.Item.of(key)))
                    .isSameAs(rejection);
            assertThatThrownBy(() -> ObjectVerdict.of(store, key, ObjectVerdict.ANY_SIZE, false))
                    .isSameAs(rejection);
        }
    }

    static byte[] objectWithStateBlock() throws IOException {
        ObjectEncoder encoder = new ObjectEncoder(1, 1, ObjectFormat.MIN_BLOCK_TARGET_BYTES);
        encoder.begin(1, 0, 1);
        StateBlock block = new StateBlock.Loaded(0, 1, STATE.getBytes(StandardCharsets.ISO_8859_1));
        encoder.end(new SegmentCheckpoint(1, List.of(), new byte[0], List.of(), List.of(block)));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (ByteBuffer part : encoder.finish().body()) {
            Channels.newChannel(bytes).write(part);
        }
        return bytes.toByteArray();
    }
}
