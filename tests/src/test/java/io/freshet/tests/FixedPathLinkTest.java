// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FixedPathLinkTest {
    @TempDir
    Path directory;

    @Test
    void aLinkLeftByAKilledRunIsReplacedAndOnlyTheLinkIsRemoved() throws IOException {
        Path target = Files.createDirectory(directory.resolve("sample"));
        Path path = Files.createSymbolicLink(directory.resolve("fixed"), directory.resolve("killed/sample"));

        FixedPathLink link = FixedPathLink.create(path, target);
        assertThat(Files.readSymbolicLink(path)).isEqualTo(target);
        link.close();

        assertThat(Files.exists(path, LinkOption.NOFOLLOW_LINKS)).isFalse();
        assertThat(target).isDirectory();
    }

    @Test
    void anythingElseAtThePathIsLeftAlone() throws IOException {
        Path target = directory.resolve("sample");
        Path foreignDirectory = Files.createDirectory(directory.resolve("directory"));
        Path foreignLink = Files.createSymbolicLink(directory.resolve("link"), foreignDirectory);

        assertThatThrownBy(() -> FixedPathLink.create(foreignDirectory, target)).hasMessageContaining("did not create");
        assertThatThrownBy(() -> FixedPathLink.create(foreignLink, target)).hasMessageContaining("did not create");

        assertThat(foreignDirectory).isDirectory();
        assertThat(Files.readSymbolicLink(foreignLink)).isEqualTo(foreignDirectory);
    }
}
