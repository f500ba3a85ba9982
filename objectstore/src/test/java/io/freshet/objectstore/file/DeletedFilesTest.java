// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedFilesTest {
    private static final long STEP = DeletedFiles.STEP_BYTES;

    private final DiskTime time = new DiskTime();
    private final List<Long> sizes = new ArrayList<>();
    private long stepNanos;
    private long freeBytes = DeletedFiles.MIN_FREE_BYTES;
    private Path file;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("object"), new byte[2 * DeletedFiles.STEP_BYTES + 5]);
    }

    private DeletedFiles on(Executor executor) {
        DiskThrottle.Steps steps = step -> {
            step.run();
            time.pass(stepNanos);
            sizes.add(Files.size(file));
        };
        return new DeletedFiles(steps, time, () -> freeBytes, executor);
    }

    @Test
    void freesAFileInSteps() {
        on(Runnable::run).free(file);
        assertThat(sizes).containsExactly(2 * STEP, STEP, 0L);
        assertThat(file).doesNotExist();
    }

    @Test
    void anotherLinkKeepsTheContent() throws IOException {
        Path backup = Files.createLink(file.resolveSibling("backup"), file);
        on(Runnable::run).free(file);
        assertThat(backup).hasSize(2 * STEP + 5);
        assertThat(file).doesNotExist();
    }

    @Test
    void aFileThatHasWaitedTooLongIsDeletedAtOnce() {
        stepNanos = DeletedFiles.MAX_WAIT_NANOS;
        on(Runnable::run).free(file);
        assertThat(sizes).hasSize(1);
        assertThat(file).doesNotExist();
    }

    @Test
    void aFileOnANearlyFullDiskIsDeletedAtOnce() {
        freeBytes--;
        on(Runnable::run).free(file);
        assertThat(sizes).isEmpty();
        assertThat(file).doesNotExist();
    }

    @Test
    void waitingFilesAreDeletedAtOnceInAHurry() {
        List<Runnable> queue = new ArrayList<>();
        DeletedFiles deleted = on(queue::add);
        deleted.free(file);
        deleted.hurry();
        queue.forEach(Runnable::run);
        assertThat(sizes).isEmpty();
        assertThat(file).doesNotExist();
    }

    @Test
    void aFullQueueLeavesNoFileBehind() {
        DeletedFiles deleted = on(task -> {
            throw new RejectedExecutionException();
        });
        deleted.free(file);
        assertThat(file).doesNotExist();
    }
}
