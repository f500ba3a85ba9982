// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.WalState;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica in a real directory, with one file for each group. */
class LocalReplicaTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final Path directory;
    private final ReplicaDirectory files;
    private final Replica.Key wal;
    private LocalReplica replica;
    private long nowNs;
    private long freeBytes = Long.MAX_VALUE;
    private String failingMethod = "";
    private List<WalState> wals = List.of();
    private CompletableFuture<Void> mirrored = CompletableFuture.completedFuture(null);

    LocalReplicaTest(@TempDir Path parent) {
        directory = parent.resolve("replica");
        files = new ReplicaDirectory(directory);
        replica = create();
        wal = currentKey();
    }

    private LocalReplica create() {
        ReplicaDisk disk = (ReplicaDisk) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicaDisk.class}, (self, method, arguments) -> {
                    if (method.getName().equals(failingMethod)) {
                        throw new IOException("Input/output error");
                    }
                    return method.getName().equals("freeBytes") ? freeBytes : method.invoke(files, arguments);
                });
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return 0;
            }

            @Override
            public long nanoTime() {
                return nowNs;
            }
        };
        return new LocalReplica(
                new LocalReplica.Parts(disk, "", thread::add, clock, Randomness.secure(), 50_000, 4096));
    }

    @AfterEach
    void close() {
        replica.close();
        drain();
    }

    private void drain() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
    }

    private <T> T await(CompletableFuture<T> request) {
        drain();
        assertThat(request).isDone();
        return request.join();
    }

    private Replica.Key currentKey() {
        return new Replica.Key(5, 7, await(replica.status()).mark());
    }

    private CompletableFuture<Void> put(Replica.Key key, long slot) {
        return replica.put(key, slot, List.of(ByteBuffer.allocate(10_000)));
    }

    /** Runs the trimmer once a minute. */
    private void trim(int rounds) {
        ReplicaTrimmer trimmer = new ReplicaTrimmer(
                replica,
                new ReplicaTrimmer.Quorum(id -> wals, () -> CompletableFuture.completedFuture(null), () -> mirrored));
        for (int i = 0; i < rounds; i++) {
            nowNs += TimeUnit.MINUTES.toNanos(1);
            trimmer.run();
            drain();
        }
    }

    @Test
    void aFullDiskServesATakeoverAndAcceptsWritesWhenItHasSpace() {
        await(put(wal, 0));
        freeBytes = 255 << 20;
        assertThatThrownBy(() -> await(put(wal, 1)))
                .hasMessageContainingAll(directory.toString(), "less than 256 MiB", "writes resume automatically");
        assertThatThrownBy(this::currentKey).hasMessageContaining("less than 256 MiB");
        assertThat(await(replica.list(wal, false)))
                .isEqualTo(new Replica.Contents(Replica.Standing.CURRENT, Map.of(0L, 10_000L)));
        assertThat(await(replica.read(wal, 0))).isEqualTo(ByteBuffer.allocate(10_000));

        freeBytes = 256 << 20;
        assertThat(currentKey()).isEqualTo(wal);
        await(put(wal, 1));
        assertThat(replica.hasFailed()).isFalse();
    }

    @Test
    void aFullDiskReusesTrimmedFiles() throws IOException {
        await(put(wal, 0));
        freeBytes = 0;
        trim(1);
        await(put(wal, 1));
        assertThat(files.list()).hasSize(2);
    }

    @Test
    void aDeletedDirectoryIsRecreatedAsAnotherDisk() throws IOException {
        await(put(wal, 0));
        for (String name : files.list()) {
            files.delete(name);
        }
        Files.delete(directory);

        await(put(currentKey(), 1));
        assertThat(await(replica.list(wal, false))).isEqualTo(new Replica.Contents(Replica.Standing.LOST, Map.of()));
        assertThatThrownBy(() -> await(put(wal, 1))).hasMessageContaining("has restarted");
    }

    @Test
    void aFullQueueRejectsPutsButLeavesRoomForAFence() throws IOException {
        List<CompletableFuture<Void>> puts = List.of(put(wal, 0), put(wal, 1), put(wal, 2), put(wal, 3));
        CompletableFuture<Void> rejected = put(wal, 4);
        assertThat(await(replica.list(wal, true)).sizes()).containsOnlyKeys(0L, 1L, 2L, 3L);
        assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        assertThat(files.list()).as("the mark and one group").hasSize(2);
        assertThatThrownBy(() -> await(rejected)).hasMessageContaining("is too slow");
        assertThatThrownBy(() -> await(put(wal, 4))).hasMessageContaining("taken over");
    }

    @Test
    void slotsAreKeptUntilTheMirrorHasTheTrim() {
        await(put(wal, 0));
        await(put(wal, 1));
        wals = List.of(new WalState(5, 7, 1, WalState.NOT_SEALED));
        mirrored = new CompletableFuture<>();
        trim(2);
        assertThat(await(replica.list(wal, false)).sizes()).containsOnlyKeys(0L, 1L);
        mirrored.complete(null);
        assertThat(await(replica.list(wal, false)).sizes()).containsOnlyKeys(1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rename", "open", "delete"})
    void spaceIsReturnedAfterADiskError(String method) throws IOException {
        await(put(wal, 0));
        trim(1);
        failingMethod = method;
        put(wal, 1);
        trim(3);
        failingMethod = "";
        trim(3);
        assertThat(files.list()).containsExactly("mark");
    }

    @Test
    void spaceIsReturnedAfterAFailedStartWithoutARequest() throws IOException {
        await(put(wal, 0));
        close();
        failingMethod = "list";
        replica = create();
        replica.start();
        drain();
        failingMethod = "";
        trim(2);
        assertThat(files.list()).containsExactly("mark");
    }
}
