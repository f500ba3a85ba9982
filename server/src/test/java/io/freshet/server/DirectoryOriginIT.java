// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.DirectoryOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryOriginIT {
    @Test
    void aRestartDoesNotChangeTheOrigin(@TempDir Path directory) throws IOException {
        try (Controllers controllers = new Controllers(directory, Map.of())) {
            Path own = controllers.directory(1);
            assertThat(DirectoryOrigin.isEarlierRelease(own)).isFalse();
            controllers.startVoters(1);
            controllers.commit(1);
            controllers.stop(1);
            assertThat(DirectoryOrigin.isEarlierRelease(own)).isFalse();

            Files.delete(own.resolve("first-used-after-0.5"));
            controllers.start(1);
            assertThat(DirectoryOrigin.isEarlierRelease(own)).isTrue();
        }
    }
}
