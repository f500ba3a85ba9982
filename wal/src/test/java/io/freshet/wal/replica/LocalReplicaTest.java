// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.Replica.Standing;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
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
    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nowNs;
        }
    };
    private final MemoryStamps stamps = new MemoryStamps(this::placedWals);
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
        assertThat(slotFiles()).hasSize(1);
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
    void requestsBetweenPutsCauseNoAdditionalSync() {
        long before = replica.load().syncs();
        CompletableFuture<Void> first = put(wal, 0);
        CompletableFuture<Replica.Contents> listed = replica.list(wal, true);
        CompletableFuture<Void> second = put(wal, 1);

        assertThat(await(listed).sizes())
                .as("the fence reports every confirmed slot")
                .containsOnlyKeys(0L, 1L);
        assertThat(List.of(first, second)).allSatisfy(put -> assertThat(put).isCompleted());
        assertThat(replica.load().syncs() - before).isEqualTo(1);
        assertThatThrownBy(() -> await(put(wal, 2))).hasMessageContaining("taken over");
    }

    @Test
    void checksDoNotWaitForASlowOrHungDisk() {
        CompletableFuture<Void> put = put(wal, 0);
        assertThat(replica.status()).isCompleted();
        nowNs += TimeUnit.SECONDS.toNanos(4);
        assertThat(replica.status())
                .isCompletedWithValueMatching(status -> status.mark().equals(wal.mark()));
        nowNs += TimeUnit.SECONDS.toNanos(1);
        assertThatThrownBy(() -> replica.status().getNow(null)).hasMessageContaining("does not respond");
        assertThat(replica.checkFence(wal)).isCompleted();
        assertThat(put).isNotDone();

        await(replica.list(wal, true));
        assertThat(currentKey()).isEqualTo(wal);
        assertThatThrownBy(replica.checkFence(wal)::join).hasMessageContaining("taken over");
    }

    @Test
    void afterARestartTheWalsOfOneMarkShareTheAgeOfTheFirstFence() {
        replica.close();
        drain();
        replica = create();
        await(replica.list(wal, true));
        await(replica.list(currentKey(), true));
        nowNs += TimeUnit.SECONDS.toNanos(3);

        assertThat(await(replica.list(new Replica.Key(6, 8, wal.mark()), true)).fencedMs())
                .isEqualTo(3_000);
        assertThat(await(replica.list(new Replica.Key(6, 8, currentKey().mark()), true))
                        .fencedMs())
                .isZero();
    }

    @Test
    void aFullQueueRejectsPutsButLeavesRoomForAFence() throws IOException {
        List<CompletableFuture<Void>> puts = List.of(put(wal, 0), put(wal, 1), put(wal, 2), put(wal, 3));
        CompletableFuture<Void> rejected = put(wal, 4);
        assertThat(await(replica.list(wal, true)).sizes()).containsOnlyKeys(0L, 1L, 2L, 3L);
        assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        assertThat(slotFiles()).as("one group").hasSize(1);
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
        assertThat(slotFiles()).isEmpty();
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
        assertThat(slotFiles()).isEmpty();
    }

    private List<String> slotFiles() throws IOException {
        return files.list().stream().filter(name -> name.endsWith(".slots")).toList();
    }

    private List<WalState> placedWals() {
        WalPlacement placement = new WalPlacement(1, List.of(WalStore.replica(0, wal.mark())));
        return List.of(new WalState(5, 7, 0, WalState.NOT_SEALED, placement));
    }

    /** Runs the stamper, and {@code load}, once a second. */
    private void stamp(int seconds, IntConsumer load) {
        ReplicaStamper stamper = new ReplicaStamper(replica, stamps, clock);
        for (int i = 0; i < seconds; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            load.accept(i);
            stamper.run();
            drain();
        }
    }

    private void stamp() {
        stamp(2, second -> {});
    }

    /** Returns the standing of the first mark. */
    private Standing restart() {
        close();
        replica = create();
        currentKey();
        stamp();
        return await(replica.list(wal, false)).standing();
    }

    private Map<String, byte[]> snapshot() throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        for (String name : files.list()) {
            contents.put(name, Files.readAllBytes(directory.resolve(name)));
        }
        return contents;
    }

    private void rollBack(Map<String, byte[]> snapshot) throws IOException {
        for (String name : files.list()) {
            files.delete(name);
        }
        for (Map.Entry<String, byte[]> file : snapshot.entrySet()) {
            Files.write(directory.resolve(file.getKey()), file.getValue());
        }
    }

    @Test
    void stampsAreReportedOnlyWhileSlotsArrive() {
        stamp(60, second -> {});
        assertThat(stamps.reports).isOne();
        stamp(60, second -> put(wal, second));
        assertThat(stamps.reports).isBetween(7, 9);
        stamp();
        int reports = stamps.reports;
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
        stamp(60, second -> {});
        assertThat(stamps.reports).isEqualTo(reports);
    }

    @Test
    void aDiskIsVerifiedOnlyWithTheQuorum() {
        await(put(wal, 0));
        stamp();
        stamps.isEnabled = false;
        assertThat(restart()).isEqualTo(Standing.RESTARTED);
        stamps.isEnabled = true;
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
    }

    @Test
    void aMarkFromBeforeTheFirstRecordedStampIsNeverVerified() {
        await(put(wal, 0));
        assertThat(restart()).isEqualTo(Standing.RESTARTED);
        assertThat(restart()).isEqualTo(Standing.RESTARTED);
    }

    @Test
    void aCopyUnderAnEarlierMarkKeepsItVerified() {
        await(put(wal, 0));
        stamp();
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
        for (long slot : List.of(0L, 1L, 1L)) {
            await(replica.copy(wal, slot, List.of(ByteBuffer.allocate(100))));
        }
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
    }

    @Test
    void aRolledBackDiskIsNeverVerifiedAgain() throws IOException {
        await(put(wal, 0));
        stamp();
        Map<String, byte[]> snapshot = snapshot();
        await(put(wal, 1));
        stamp();
        rollBack(snapshot);
        assertThat(restart()).isEqualTo(Standing.LOST);
        await(put(currentKey(), 2));
        stamp();
        assertThat(restart()).isEqualTo(Standing.RESTARTED);
        rollBack(snapshot);
        assertThat(restart()).isEqualTo(Standing.LOST);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingOrDamagedFileIsRememberedAfterTheFilesAreReused(boolean isMissing) throws IOException {
        await(put(wal, 0));
        stamp();
        Path file = directory.resolve(slotFiles().get(0));
        if (isMissing) {
            Files.delete(file);
        } else {
            Files.write(file, new byte[100], StandardOpenOption.WRITE);
        }
        assertThat(restart()).isEqualTo(Standing.LOST);
        await(put(currentKey(), 1));
        assertThat(files.list()).doesNotContain(file.getFileName().toString());
        assertThat(restart()).isEqualTo(Standing.RESTARTED);
    }

    @Test
    void aFileThatIsDeletedInUseIsMissedWithoutAReportedStamp() throws IOException {
        stamp();
        await(put(wal, 0));
        files.delete(slotFiles().get(0));
        currentKey();
        assertThat(restart()).isNotEqualTo(Standing.VERIFIED);
    }

    @Test
    void aTrimmedFileIsNotMissedAfterItsReuseOrDeletion() {
        await(put(wal, 0));
        stamp();
        trim(1);
        await(put(wal, 1));
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
        trim(3);
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
    }

    @Test
    void aTornStampLeavesThePreviousOne() throws IOException {
        await(put(wal, 0));
        stamp();
        Files.write(directory.resolve("stamp-1"), new byte[] {1, 2, 3, 4}, StandardOpenOption.WRITE);
        assertThat(restart()).isEqualTo(Standing.VERIFIED);
    }
}
