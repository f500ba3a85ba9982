// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MetadataFormat;
import io.freshet.objectstore.FencingStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.StoreProbe;
import io.freshet.objectstore.WalStorePool;
import io.freshet.server.admission.ClusterOrigin;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.storage.StorageConfig;
import io.freshet.storage.StorageParts;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.StreamStorage;
import io.freshet.storage.UploadTarget;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.cache.BlockCacheConfig;
import io.freshet.storage.cache.DiskTier;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.cache.LocalTierFile;
import io.freshet.storage.checkpoint.CheckpointNodes;
import io.freshet.storage.read.CatchUpThrottle;
import io.freshet.storage.read.ObjectSegmentReader;
import io.freshet.wal.s3.SealedWals;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the configured object store and the streams. */
public final class StorageWiring {
    private static final Logger LOG = LoggerFactory.getLogger(StorageWiring.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(60);
    private static final int INDEX_TAIL_HINT_BYTES = 128 << 10;
    private static final int DISK_TIER_READERS = 2;
    private static final int DISK_TIER_QUEUE = 1024;
    private static final long DISK_TIER_QUEUED_BYTES = 64L << 20;
    private static final int MIN_UPLOAD_THREADS = 2;
    private static final int UPLOAD_QUEUE = 1024;

    private final ServerConfig config;
    private final NodeRuntime runtime;
    private final StoreWait storeWait;
    private volatile boolean mayBeWrongUri;
    private volatile @Nullable Predicate<FreshetException> isOutage;

    StorageWiring(ServerConfig config, NodeRuntime runtime) {
        this.config = config;
        this.runtime = runtime;
        this.storeWait = new StoreWait(runtime.clock(), Threads::pause);
    }

    /**
     * Opens the store and reads whose it is. What every start relies on is proved here, with writes of its own that it removes, if the
     * store names the cluster of this directory; else when the store is known to be this cluster's ({@link StoreAdmission}).
     */
    public OpenedStore openStore(boolean mayFormat) {
        return openStore(mayFormat, (store, mark) -> {});
    }

    /** @param onIdentified is called if the store names this cluster, before the checks of its writes, which take many requests */
    public OpenedStore openStore(boolean mayFormat, BiConsumer<ObjectStore, StoreMark> onIdentified) {
        mayBeWrongUri = mayFormat && !MetadataFormat.isFormatted(config.metadataDirectory());
        retried(() -> {
            ClusterOrigin.selectRoutes(config.storageUri());
            return true;
        });
        FencingStore store = fencing(open());
        try {
            return retried(() -> check(store, onIdentified));
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Waits out transient errors of a remote store, except before its first response to a new {@code freshet up}. */
    public <T> T retried(Supplier<T> step) {
        if (isOutage != null) {
            return storeWait.retryIndefinitely(step, isOutage);
        }
        return config.storageUri().startsWith("file:") ? step.get() : storeWait.retry(step, () -> !mayBeWrongUri);
    }

    /**
     * Removes the time limit of {@link #retried}, for a start that does not wait for the store.
     *
     * @param isOutage whether a failed step is retried
     */
    public void retryIndefinitely(Predicate<FreshetException> isOutage) {
        this.isOutage = isOutage;
    }

    public void stopRetrying() {
        storeWait.close();
    }

    private OpenedStore check(FencingStore store, BiConsumer<ObjectStore, StoreMark> onIdentified) {
        Waiting.on(
                checkOf(store),
                PROBE_TIMEOUT,
                StoreProbe.checkListing(store, runtime.scheduler(), runtime.randomness()));
        mayBeWrongUri = false;
        OwnerObject owner = MetadataFormat.isFormatted(config.metadataDirectory())
                ? OwnerObject.readDespiteDamage(store, MetadataFormat.clusterId(config.metadataDirectory()))
                : OwnerObject.read(store);
        boolean isOurs = owner.stored().isPresent()
                && MetadataFormat.isFormatted(config.metadataDirectory())
                && owner.stored().get().clusterId().equals(MetadataFormat.clusterId(config.metadataDirectory()));
        if (isOurs) {
            onIdentified.accept(store, owner.stored().orElseThrow().mark());
            prove(store);
        } else {
            requireNoWalStore(store);
        }
        return new OpenedStore(store, owner, isOurs);
    }

    /** Opens the store without waiting for it. */
    FencingStore openUnchecked() {
        String uri = config.storageUri();
        return fencing(
                ProxyFallback.needsDecision()
                        ? ObjectStores.openAfter(
                                () -> ClusterOrigin.selectRoutes(uri),
                                uri,
                                runtime.meters(),
                                runtime.clock(),
                                runtime.scheduler(),
                                runtime.randomness())
                        : open());
    }

    private ObjectStore open() {
        return ObjectStores.open(
                config.storageUri(), runtime.meters(), runtime.clock(), runtime.scheduler(), runtime.randomness());
    }

    private FencingStore fencing(ObjectStore store) {
        return FencingStore.over(store, config.nodeId(), runtime.scheduler(), runtime.meters());
    }

    private static void requireNoWalStore(ObjectStore store) {
        if (Waiting.on(checkOf(store), PROBE_TIMEOUT, store.stat(ObjectKeys.WAL_STORE_MARK))
                .isPresent()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The object store " + store.describe() + " is a WAL store: it contains " + ObjectKeys.WAL_STORE_MARK
                            + ". Set " + FreshetKeys.STORAGE_URI + " to a separate bucket, prefix or directory.");
        }
    }

    /** Begins to open the configured WAL stores in the background. */
    WalStorePool openWalStores() {
        config.wal().uris().sharedZoneWarning().ifPresent(LOG::warn);
        return new WalStorePool(
                config.wal().uris().all(),
                config.nodeId(),
                runtime.meters(),
                runtime.clock(),
                runtime.scheduler(),
                runtime.randomness());
    }

    /** Proves that the store can be written, read, listed and deleted from. */
    public void prove(ObjectStore store) {
        Waiting.on(checkOf(store), PROBE_TIMEOUT, StoreProbe.check(store, runtime.scheduler(), runtime.randomness()));
    }

    private static String checkOf(ObjectStore store) {
        return "the startup check of the object store " + store.describe();
    }

    /**
     * A store to which only a check has written so far.
     *
     * @param owner its recorded owner when it was opened
     * @param isProven whether it is known to provide the required guarantees
     */
    public record OpenedStore(FencingStore store, OwnerObject owner, boolean isProven) implements AutoCloseable {
        @Override
        public void close() {
            store.close();
        }
    }

    /** Recovers the WAL lanes and opens the streams for one registration of this broker. */
    StreamStorage openStreams(
            ObjectStore store,
            UploadTarget target,
            List<StorageParts.Lane> lanes,
            SealedWals sealedWals,
            StreamMetadata metadata,
            Optional<CheckpointNodes> checkpoints,
            long brokerEpoch,
            OpenedParts opened) {
        var kafka = config.kafka();
        BlockCacheConfig cacheConfig = BlockCacheConfig.ofCapacity(kafka.getLong(FreshetKeys.CACHE_BLOCK_BYTES));
        ExecutorService cacheGrowth = Threads.pool("freshet-cache-growth", 1, 1);
        opened.add("cache growth thread", () -> Threads.stop(cacheGrowth, Duration.ofSeconds(5)));
        BlockCache blocks =
                new BlockCache(cacheConfig, store, openDiskTier(cacheConfig, opened), cacheGrowth, runtime.meters());
        CatchUpThrottle pace = opened.add(
                "catch-up pace",
                new CatchUpThrottle(
                        runtime.clock(),
                        runtime.scheduler(),
                        List.of(histogram("freshet.network.produce"), histogram("freshet.network.loop.delay")),
                        runtime.meters()));
        ObjectSegmentReader reader = opened.add(
                "segment reader",
                new ObjectSegmentReader(
                        new IndexCache(
                                store,
                                kafka.getLong(FreshetKeys.CACHE_INDEX_BYTES),
                                INDEX_TAIL_HINT_BYTES,
                                runtime.meters()),
                        blocks,
                        runtime.clock(),
                        kafka.getLong(FreshetKeys.CACHE_READ_AHEAD_BYTES),
                        pace,
                        metadata::isInternal,
                        kafka.getInt(FreshetKeys.STORAGE_BLOCK_BYTES)));
        reader.onUnreadable(metadata::reportUnreadable);
        ExecutorService uploads = Threads.pool("freshet-upload", uploadThreads(), UPLOAD_QUEUE);
        opened.add("upload threads", () -> Threads.stop(uploads, Duration.ofSeconds(10)));
        StorageParts parts = new StorageParts(
                store,
                metadata,
                reader,
                lanes,
                Optional.of(sealedWals),
                runtime.clock(),
                runtime.scheduler(),
                uploads,
                runtime.meters(),
                config.nodeId(),
                brokerEpoch);
        return opened.add("streams", StreamStorage.open(storageConfig(), parts, checkpoints, target));
    }

    /** One of the front end's histograms, which may not be registered yet. A search visits all meters, so its result is kept. */
    private Supplier<CatchUpThrottle.TailRequests> histogram(String name) {
        AtomicReference<@Nullable Timer> found = new AtomicReference<>();
        return () -> seen(found.updateAndGet(
                timer -> timer != null ? timer : runtime.meters().find(name).timer()));
    }

    private static CatchUpThrottle.TailRequests seen(@Nullable Timer timer) {
        if (timer == null) {
            return CatchUpThrottle.TailRequests.NONE;
        }
        HistogramSnapshot seen = timer.takeSnapshot();
        CountAtBucket[] buckets = seen.histogramCounts();
        double[] counts = new double[buckets.length];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = buckets[i].count();
        }
        return new CatchUpThrottle.TailRequests(seen.count(), counts);
    }

    /** The cache on a local disk; null if there is none, also if its file cannot be used: it only saves requests. */
    private @Nullable DiskTier openDiskTier(BlockCacheConfig memory, OpenedParts opened) {
        String path = config.kafka().getString(FreshetKeys.CACHE_DISK_PATH);
        long capacityBytes = config.kafka().getLong(FreshetKeys.CACHE_DISK_BYTES);
        if (path.isBlank() || capacityBytes == 0) {
            return null;
        }
        LocalTierFile file;
        try {
            file = LocalTierFile.open(Path.of(path));
        } catch (FreshetException e) {
            LOG.warn("Running without the disk cache: {}", e.getMessage());
            return null;
        }
        ExecutorService writer = Threads.pool("freshet-disk-cache-write", 1, DISK_TIER_QUEUE);
        ExecutorService readers = Threads.pool("freshet-disk-cache-read", DISK_TIER_READERS, DISK_TIER_QUEUE);
        DiskTier tier = opened.add(
                "disk cache",
                new DiskTier(
                        file,
                        capacityBytes,
                        Math.min(DISK_TIER_QUEUED_BYTES, memory.capacityBytes() / 4),
                        writer,
                        readers,
                        runtime.meters()));
        opened.add("disk cache threads", () -> {
            Threads.stop(writer, Duration.ofSeconds(5));
            Threads.stop(readers, Duration.ofSeconds(5));
        });
        return tier;
    }

    private int uploadThreads() {
        int uploads = config.kafka().getInt(FreshetKeys.STORAGE_UPLOADS_IN_FLIGHT);
        return Math.max(
                MIN_UPLOAD_THREADS, Math.min(uploads, Runtime.getRuntime().availableProcessors()));
    }

    private StorageConfig storageConfig() {
        var kafka = config.kafka();
        StorageConfig defaults = StorageConfig.defaults();
        return defaults.withUpload(
                        kafka.getLong(FreshetKeys.STORAGE_UPLOAD_BYTES),
                        kafka.getLong(FreshetKeys.STORAGE_UPLOAD_INTERVAL_MS))
                .withUploadsInFlight(kafka.getInt(FreshetKeys.STORAGE_UPLOADS_IN_FLIGHT))
                .withObjects(
                        defaults.maxObjectBytes(),
                        defaults.largeRunBytes(),
                        kafka.getInt(FreshetKeys.STORAGE_BLOCK_BYTES))
                .withTailCacheBytes(config.tailCacheBytes())
                .withDeletion(
                        Math.min(
                                defaults.reapPeriodMs(),
                                Math.max(100, kafka.getLong(FreshetKeys.STORAGE_DELETE_GRACE_MS))),
                        kafka.getLong(FreshetKeys.STORAGE_DELETE_GRACE_MS),
                        defaults.sweepPeriodMs(),
                        kafka.getLong(FreshetKeys.STORAGE_ORPHAN_GRACE_MS));
    }
}
