// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.driver.Body;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDriverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final CompletableFuture<Void> paused = new CompletableFuture<>();
    private volatile CompletableFuture<Void> pause = CompletableFuture.completedFuture(null);

    /** Only paced work reads this clock, and stays in it until the pause ends. */
    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            if (!pause.isDone()) {
                paused.complete(null);
            }
            pause.join();
            return 0;
        }
    };

    private static List<ByteBuffer> large() {
        return List.of(ByteBuffer.allocate(2 << 20));
    }

    @Test
    void aSlotDoesNotWaitForPacedWrites(@TempDir Path root) {
        try (FileDriver driver = FileDriver.open(new FileSettings(root, 1, 1, 4, true, true), clock)) {
            pause = new CompletableFuture<>();
            Queue<List<ByteBuffer>> chunks = new ArrayDeque<>(List.of(large(), List.of()));
            CompletableFuture<Void> paced = CompletableFuture.allOf(
                    driver.putChunks("compacted", () -> CompletableFuture.completedFuture(chunks.remove()), "a"),
                    driver.put("uploaded", Body.of(large()), "b"));
            try {
                assertThat(driver.create("slot", Body.of(large()), "c"))
                        .succeedsWithin(TIMEOUT)
                        .isEqualTo(PutOutcome.CREATED);
                assertThat(paced).isNotDone();
            } finally {
                pause.complete(null);
            }
            assertThat(paced).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void theSpaceOfAnAbandonedObjectIsFreedInPacedSteps(@TempDir Path root) {
        Path temp = root.resolve(ObjectFiles.TEMP_DIRECTORY);
        try (FileDriver driver = FileDriver.open(new FileSettings(root, 1, 1, 4, true, true), clock)) {
            Queue<List<ByteBuffer>> chunks = new ArrayDeque<>(List.of(large(), large()));
            CompletableFuture<Void> put = driver.putChunks(
                    "compacted",
                    () -> {
                        if (!chunks.isEmpty()) {
                            return CompletableFuture.completedFuture(chunks.remove());
                        }
                        pause = new CompletableFuture<>();
                        return CompletableFuture.failedFuture(new IllegalStateException("An input was deleted"));
                    },
                    "a");
            try {
                assertThat(paused).succeedsWithin(TIMEOUT);
                assertThat(temp).isNotEmptyDirectory();
            } finally {
                pause.complete(null);
            }
            assertThat(put).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("An input was deleted");
        }
        assertThat(temp).isEmptyDirectory();
    }
}
