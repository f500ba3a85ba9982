// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalEpochs;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.retry.RetryPolicy;
import io.freshet.storage.StorageConfig;
import io.freshet.storage.StorageParts;
import io.freshet.storage.StreamStorage;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.cache.BlockCacheConfig;
import io.freshet.storage.cache.DiskTier;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.format.SlotObjects;
import io.freshet.storage.read.ObjectSegmentReader;
import io.freshet.storage.read.SegmentReader;
import io.freshet.wal.WriteAheadLog;
import io.freshet.wal.block.BlockWal;
import io.freshet.wal.block.BlockWalConfig;
import io.freshet.wal.express.WalStoreOwner;
import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.s3.SealedWals;
import io.freshet.wal.s3.WalStores;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What one process of a broker has open: its lanes, caches and streams, and what keeps the store tidy beside them. */
public final class ProcessStorage {
    public static final int BLOCK_BYTES = 4096;
    private static final String BLOCK_LANE = "block";
    private static final String S3_LANE = "s3";
    private static final long S3_CAPACITY_BYTES = 150_000;
    private static final int READ_AHEAD_SLOTS = 3;
    /** The tail is charged for a whole slab when the first chunk is allocated from it. */
    private static final long SLAB_BYTES = 256 << 10;

    private final World world;
    private final Place place;
    private final SimProcess process;
    private final SimRandom random;
    private final QuorumPorts ports;
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final List<Predicate<FreshetException>> misleadings = new ArrayList<>();
    private final Map<String, ObjectStore> walBuckets = new TreeMap<>();
    private final WalStores walStores;
    private final Map<String, S3Wal> slotWals = new TreeMap<>();
    private final ObjectStore objects;
    private final SimStaging.Uploads uploads;
    private final StorageConfig config;
    private final BlockCacheConfig cache;
    private @Nullable StreamStorage streams;
    private @Nullable BlockCache blocks;
    private @Nullable Gauge tailBytes;
    private @Nullable BlockWal wal;

    private @Nullable SegmentReader reader;
    private @Nullable Tidying tidying;

    /**
     * Whose storage it is, and where.
     *
     * @param lanes names of the WAL lanes, the default first
     */
    public record Place(
            int brokerId, long brokerEpoch, SimDisk disk, SimStore store, List<String> lanes, SimProcess process) {}

    public ProcessStorage(World world, Place place, QuorumPorts ports) {
        this(world, place, ports, bucket -> SimStaging.Uploads.direct(world, bucket));
    }

    /** @param staging is given the object store of this process */
    public ProcessStorage(
            World world, Place place, QuorumPorts ports, Function<ObjectStore, SimStaging.Uploads> staging) {
        this.world = world;
        this.place = place;
        this.process = place.process;
        this.random = world.random.fork();
        this.ports = ports;
        WalBuckets buckets = world.buckets();
        if (buckets == null) {
            SimDriver driver = new SimDriver(world, place.store, process);
            misleadings.add(driver::explains);
            this.objects = over(driver);
            WalStores main = WalStores.of(objects);
            DiskNodes nodes = world.diskNodes();
            this.walStores = nodes == null
                    ? main
                    : world.sabotage.walStores(
                            new WalStores(objects, main.opener(), main.owner(), 0, nodes.connect(process)),
                            world,
                            process);
        } else {
            this.objects = connect(buckets, buckets.main());
            buckets.all().forEach(bucket -> walBuckets.put(bucket.uri(), connect(buckets, bucket)));
            this.walStores = world.sabotage.walStores(
                    new WalStores(
                            objects,
                            uri -> Objects.requireNonNull(walBuckets.get(uri)),
                            new WalStoreOwner("sim", new UUID(1, 1), ports.catalog()::wals),
                            buckets.leaseMs),
                    world,
                    process);
        }
        this.uploads = staging.apply(objects);
        long lanesBytes = place.disk.bytes().length + S3_CAPACITY_BYTES * (world.hasWalStores() ? 2 : 1);
        this.config = StorageConfig.defaults()
                .withUpload(random.between(2_000, 60_000), random.between(100, 3_000))
                .withTailCacheBytes(random.between(lanesBytes, 3 * lanesBytes))
                .withObjects(random.between(1, 80_000), random.between(1, 40_000), BLOCK_BYTES)
                .withDeletion(
                        Math.max(300, world.orphanGraceMs / 50), 1_000, world.orphanGraceMs / 50, world.orphanGraceMs);
        int cacheBytes = 1 << (int) (world.hasDiskTier ? random.between(16, 18) : random.between(17, 20));
        this.cache = new BlockCacheConfig(cacheBytes, cacheBytes / 4, cacheBytes / 2, cacheBytes / 4);
    }

    private ObjectStore over(StoreDriver driver) {
        return ObjectStores.over(driver, new RetryPolicy(3, 50, 500), meters, process, process, random.fork());
    }

    private ObjectStore connect(WalBuckets buckets, SimBucket bucket) {
        BucketDriver driver = new BucketDriver(world, buckets, bucket, process);
        misleadings.add(driver::explains);
        return over(driver);
    }

    public WalStores walStores() {
        return walStores;
    }

    /** Every store that can hold slots. */
    List<ObjectStore> slotStores() {
        List<ObjectStore> all = new ArrayList<>(List.of(objects));
        all.addAll(walBuckets.values());
        return all;
    }

    public StreamStorage streams() {
        return Objects.requireNonNull(streams);
    }

    public ObjectStore objects() {
        return uploads.store();
    }

    public QuorumPorts ports() {
        return ports;
    }

    public MeterRegistry meters() {
        return meters;
    }

    /** The format of S3 WALs' slots. */
    public SlotFormat slotFormat() {
        return world.sabotage.slots(new SlotObjects(BLOCK_BYTES));
    }

    /** Whether this process was given bytes of the object that {@code damage} names which the store does not hold. */
    public boolean wasMisled(FreshetException damage) {
        return misleadings.stream().anyMatch(misleading -> misleading.test(damage));
    }

    /** Why this process cannot go on, if so. */
    public Optional<String> failure() {
        BlockWal lane = wal;
        S3Wal express = slotWals.get(WalBuckets.EXPRESS_LANE);
        if (express != null && express.stalledBy().isPresent()) {
            world.counts.add("express WAL reports that it is stalled");
        }
        if (slotsFailure().isPresent()) {
            return Optional.of("process stops after its S3 lane was fenced");
        }
        return lane != null && lane.failure().isPresent()
                ? Optional.of("process stops after a device error")
                : Optional.empty();
    }

    /** Why the block lane takes nothing any more, if so. */
    public Optional<FreshetException> deviceFailure() {
        BlockWal lane = wal;
        return lane == null ? Optional.empty() : lane.failure();
    }

    /** As {@link S3Wal#checkFence}; false without an S3 WAL. */
    public CompletableFuture<Boolean> checkFence(long unfencedAtNs, long unfencedAtWallMs) {
        S3Wal slots = slotWals.get(S3_LANE);
        return slots == null
                ? CompletableFuture.completedFuture(false)
                : slots.checkFence(unfencedAtNs, unfencedAtWallMs);
    }

    /** Why the S3 lane takes nothing any more, if so. */
    public Optional<FreshetException> slotsFailure() {
        return slotWals.values().stream()
                .flatMap(slots -> slots.failure().stream())
                .findFirst();
    }

    /** Recovers the lanes and opens the streams' storage. */
    public CompletableFuture<Void> open() {
        CompletableFuture<Void> slots = CompletableFuture.completedFuture(null);
        for (String name : place.lanes) {
            if (!name.equals(BLOCK_LANE)) {
                slots = slots.thenCompose(former -> openSlots(name));
            }
        }
        return slots.thenCompose(done -> opened(place.lanes.stream()
                .map(name -> new StorageParts.Lane(
                        name,
                        name.equals(BLOCK_LANE)
                                ? this::openWal
                                : visitor -> sabotaged(Objects.requireNonNull(slotWals.get(name)))))
                .toList()));
    }

    private CompletableFuture<Void> openSlots(String lane) {
        WalBuckets buckets = world.buckets();
        boolean isS3 = lane.equals(S3_LANE);
        List<SimBucket> stores = buckets == null ? List.of() : isS3 ? buckets.own() : buckets.express();
        S3WalConfig settings = s3Config(isS3 ? place.brokerEpoch : WalEpochs.express(place.brokerEpoch));
        if (isS3 && world.diskNodes() != null) {
            WalRegistry registry = world.sabotage.registry(ports.wals());
            return S3Wal.openOnDemand(settings, walStores, registry, slotFormat(), slotServices(), reason -> {})
                    .thenAccept(slots -> slotWals.put(lane, slots));
        }
        return S3Wal.open(
                        settings,
                        walStores,
                        stores.stream().map(SimBucket::uri).toList(),
                        world.sabotage.registry(ports.wals()),
                        slotFormat(),
                        slotServices())
                .thenAccept(slots -> slotWals.put(lane, slots));
    }

    private CompletableFuture<Void> shutdown(S3Wal slots) {
        WalBuckets buckets = world.buckets();
        if (buckets != null) {
            buckets.audit().closing(place.brokerId, slots.brokerEpoch());
        }
        return slots.shutdown();
    }

    /** Closing does not wait, since the lane takes virtual time for it. */
    private WriteAheadLog sabotaged(S3Wal slots) {
        WriteAheadLog lane = new ForwardingWal(slots) {
            @Override
            public void close() {
                shutdown(slots);
            }
        };
        WalBuckets buckets = world.buckets();
        if (buckets != null && WalEpochs.isExpress(slots.brokerEpoch()) && world.cluster() instanceof StorageCluster) {
            // This cluster has no sessions, so the lease is modeled.
            long leaseLeftMs = random.chance(0.7) ? buckets.leaseMs : random.between(0, buckets.leaseMs);
            lane = new AuditedWal(
                    lane, slot -> buckets.audit().acknowledges(place.brokerId, slots.brokerEpoch(), slot, leaseLeftMs));
        }
        DiskNodes nodes = world.diskNodes();
        if (nodes != null && slots.isExpress()) {
            lane = new AuditedWal(lane, slot -> nodes.audit.acknowledges(place.brokerId, slots.brokerEpoch(), slot));
            // A check stops a replaced owner, so the others show what their puts would do.
            if (place.brokerEpoch % 2 == 0) {
                long openedNs = process.nanoTime();
                long openedMs = process.wallMs();
                nodes.audit.checksFenceAfterSeal(slots.brokerEpoch(), () -> slots.checkFence(openedNs, openedMs));
            }
        }
        return world.sabotage.wal(lane, process, random.fork());
    }

    public S3WalServices slotServices() {
        return new S3WalServices(process, process, process.pool(), random.fork(), meters);
    }

    private S3WalConfig s3Config(long walEpoch) {
        if (world.diskNodes() != null && WalEpochs.isExpress(walEpoch) && random.chance(0.7)) {
            return new S3WalConfig(
                    place.brokerId,
                    walEpoch,
                    new S3WalConfig.Batching(20_000, 1, 1, 1, 1e6, 8, true),
                    S3WalConfig.Flight.IMMEDIATE,
                    S3_CAPACITY_BYTES,
                    World.FENCE_RETENTION_MS);
        }
        return new S3WalConfig(
                place.brokerId,
                walEpoch,
                new S3WalConfig.Batching(
                        (int) random.between(4096, 20_000), 5, (int) random.between(5, 100), 60, 20, 8),
                new S3WalConfig.Flight((int) random.between(1, 6), 64_000, 50, 1 << 20, 3, 1_000),
                S3_CAPACITY_BYTES,
                World.FENCE_RETENTION_MS);
    }

    private WriteAheadLog openWal(WriteAheadLog.RecoveryVisitor visitor) {
        BlockWal opened = BlockWal.openStepwise(
                new BlockWalConfig(place.brokerId, place.brokerEpoch, random.chance(0.8) ? 8192 : 65_536, 1 << 20),
                place.disk.attach(process),
                visitor,
                new BlockWal.Services(process, random.fork(), meters),
                process.thread("wal"));
        wal = opened;
        return world.sabotage.wal(opened, process, random.fork());
    }

    private CompletableFuture<Void> opened(List<StorageParts.Lane> lanes) {
        BlockCache memory = new BlockCache(cache, objects(), diskTier(), meters);
        blocks = memory;
        SegmentReader created = world.sabotage.reader(
                new ObjectSegmentReader(
                        new IndexCache(objects(), 1 << 20, BLOCK_BYTES, meters), memory, process, 8L * BLOCK_BYTES),
                random.fork());
        reader = created;
        try {
            streams = StreamStorage.open(config, parts(lanes, created, meters), Optional.empty(), uploads.target());
        } catch (FreshetException e) {
            return CompletableFuture.failedFuture(e);
        }
        world.time.note(
                process,
                "recovers records, rejects",
                (long) meters.counter("freshet.storage.recovery.records").count(),
                (long) meters.counter("freshet.storage.recovery.rejected").count());
        tailBytes = meters.get("freshet.storage.tail.bytes").gauge();
        tidying = new Tidying(world, this, place);
        return CompletableFuture.completedFuture(null);
    }

    private StorageParts parts(List<StorageParts.Lane> lanes, SegmentReader segments, MeterRegistry registry) {
        return new StorageParts(
                world.sabotage.store(objects()),
                world.sabotage.metadata(ports.metadata()),
                segments,
                lanes,
                Optional.of(sealedWals()),
                process,
                process,
                process.pool(),
                registry,
                place.brokerId,
                place.brokerEpoch);
    }

    private SealedWals sealedWals() {
        return new SealedWals(
                new SealedWals.Bounds(READ_AHEAD_SLOTS, 64_000),
                walStores,
                world.sabotage.catalog(ports.catalog()),
                ports.wals(),
                slotFormat(),
                slotServices());
    }

    private @Nullable DiskTier diskTier() {
        if (!world.hasDiskTier) {
            return null;
        }
        int sizeBytes = (int) random.between(16_384, 200_000);
        return new DiskTier(
                new SimTierFile(world, process, sizeBytes),
                sizeBytes,
                64_000,
                process.thread("disk tier"),
                process.pool(),
                meters);
    }

    /** What is charged to the budgets never exceeds them. */
    public void checkMemory() {
        Gauge tail = tailBytes;
        BlockCache memory = blocks;
        if (tail != null && memory != null) {
            double used = tail.value();
            world.ledger.check(
                    used <= config.tailCacheBytes() + SLAB_BYTES,
                    () -> "The tails of broker " + place.brokerId + " take " + used + " bytes of "
                            + config.tailCacheBytes());
            world.ledger.check(
                    memory.usedBytes() <= cache.capacityBytes() && memory.reservedBytes() <= cache.capacityBytes(),
                    () -> "The block cache of broker " + place.brokerId + " takes " + memory.usedBytes() + " of "
                            + memory.reservedBytes() + " bytes, it may have " + cache.capacityBytes());
        }
    }

    /** Stops as a process does that was asked to: the lanes first, which takes virtual time, then the rest. */
    public void close() {
        Tidying running = tidying;
        if (running != null) {
            running.close();
        }
        CompletableFuture.allOf(slotWals.values().stream().map(this::shutdown).toArray(CompletableFuture<?>[]::new))
                .whenComplete((nothing, error) -> closeStreams());
    }

    private void closeStreams() {
        StreamStorage open = streams;
        if (open != null) {
            open.close();
        }
        SegmentReader openReader = reader;
        if (openReader != null) {
            openReader.close();
        }
    }

    public void forget() {
        meters.close();
    }
}
