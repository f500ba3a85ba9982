// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.ObjectKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagedFilesTest {
    @TempDir
    Path directory;

    @Test
    void warnsUntilTheStoreHasEveryCompleteFile() throws IOException {
        Path bucket = Files.createDirectory(directory.resolve("bucket"));
        Path staged = directory.resolve("staged-1");
        try (OpenStore store = OpenStore.open(bucket.toUri().toString())) {
            assertThat(StagedFiles.warning(staged, store)).isEmpty();

            Files.createDirectory(staged);
            Path file = Files.writeString(staged.resolve(ObjectKeys.dataKey(7).replace('/', '_')), "records");
            Files.writeString(staged.resolve(ObjectKeys.dataKey(8).replace('/', '_') + ".part"), "rec");
            assertThat(StagedFiles.warning(staged, store).orElseThrow()).contains("lacks 1 of", staged.toString());

            Path object = bucket.resolve(ObjectKeys.dataKey(7));
            Files.createDirectories(object.getParent());
            Files.copy(file, object);
            assertThat(StagedFiles.warning(staged, store)).isEmpty();
        }
    }
}
