// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.awaitility.Awaitility.await;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.WalStorePool;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.storage.format.SlotObjects;
import io.freshet.storage.inspect.Finding;
import io.freshet.wal.WalEntry;
import io.freshet.wal.express.WalStoreOwner;
import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.s3.S3WalRecovery;
import io.freshet.wal.s3.WalStores;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.wal.slot.StoreStatus;
import io.freshet.wal.slot.WalNotes;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * A real WAL of broker 1 in directory stores, and a quorum that knows only that WAL. Slot n holds offset n of stream 1. The owner
 * has crashed when the constructor returns.
 */
final class WalFixture implements WalRegistry, NodeStorage, RecoveryListener, AutoCloseable {
    static final long REGISTRATION = 7;
    static final int SLOTS = 8;

    final long epoch;
    final OpenStore main;
    final ParallelReads reads = new ParallelReads(2);
    boolean isOwnerAlive;
    Supplier<List<StorageResponses.StoreCopies>> copies = List::of;
    volatile WalState state;
    volatile Map<Long, Long> sealedEnds = Map.of();

    private final Path root;
    private final Threads.SchedulerThread scheduler = Threads.scheduler("wal-fixture");
    private final ExecutorService executor = Threads.pool("wal-fixture", 1, 1000);
    private final S3WalServices services =
            new S3WalServices(Clock.system(), scheduler, executor, Randomness.secure(), new SimpleMeterRegistry());
    private final AtomicLong nextId = new AtomicLong(1);
    private final SlotObjects format = new SlotObjects(4096);

    /** @param names the directories of the WAL's stores: three for an express WAL, one, or none for the cluster's object store */
    WalFixture(Path root, String... names) throws IOException {
        this.root = root;
        this.epoch = names.length <= 1 ? REGISTRATION : WalEpochs.express(REGISTRATION);
        this.state = new WalState(1, epoch, 0, WalState.NOT_SEALED);
        this.main = OpenStore.open(uri("main"));
        try (WalStorePool clients = newClients()) {
            write(walStores(clients), names);
        }
        Files.deleteIfExists(root.resolve("main").resolve(ObjectKeys.walEndKey(1, epoch)));
    }

    private void write(WalStores stores, String... names) {
        S3WalConfig config =
                new S3WalConfig(1, epoch, S3WalConfig.Batching.FAST, S3WalConfig.Flight.FAST, 1 << 30, 60_000);
        S3Wal wal = main.await(
                S3Wal.open(config, stores, Stream.of(names).map(this::uri).toList(), this, format, services));
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> wal.stores().stream().allMatch(StoreStatus::isAvailable));
        for (long slot = 0; slot < SLOTS; slot++) {
            Entry entry = new Entry(slot, new CompletableFuture<>());
            wal.append(entry);
            main.await(entry.durable);
        }
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> Stream.of(names)
                        .allMatch(name -> LongStream.range(0, SLOTS).allMatch(slot -> Files.exists(file(name, slot)))));
        wal.close();
    }

    /**
     * The clients of one broker. A WAL waits for only two stores, so a write to the third can outlast it. Closing the clients waits
     * for such writes and rejects later ones, after which a test can change the directories.
     */
    private WalStorePool newClients() {
        return new WalStorePool(
                List.of(), 1, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
    }

    private WalStores walStores(WalStorePool clients) {
        return new WalStores(
                clients.open(uri("main")), clients::open, new WalStoreOwner("old", new UUID(1, 1), List::of), 0);
    }

    String uri(String name) {
        return "file://" + root.resolve(name) + "?maxAttempts=1";
    }

    ObjectKeys.Slot slot(long slot) {
        return new ObjectKeys.Slot(1, epoch, slot);
    }

    String key(long slot) {
        return ObjectKeys.slotKey(1, epoch, slot);
    }

    Path file(String store, long slot) {
        return root.resolve(store).resolve(key(slot));
    }

    /** Deletes the slots [from, to) from the given stores. */
    void delete(long from, long to, String... names) throws IOException {
        for (String name : names) {
            for (long slot = from; slot < to; slot++) {
                Files.delete(file(name, slot));
            }
        }
    }

    void empty(String... names) throws IOException {
        for (String name : names) {
            Utils.delete(root.resolve(name).toFile());
        }
    }

    /** Adds a slot that was in flight when the owner crashed. */
    void addInFlight(String name, long slot, long acknowledgedSlots) {
        SlotName slotName = new SlotName(new SlotKey(1, epoch, slot), 1, nextId.getAndIncrement());
        List<WalEntry> entries = List.of(new Entry(slot, new CompletableFuture<>()));
        try (OpenStore store = OpenStore.open(uri(name))) {
            store.await(store.writable()
                    .put(
                            key(slot),
                            format.encode(slotName, acknowledgedSlots, entries).body()));
        }
    }

    void noteEnd(long end) {
        main.await(WalNotes.overwriteEnd(main.writable(), 1, epoch, end));
    }

    /** Seals the WAL as a broker does, with new clients, and returns the end offset of stream 1. */
    long takeOver() {
        try (WalStorePool clients = newClients()) {
            main.await(new S3WalRecovery(2, 4, walStores(clients), this, format, services).seal(state));
        }
        return sealedEnds.getOrDefault(1L, 0L);
    }

    @Override
    public List<WalState> wals(int brokerId) {
        return List.of();
    }

    @Override
    public CompletableFuture<Void> open(int brokerId, long brokerEpoch) {
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> place(int brokerId, long walEpoch, WalPlacement placement) {
        state = new WalState(1, epoch, state.startSlot(), state.sealedEndSlot(), placement);
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> seal(WalSeal seal) {
        sealedEnds = seal.streamEnds();
        state = new WalState(1, epoch, state.startSlot(), seal.endSlot(), state.placement());
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Optional<WalState>> refreshed(int brokerId, long brokerEpoch) {
        return completedFuture(Optional.of(state));
    }

    @Override
    public CompletableFuture<Void> trim(int brokerId, long brokerEpoch, long startSlot) {
        state = new WalState(1, epoch, startSlot, state.sealedEndSlot(), state.placement());
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> retire(int brokerId, long brokerEpoch) {
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<IdRange> reserveObjectIds(int count) {
        long first = nextId.getAndAdd(count);
        return completedFuture(new IdRange(first, first + count));
    }

    @Override
    public List<StorageResponses.Wal> wals() {
        return List.of(new StorageResponses.Wal(
                1,
                epoch,
                state.startSlot(),
                state.sealedEndSlot(),
                isOwnerAlive ? SLOTS : -1,
                WalEpochs.lane(epoch),
                REGISTRATION,
                state.placement().stores(),
                isOwnerAlive));
    }

    @Override
    public void forEachSegment(long streamId, long offset, Consumer<StreamSegment> visitor) {}

    @Override
    public void forEachStream(Consumer<StorageResponses.Stream> visitor) {}

    @Override
    public List<StorageResponses.Stream> stream(long streamId) {
        return List.of();
    }

    @Override
    public void forEachObjectPage(Consumer<List<LiveObject>> visitor) {}

    @Override
    public List<StorageResponses.StoreCopies> copies(StorageResponses.Wal wal) {
        return copies.get();
    }

    @Override
    public List<String> known(List<Long> ids) {
        return List.of();
    }

    @Override
    public void progress(String message) {}

    @Override
    public void finding(Finding finding) {}

    @Override
    public void close() {
        reads.close();
        main.close();
        scheduler.close();
        Threads.stop(executor, Duration.ofSeconds(5));
    }

    private record Entry(long baseOffset, CompletableFuture<Long> durable) implements WalEntry {
        @Override
        public long streamId() {
            return 1;
        }

        @Override
        public int leaderEpoch() {
            return 0;
        }

        @Override
        public long endOffset() {
            return baseOffset + 1;
        }

        @Override
        public ByteBuffer payload() {
            return MemoryRecords.withRecords(baseOffset, Compression.NONE, 0, new SimpleRecord(1000, new byte[100]))
                    .buffer();
        }

        @Override
        public int payloadSizeBytes() {
            return payload().remaining();
        }

        @Override
        public void onDurable(long lsn) {
            durable.complete(lsn);
        }

        @Override
        public void onFailed(FreshetException cause) {
            durable.completeExceptionally(cause);
        }
    }
}
