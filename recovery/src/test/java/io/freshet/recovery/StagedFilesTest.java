// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import io.freshet.server.admission.OwnerObject;
import io.freshet.wal.replica.LocalStaging;
import io.freshet.wal.replica.StagingHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagedFilesTest {
    @TempDir
    Path directory;

    private static final String KEY = ObjectKeys.dataKey(1);

    private final List<String> progress = new ArrayList<>();

    private Path staged() {
        return directory.resolve("staged-1");
    }

    private Path stage(String suffix, byte[] bytes) throws IOException {
        return Files.write(Files.createDirectories(staged()).resolve(KEY.replace('/', '_') + suffix), bytes);
    }

    private OpenStore open() throws IOException {
        return OpenStore.open(
                Files.createDirectory(directory.resolve("bucket")).toUri().toString());
    }

    private boolean isStoredAfterUpload(OpenStore store) {
        StagedFiles.upload(staged(), store, progress::add);
        return store.stat(KEY).isPresent();
    }

    @Test
    void uploadsOnlyCompleteAndIntactFiles() throws IOException {
        byte[] bytes = ObjectVerdictTest.objectWithStateBlock();
        try (OpenStore store = open()) {
            assertThat(isStoredAfterUpload(store)).isFalse();
            stage(".part", bytes);
            stage(LocalStaging.KEPT, bytes);
            assertThat(isStoredAfterUpload(store)).isFalse();
            assertThat(progress).isEmpty();

            for (int position = 0; position < bytes.length; position += 7) {
                stage("", Arrays.copyOf(bytes, position));
                assertThat(isStoredAfterUpload(store)).isFalse();
                byte[] damaged = bytes.clone();
                damaged[position] ^= 1;
                stage("", damaged);
                assertThat(isStoredAfterUpload(store)).as("byte %d", position).isFalse();
            }
            assertThat(progress).last().asString().contains("is damaged");

            Path file = stage("", bytes);
            assertThat(isStoredAfterUpload(store)).isTrue();
            assertThat(store.bytes(KEY).orElseThrow().read(0, bytes.length)).isEqualTo(ByteBuffer.wrap(bytes));
            assertThat(file).hasBinaryContent(bytes);
        }
    }

    @Test
    void uploadsNothingToTheStoreOfAnotherCluster() throws IOException {
        stage("", ObjectVerdictTest.objectWithStateBlock());
        Files.createFile(staged().resolve(new StagingHistory("other", "directory", 0).fileName()));
        try (OpenStore store = open()) {
            OwnerObject.handOver(store.writable(), new StoreOwner("owner", 0, new StoreMark(new UUID(1, 1), 0)), false);
            assertThat(isStoredAfterUpload(store)).isFalse();
            assertThat(progress).singleElement().asString().contains("belongs to another cluster");

            Files.createFile(staged().resolve(new StagingHistory("owner", "directory", 0).fileName()));
            assertThat(isStoredAfterUpload(store)).isTrue();
        }
    }
}
