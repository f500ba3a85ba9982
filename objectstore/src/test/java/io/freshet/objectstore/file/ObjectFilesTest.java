// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectFilesTest {
    @TempDir
    Path root;

    private ObjectFiles files() {
        return new ObjectFiles(root, new BodyWriter(new DirectIo(false)));
    }

    @Test
    void theRemovalOfADirectoryIsSyncedInTheDirectoryThatHeldIt() throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        assertThat(files().syncNearest(data.resolve("a/b"))).isEqualTo(data);
    }

    @Test
    void temporaryFilesThatVanishOrCannotBeDeletedDoNotPreventOpening() throws IOException {
        Path temp = Files.createDirectory(root.resolve(ObjectFiles.TEMP_DIRECTORY));
        Files.createSymbolicLink(temp.resolve("listed"), temp.resolve("vanished"));
        Files.createDirectories(temp.resolve("deleted~1/undeletable"));
        Path deleted = Files.createFile(temp.resolve("deleted~2"));
        files().prepare(0);
        assertThat(deleted).doesNotExist();
    }
}
