// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalPacing;
import io.freshet.broker.config.WalSettings;
import io.freshet.broker.health.Problem;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.FreshetVersion;
import io.freshet.server.health.BlockedWals;
import io.freshet.server.health.StorageHealth;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.wal.BlockWalStart;
import io.freshet.server.wal.WalDevices;
import io.freshet.storage.StorageParts;
import io.freshet.storage.format.SlotObjects;
import io.freshet.wal.WriteAheadLog;
import io.freshet.wal.block.BlockDevice;
import io.freshet.wal.block.BlockWal;
import io.freshet.wal.block.BlockWalConfig;
import io.freshet.wal.replica.EndProof;
import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.s3.WalStores;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.StoreStatus;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens this broker's WAL lanes: those that the configuration names, and those that may hold records of an earlier start. Used
 * by the starting thread; the methods that report their state may be called by any.
 */
public final class WalWiring {
    private static final Logger LOG = LoggerFactory.getLogger(WalWiring.class);

    private static final int S3_THREADS =
            Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors()));
    private static final int S3_QUEUE = 100_000;

    private final ServerConfig config;
    private final WalSettings settings;
    private final NodeRuntime runtime;
    private final WalDevices devices;
    private final Consumer<String> onWait;
    private final Map<String, S3Wal> slotWals = new ConcurrentHashMap<>();
    private volatile @Nullable BlockWal blockWal;
    private volatile boolean isBlocked;

    /** @param onWait receives the reason why a WAL cannot be opened yet */
    WalWiring(ServerConfig config, NodeRuntime runtime, WalDevices devices, Consumer<String> onWait) {
        this.config = config;
        this.settings = config.wal();
        this.runtime = runtime;
        this.devices = devices;
        this.onWait = onWait;
    }

    /** Unlike {@link #problems}, this may run while the WALs are being opened. */
    List<Problem> problemsOfStart() {
        return isBlocked ? List.of(BlockedWals.ofStart(config.nodeId())) : List.of();
    }

    private void onBlocked(String reason) {
        isBlocked = true;
        int end = reason.indexOf(EndProof.WITHOUT_HTTP);
        onWait.accept(end < 0 ? reason : reason.substring(0, end));
    }

    /** The block lane; null before it is opened, and if there is none. */
    @Nullable
    BlockWal blockWal() {
        return blockWal;
    }

    /** The S3 WAL; null before it is opened, and if there is none. */
    @Nullable
    public S3Wal s3Wal() {
        return slotWals.get(WalKeys.S3);
    }

    /** The express WAL; null before it is opened, and if there is none. */
    @Nullable
    public S3Wal expressWal() {
        return slotWals.get(WalKeys.EXPRESS);
    }

    /** The stores of the express WAL; empty if there is none. */
    List<StoreStatus> expressStores() {
        S3Wal express = expressWal();
        return express == null ? List.of() : express.stores();
    }

    /** Fails before the registration if the configuration uses WAL stores, and the cluster does not support them yet. */
    static void requireVersion(WalSettings settings, MetadataImage image) {
        if (image.cluster().brokers().isEmpty()) {
            return; // the level of a new cluster may not have been replayed yet
        }
        if (settings.runs(WalKeys.EXPRESS)) {
            short level = settings.isReplicated() ? FreshetVersion.REPLICATED_WAL : FreshetVersion.WAL_STORES;
            requireLevel(image, level, "The lane " + settings.setting(WalKeys.EXPRESS) + " in " + WalKeys.WAL_LANES);
        }
        if (!settings.urisOf(WalKeys.S3).isEmpty()) {
            requireLevel(image, FreshetVersion.WAL_STORES, WalKeys.WAL_S3_URI);
        }
    }

    /** The level can be raised only in a running cluster. */
    private static void requireLevel(MetadataImage image, short level, String setting) {
        try {
            FreshetVersion.require(image, level, setting);
        } catch (FreshetException e) {
            throw new FreshetException(
                    e.kind(), e.getMessage() + ". Until then, start this broker without that setting", e);
        }
    }

    /** Why the S3 or express WAL stopped for good, if one was fenced. The block WAL is reopened when it fails. */
    Optional<FreshetException> failure() {
        return slotWals.values().stream().flatMap(wal -> wal.failure().stream()).findFirst();
    }

    /** End of the acknowledged slots of {@code wal}; −1 if this process does not write it. */
    long acknowledgedEndSlot(WalState wal) {
        S3Wal own = slotWals.get(WalEpochs.lane(wal.brokerEpoch()));
        return own != null && wal.brokerId() == config.nodeId() && wal.brokerEpoch() == own.brokerEpoch()
                ? own.endLsn()
                : -1;
    }

    /** An outage of two stores affects all brokers, so it must not take them out of service if their topics use another WAL by default. */
    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        stall(WalKeys.S3).ifPresent(what -> problems.add(StorageHealth.ofStore(settings, "s3_wal", what)));
        S3Wal express = expressWal();
        Optional<String> stall = stall(WalKeys.EXPRESS);
        String advice = settings.isReplicated()
                ? "Start the nodes that are not running, with their disks. Check the disks of the others, and the network"
                : "Check the stores, and this broker's access to them";
        if (stall.isPresent()) {
            problems.add(
                    settings.defaultLane().equals(WalKeys.EXPRESS)
                            ? Problem.unready("wal_stores", stall.get(), advice)
                            : Problem.error("wal_stores", stall.get(), advice));
        } else if (express != null) {
            express.stores().stream()
                    .filter(store -> !store.isAvailable())
                    .forEach(store -> problems.add(Problem.warning(
                            "spare_store",
                            "the " + settings.describe(WalKeys.EXPRESS) + " has no spare store, because " + store.uri()
                                    + " is unavailable: " + store.problem(),
                            advice)));
        }
        return problems;
    }

    private Optional<String> stall(String lane) {
        String what = lane.equals(WalKeys.EXPRESS)
                ? "the " + settings.describe(lane) + " is waiting for its stores: "
                : "the S3 WAL is waiting for the object store: ";
        return Optional.ofNullable(slotWals.get(lane)).flatMap(S3Wal::stalledBy).map(why -> what + why.getMessage());
    }

    /**
     * The lanes, the default first.
     *
     * @param blockWal claimed
     */
    List<StorageParts.Lane> lanes(
            WalStores stores, BlockWalStart blockWal, WalRegistry registry, long brokerEpoch, OpenedParts opened) {
        List<StorageParts.Lane> lanes = new ArrayList<>();
        blockWal.take().ifPresent(device -> {
            hintAtUnnamed(WalKeys.BLOCK, config.walPath() + " contains records");
            lanes.add(new StorageParts.Lane(
                    WalKeys.BLOCK,
                    visitor -> openBlock(device, visitor, brokerEpoch),
                    Optional.of(() -> reopenBlock(brokerEpoch))));
        });
        SlotWalParts parts = new SlotWalParts(blockWal.fitted(), stores, registry, brokerEpoch);
        if (settings.opensS3(!registry.wals(config.nodeId()).isEmpty())) {
            hintAtUnnamed(WalKeys.S3, "the metadata lists replicated, S3 or express WALs from earlier runs");
            lanes.add(slotLane(WalKeys.S3, parts, opened));
        }
        if (settings.runs(WalKeys.EXPRESS)) {
            lanes.add(slotLane(WalKeys.EXPRESS, parts, opened));
        }
        lanes.sort(Comparator.comparing(lane -> !lane.name().equals(settings.defaultLane())));
        return lanes;
    }

    private void hintAtUnnamed(String lane, String why) {
        if (!settings.runs(lane)) {
            LOG.info(
                    "WAL lane {} is not listed in {}, but {}. Opening it only to recover its "
                            + "records; no topic writes to it",
                    lane,
                    WalKeys.WAL_LANES,
                    why);
        }
    }

    private WriteAheadLog openBlock(BlockDevice device, WriteAheadLog.RecoveryVisitor visitor, long brokerEpoch) {
        BlockWal opened = BlockWal.open(blockConfig(brokerEpoch), device, visitor, blockServices());
        blockWal = opened;
        return opened;
    }

    /** Called by one thread at a time, when the block lane has failed and nothing that it held is needed any more. */
    private WriteAheadLog reopenBlock(long brokerEpoch) {
        BlockWal failed = blockWal;
        if (failed == null) {
            throw new IllegalStateException("Cannot reopen the block WAL before it has been opened");
        }
        BlockWal renewed =
                BlockWal.reopen(blockConfig(brokerEpoch), devices.reopen(config.walPath()), failed, blockServices());
        blockWal = renewed;
        return renewed;
    }

    private BlockWalConfig blockConfig(long brokerEpoch) {
        return new BlockWalConfig(
                config.nodeId(),
                brokerEpoch,
                BlockWalConfig.DEFAULT_MAX_WRITE_BYTES,
                BlockWalConfig.DEFAULT_MAX_RECORD_BYTES);
    }

    private BlockWal.Services blockServices() {
        return new BlockWal.Services(runtime.clock(), runtime.randomness(), runtime.meters());
    }

    private record SlotWalParts(WalSettings fitted, WalStores stores, WalRegistry registry, long brokerEpoch) {}

    private StorageParts.Lane slotLane(String lane, SlotWalParts parts, OpenedParts opened) {
        ExecutorService executor = Threads.pool("freshet-wal-" + settings.setting(lane), S3_THREADS, S3_QUEUE);
        opened.add(settings.describe(lane) + " threads", () -> Threads.stop(executor, Duration.ofSeconds(10)));
        return new StorageParts.Lane(
                lane,
                // A slot's last response releases its payloads.
                visitor -> openSlotWal(lane, parts, untilStopped(executor, Runnable::run)),
                Optional.empty(),
                config.partitionBytes(),
                settings.setting(lane));
    }

    /** A request to an unavailable store can end after the threads have stopped. Its task then goes to {@code afterStop}. */
    static Executor untilStopped(ExecutorService threads, Executor afterStop) {
        return task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException e) {
                if (!threads.isShutdown()) {
                    throw e;
                }
                afterStop.execute(task);
            }
        };
    }

    /** What earlier WALs of the lane hold is read when the streams are opened, like that of other brokers. */
    private WriteAheadLog openSlotWal(String lane, SlotWalParts parts, Executor executor) {
        WalPacing pacing = parts.fitted.pacing(config.kafka(), lane);
        S3WalConfig walConfig = new S3WalConfig(
                config.nodeId(),
                lane.equals(WalKeys.EXPRESS) ? WalEpochs.express(parts.brokerEpoch) : parts.brokerEpoch,
                pacing.batching(),
                pacing.flight(),
                parts.fitted.capacityBytes(lane),
                config.kafka().getLong(WalKeys.WAL_S3_FENCE_RETENTION_MS));
        SlotObjects format = new SlotObjects(config.kafka().getInt(FreshetKeys.STORAGE_BLOCK_BYTES));
        S3WalServices services = new S3WalServices(
                runtime.clock(), runtime.scheduler(), executor, runtime.randomness(), runtime.meters());
        List<String> uris = settings.urisOf(lane);
        boolean isOnDemand = lane.equals(WalKeys.S3) && uris.isEmpty() && settings.isReplicatedByDefault();
        S3Wal opened = Waiting.indefinitely(
                "the opening of the " + settings.describe(lane),
                isOnDemand
                        ? S3Wal.openOnDemand(walConfig, parts.stores, parts.registry, format, services, this::onBlocked)
                        : S3Wal.open(walConfig, parts.stores, uris, parts.registry, format, services, this::onBlocked));
        isBlocked = false;
        slotWals.put(lane, opened);
        if (opened.isExpress()) {
            Gauge.builder("freshet.wal.replicas.saturated", opened, S3Wal::saturatedStores)
                    .register(runtime.meters());
        }
        return opened;
    }
}
