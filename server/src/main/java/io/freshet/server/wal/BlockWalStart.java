// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.WalLanes;
import io.freshet.server.lifecycle.BackgroundOpen;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.wal.block.BlockDevice;
import io.freshet.wal.block.BlockWalCheck;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Owner;
import io.freshet.wal.block.BlockWalDevice;
import io.freshet.wal.block.BlockWalVerdict;
import io.freshet.wal.block.FoundBlockWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the block WAL during startup. Its device is opened early, in parallel with other components, but is not written until the quorum
 * has reported which WAL this broker used last ({@link #claim}). Used by the startup thread.
 */
public final class BlockWalStart implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockWalStart.class);
    private static final int TAKEN_TRIES = 60;
    private static final Duration TAKEN_PAUSE = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final NodeRuntime runtime;
    private final WalDevices devices;
    private final Path path;

    private final @Nullable BackgroundOpen<BlockDevice> early;
    private @Nullable BlockDevice device;
    private boolean runsBlock;
    private WalSettings fitted;

    public BlockWalStart(ServerConfig config, NodeRuntime runtime, WalDevices devices) {
        this.config = config;
        this.runtime = runtime;
        this.devices = devices;
        this.path = config.walPath();
        this.runsBlock = config.wal().runs(WalKeys.BLOCK);
        this.fitted = config.wal();
        boolean isThere = Files.exists(path);
        // A new node creates its file before it has contacted the quorum.
        boolean isCreatedEarly = !isThere && runsBlock && !MetadataFormat.isFormatted(config.metadataDirectory());
        this.early = isThere || isCreatedEarly
                ? BackgroundOpen.start(
                        "freshet-start-wal", () -> isCreatedEarly ? create() : withRetries(() -> devices.reopen(path)))
                : null;
    }

    /**
     * Compares the existing WAL with the one known to the quorum, and claims it for this run. Returns the lanes to report in the
     * registration.
     *
     * @param metadata has caught up with all earlier registrations
     * @param settings include the cluster's default WAL
     * @throws FreshetException INVALID, with a remedy, if records may be missing or the WAL is not this broker's. Nothing is written in
     *     that case
     */
    public WalLanes claim(MetadataNode metadata, WalSettings settings) {
        runsBlock = settings.runs(WalKeys.BLOCK);
        fitted = settings;
        LastStart last = new LastStart(metadata, config.nodeId());
        Known known = last.blockWal();
        BlockDevice present = early == null ? null : early.take();
        device = present;
        FoundBlockWal found = present == null ? FoundBlockWal.NOTHING : BlockWalDevice.inspect(present, known.mark());
        Set<String> discarded = config.wal().discarded();
        Owner owner = new Owner(config.nodeId(), metadata.clusterId());
        BlockWalVerdict verdict = BlockWalCheck.evaluate(owner, known, found, discarded);
        if (verdict.isRejection()) {
            close();
            throw new BlockWalRejection(path, last, known, found).of(verdict);
        }
        boolean mayHoldRecords = verdict == BlockWalVerdict.CONTINUE
                && found.mark() != null
                && !found.mark().isEmpty();
        if (runsBlock || mayHoldRecords) {
            boolean opensS3 =
                    settings.opensS3(!metadata.manifests().wals(config.nodeId()).isEmpty());
            long blockWalBytes = verdict == BlockWalVerdict.CONTINUE || present == null
                    ? found.ringSizeBytes()
                    : present.sizeBytes();
            fitted = settings.beside(blockWalBytes, config.tailCacheBytes(), opensS3);
        }
        if (runsBlock && verdict == BlockWalVerdict.CONTINUE) {
            warnIfResized(found.ringSizeBytes());
        }
        if (known.mayHoldRecords() && discarded.contains(known.word())) {
            LOG.warn(
                    "Discarding the records of block WAL {} as requested by {}, except those that {} "
                            + "still contains. Affected partitions: {}",
                    known.word(),
                    WalKeys.WAL_BLOCK_ABANDON,
                    path,
                    last.atStake());
        }
        BlockWalMark mark = mark(owner, known, verdict, found);
        if (!runsBlock && !mayHoldRecords) {
            close();
            mark = mark == null ? null : mark.emptied();
        }
        return WalLanes.of(LaneNames.of(LaneNames.of(settings), last.lanes(), mayHoldRecords))
                .with(mark);
    }

    /** What the quorum is to remember: the WAL that is used, or, if none is, the last one, lest it be taken when it turns up again. */
    private @Nullable BlockWalMark mark(Owner owner, Known known, BlockWalVerdict verdict, FoundBlockWal found) {
        if (!runsBlock && found.mark() == null) {
            return known.mark() == null
                    ? null
                    : known.mark()
                            .withGeneration(BlockWalMark.nextBranch(known.mark().generation()));
        }
        BlockDevice ready = grown();
        // The verdict may be from before this process took the lock.
        if (verdict == BlockWalVerdict.FORMAT
                && !BlockWalDevice.inspect(ready, known.mark()).equals(found)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Another process wrote the block WAL " + path + " while broker " + config.nodeId()
                            + " was starting. The WAL was not changed. Make sure that only one process has this"
                            + " node.id, and then restart the broker");
        }
        return verdict == BlockWalVerdict.CONTINUE
                ? BlockWalDevice.claim(
                        ready, owner, known.mark() == null ? 0 : known.mark().generation())
                : BlockWalDevice.format(ready, owner, runtime.randomness());
    }

    /** A raw device has its own size, and a ring is slightly smaller than its file. */
    private void warnIfResized(long ringSizeBytes) {
        long configuredBytes = config.wal().blockCapacityBytes();
        if (Files.isRegularFile(path) && Math.abs(configuredBytes - ringSizeBytes) >= 1 << 20) {
            LOG.warn(
                    "{} is {}, but the block WAL keeps its capacity of {} bytes. To resize it, stop the broker with"
                            + " SIGTERM, check that it logs 'Stopped', and move {} aside",
                    FreshetKeys.WAL_CAPACITY_BYTES,
                    configuredBytes,
                    ringSizeBytes,
                    path);
        }
    }

    /** The device, made if there is none, and as large as configured. */
    private BlockDevice grown() {
        BlockDevice present = device;
        if (present != null
                && (!runsBlock || present.sizeBytes() >= config.wal().blockCapacityBytes())) {
            return present;
        }
        close();
        BlockDevice created = create();
        device = created;
        return created;
    }

    private BlockDevice create() {
        createDirectory(path.toAbsolutePath().getParent());
        return withRetries(() -> devices.open(path, config.wal().blockCapacityBytes()));
    }

    /** Another broker may be about to take it over. */
    private BlockDevice withRetries(Supplier<BlockDevice> opening) {
        boolean isShared = config.walPathOf(config.nodeId()).isPresent();
        if (isShared) {
            SharedVolume.requireSafe(path);
        }
        int tries = isShared ? TAKEN_TRIES : 1;
        for (int i = 1; ; i++) {
            try {
                return opening.get();
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.UNAVAILABLE || i >= tries) {
                    throw e;
                }
                LOG.info("Failed to reopen the block WAL; retrying in 1 second: {}", e.getMessage());
                Waiting.forAMoment(TAKEN_PAUSE, new CompletableFuture<>());
            }
        }
    }

    /** The settings, with the capacities that fit beside what {@link #claim} has found. */
    public WalSettings fitted() {
        return fitted;
    }

    /** The claimed device, which the caller closes from here on; empty if this start needs none. */
    public Optional<BlockDevice> take() {
        Optional<BlockDevice> taken = Optional.ofNullable(device);
        device = null;
        return taken;
    }

    @Override
    public void close() {
        if (early != null) {
            early.close();
        }
        BlockDevice open = device;
        device = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                LOG.warn("Could not close the WAL {}", path, e);
            }
        }
    }

    private static void createDirectory(@Nullable Path directory) {
        try {
            if (directory != null) {
                Files.createDirectories(directory);
            }
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot create the WAL directory " + directory + " (" + e.getMessage()
                            + "); check its permissions or set " + FreshetKeys.WAL_PATH,
                    e);
        }
    }
}
