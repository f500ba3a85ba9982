// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StreamState;
import io.freshet.common.stream.WalSeal;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.quorum.QuorumWals;
import io.freshet.wal.WriteAheadLog.RecoveryVisitor;
import io.freshet.wal.block.BlockDevice;
import io.freshet.wal.block.BlockWal;
import io.freshet.wal.block.BlockWalCheck;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Owner;
import io.freshet.wal.block.BlockWalConfig;
import io.freshet.wal.block.BlockWalDevice;
import io.freshet.wal.block.BlockWalVerdict;
import io.freshet.wal.s3.WalImport;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings what the block WALs of dead brokers hold into the store, where this process can open their files: on NFS, or on a volume
 * that was attached to this machine instead. Only when the quorum has ended the owner's session, whose lease was over before, and only
 * under the WAL's exclusive lock, which the owner's process holds as long as it lives. What was brought in is a sealed S3 WAL to everyone
 * else; the block WAL is empty then. A failure leaves the block WAL as it is, and is tried again.
 *
 * <p>One thread, {@code freshet-wal-bring-in}; {@link #check} may be called by any.
 */
public final class BlockTakeover implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockTakeover.class);
    private static final long PERIOD_MS = 1_000;
    private static final long TURN_MS = 2_000;
    private static final long RETRY_MS = 5_000;
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final int COMMAND_TRIES = 10;

    private final Parts parts;
    private final IntFunction<Path> paths;
    private final ExecutorService executor = Threads.pool("freshet-wal-bring-in", 1, 2);
    private final Scheduler.Cancellable timer;
    private final Map<Integer, Attempt> attempts = new HashMap<>();
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile boolean isClosed;

    /**
     * The dependencies of a takeover.
     *
     * @param nodeId this broker
     * @param timeoutMs the timeout for importing one WAL; much shorter than the retention of unreferenced slots
     */
    public record Parts(
            int nodeId,
            long timeoutMs,
            MetadataNode metadata,
            WalDevices devices,
            ObjectStore store,
            WalRegistry registry,
            SlotFormat format,
            S3WalServices services) {}

    /** Waits until a moment for all that is asked of it. */
    private record Deadline(Clock clock, long deadlineNs) {
        <T> T on(CompletableFuture<T> response) {
            return Waiting.on(
                    "the upload of a block WAL to the object store, which may take an eighth of "
                            + FreshetKeys.STORAGE_ORPHAN_GRACE_MS + " in total,",
                    Duration.ofNanos(Math.max(0, deadlineNs - clock.nanoTime())),
                    response);
        }
    }

    private static final class Attempt {
        private final long brokerEpoch;
        private long notBeforeNs;
        private boolean isReportedMissing;

        private Attempt(long brokerEpoch, long notBeforeNs) {
            this.brokerEpoch = brokerEpoch;
            this.notBeforeNs = notBeforeNs;
        }
    }

    /** @param paths the path of each broker's block WAL */
    public BlockTakeover(Parts parts, IntFunction<Path> paths) {
        this.parts = parts;
        this.paths = paths;
        this.timer = parts.services.scheduler().scheduleRepeatedly(PERIOD_MS, this::check);
    }

    /** Looks for brokers whose session is over; does not block. */
    void check() {
        if (!isClosed && anyDead() && isBusy.compareAndSet(false, true)) {
            executor.execute(this::checkNow);
        }
    }

    private boolean anyDead() {
        return parts.metadata.manifests().members().stream().anyMatch(this::isDead);
    }

    /** Whether others wait for what only this member could read so far. */
    private boolean isDead(MemberState member) {
        return member.isLapsed()
                && member.brokerId() != parts.nodeId
                && member.lanes().mayHoldBlock();
    }

    private void checkNow() {
        try {
            takeOverDue();
        } finally {
            isBusy.set(false);
        }
    }

    private void takeOverDue() {
        List<MemberState> dead = parts.metadata.manifests().members().stream()
                .filter(this::isDead)
                .toList();
        attempts.keySet().retainAll(dead.stream().map(MemberState::brokerId).toList());
        for (MemberState member : dead) {
            if (!isClosed && isDue(member)) {
                tryToTakeOver(member);
            }
        }
    }

    private boolean isDue(MemberState member) {
        long nowNs = parts.services.clock().nanoTime();
        Attempt known = attempts.get(member.brokerId());
        if (known == null || known.brokerEpoch != member.brokerEpoch()) {
            known = new Attempt(member.brokerEpoch(), nowNs + TimeUnit.MILLISECONDS.toNanos(turnOf(member) * TURN_MS));
            attempts.put(member.brokerId(), known);
        }
        return nowNs - known.notBeforeNs >= 0 && isAttached(member.brokerId(), known);
    }

    /** Warns only once, because a volume is attached to just one of the machines. */
    private boolean isAttached(int brokerId, Attempt attempt) {
        Path path = paths.apply(brokerId);
        boolean exists = Files.exists(path);
        if (!exists && !attempt.isReportedMissing) {
            attempt.isReportedMissing = true;
            LOG.warn(
                    "Block WAL {} of broker {} is missing or inaccessible on this machine. Its partitions stay offline"
                            + " until a broker can open that file: restart broker {}, or stop its machine and attach its volume to another broker",
                    path,
                    brokerId,
                    brokerId);
        }
        return exists;
    }

    /** This broker's place in the row of the live ones. */
    private long turnOf(MemberState member) {
        List<Integer> alive = new QuorumWals(parts.metadata).alive();
        int place = Math.max(0, alive.indexOf(parts.nodeId));
        return alive.isEmpty() ? 0 : Math.floorMod(place - member.brokerId(), alive.size());
    }

    private void tryToTakeOver(MemberState member) {
        Path path = paths.apply(member.brokerId());
        try {
            long records = takeOver(member, path);
            LOG.info(
                    "Uploaded {} records from block WAL {} of broker {} (epoch {}) to the object "
                            + "store; its partitions fail over to other brokers",
                    records,
                    path,
                    member.brokerId(),
                    member.brokerEpoch());
        } catch (FreshetException e) {
            Attempt attempt = attempts.get(member.brokerId());
            if (attempt != null) {
                attempt.notBeforeNs = parts.services.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
            }
            if (!isClosed) {
                LOG.warn(
                        "Failed to take over block WAL {} of broker {} (epoch {}); its partitions stay "
                                + "offline until a retry succeeds: {}",
                        path,
                        member.brokerId(),
                        member.brokerEpoch(),
                        e.getMessage());
            }
        }
    }

    /** Returns how many records were brought in. */
    private long takeOver(MemberState member, Path path) {
        // What it skips because objects hold it, or because its stream is gone, is judged by a copy that is new enough.
        Waiting.onTries("a metadata read", COMMAND_TRIES, COMMAND_TIMEOUT, parts.metadata.controller()::barrier);
        WalImport brought = new WalImport(
                new WalImport.Target(member.brokerId(), member.brokerEpoch()),
                parts.store,
                parts.registry,
                parts.format,
                parts.services,
                new Deadline(
                        parts.services.clock(),
                        parts.services.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(parts.timeoutMs))::on);
        BlockDevice device = ownDevice(member, path);
        BlockWalConfig config = new BlockWalConfig(
                member.brokerId(),
                member.brokerEpoch(),
                BlockWalConfig.DEFAULT_MAX_WRITE_BYTES,
                BlockWalConfig.DEFAULT_MAX_RECORD_BYTES);
        BlockWal.Services services =
                new BlockWal.Services(parts.services.clock(), parts.services.randomness(), new SimpleMeterRegistry());
        try (BlockWal wal = BlockWal.open(config, device, uncommitted(brought), services)) {
            WalSeal seal = brought.finish();
            Waiting.onTries(
                    "the commit of the WAL records of broker " + member.brokerId(),
                    COMMAND_TRIES,
                    COMMAND_TIMEOUT,
                    () -> parts.metadata.controller().importWal(member.brokerId(), member.brokerEpoch(), seal));
            Waiting.on("the trim of WAL " + path, COMMAND_TIMEOUT, wal.trim(wal.endLsn()));
            return brought.records();
        }
    }

    /** The WAL that the dead broker used last; a copy from before lacks records, and would be taken for all there is. */
    private BlockDevice ownDevice(MemberState member, Path path) {
        SharedVolume.requireSafe(path);
        BlockDevice device = parts.devices.reopen(path);
        LastStart last = new LastStart(parts.metadata, member.brokerId());
        Known known = last.blockWal();
        BlockWalVerdict verdict;
        try {
            verdict = BlockWalCheck.evaluate(
                    new Owner(member.brokerId(), parts.metadata.clusterId()),
                    known,
                    BlockWalDevice.inspect(device, known.mark()),
                    Set.of());
            if (verdict == BlockWalVerdict.CONTINUE) {
                return device;
            }
        } catch (RuntimeException e) {
            close(device);
            throw e;
        }
        close(device);
        throw new FreshetException(
                ErrorKind.INVALID,
                "This is not the WAL that broker " + member.brokerId() + " last used, " + known.word() + " (" + verdict
                        + "); put that WAL at this path");
    }

    private static void close(BlockDevice device) {
        try {
            device.close();
        } catch (IOException e) {
            LOG.warn("Could not close the WAL {}", device.description(), e);
        }
    }

    private RecoveryVisitor uncommitted(RecoveryVisitor visitor) {
        return (lsn, streamId, leaderEpoch, baseOffset, endOffset, payload) -> {
            if (isClosed) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "The broker is shutting down");
            }
            Optional<StreamState> stream = parts.metadata.manifests().stream(streamId);
            if (stream.isPresent()
                    && stream.get().endOffset() < endOffset
                    && leaderEpoch >= LeaderEras.firstValid(stream.get().leaderEpoch())) {
                visitor.record(lsn, streamId, leaderEpoch, baseOffset, endOffset, payload);
            }
        };
    }

    @Override
    public void close() {
        isClosed = true;
        timer.cancel();
        Threads.stop(executor, Duration.ofSeconds(30));
    }
}
