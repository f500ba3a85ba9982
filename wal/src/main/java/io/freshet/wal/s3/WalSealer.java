// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalState;
import io.freshet.wal.s3.WalOwners.Status;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Seals the S3 WALs of brokers that the quorum has fenced, so that other brokers can serve their records. Runs on every broker: one live
 * broker, chosen by the WAL's name, acts immediately, and each of the others after a delay in case it cannot. WALs are processed
 * concurrently, and failures are retried. A broker never seals the WAL that it is writing.
 *
 * <p>A registration is initially fenced. It is skipped while its session is active, however long startup takes. If the quorum does not
 * report the session state, such a broker gets a grace period, unless this process has seen it unfenced before. So does a restarted broker,
 * which seals its own earlier WALs.
 *
 * <p>Single writer: everything runs as a task on the executor of the services.
 */
public final class WalSealer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WalSealer.class);
    private static final int READ_AHEAD_SLOTS = 32;
    /** A lost or damaged slot waits for a person: looking again more often brings nothing but log lines. */
    private static final long DAMAGED_PAUSE_MS = 30_000;

    private final Config config;
    private final WalCatalog catalog;
    private final WalOwners owners;
    private final WalStores stores;
    private final WalRegistry registry;
    private final SlotFormat format;
    private final S3WalServices services;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private final Scheduler.Cancellable timer;
    private final Timer sealTime;
    private final Counter failedTries;
    private final Set<WalKey> seenAlive = new HashSet<>();
    private final Map<WalKey, Dead> dead = new HashMap<>();
    private volatile int unsealed;
    private volatile List<WalState> blocked = List.of();
    private volatile boolean isClosed;

    /**
     * When it acts.
     *
     * @param brokerId this broker
     * @param periodMs pause between two looks at the metadata; {@link #check()} makes one at once
     * @param turnMs delay of each further broker in the row
     * @param startGraceMs time that a broker gets to begin, or one that came back to end its earlier WALs
     */
    public record Config(int brokerId, long periodMs, long turnMs, long startGraceMs) {
        public static Config of(int brokerId) {
            return new Config(brokerId, 250, 1_000, 30_000);
        }
    }

    /** A WAL that has to be ended. */
    private static final class Dead {
        private final long sinceNs;
        private boolean isBusy;
        private int failures;
        private long notBeforeNs;

        Dead(long sinceNs) {
            this.sinceNs = sinceNs;
            this.notBeforeNs = sinceNs;
        }
    }

    public WalSealer(
            Config config,
            WalCatalog catalog,
            WalOwners owners,
            WalStores stores,
            WalRegistry registry,
            SlotFormat format,
            S3WalServices services) {
        this.config = config;
        this.catalog = catalog;
        this.owners = owners;
        this.stores = stores;
        this.registry = registry;
        this.format = format;
        this.services = services;
        this.tasks = new SerialTasks(services.executor());
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
        this.sealTime = Timer.builder("freshet.wal.s3.takeover.seal")
                .description("Time from detecting a fenced broker's open WAL until this process seals it")
                .register(services.meters());
        this.failedTries = services.meters().counter("freshet.wal.s3.takeover.failures");
        Gauge.builder("freshet.wal.s3.takeover.unsealed", this, sealer -> sealer.unsealed)
                .description("Open WALs of fenced or unregistered brokers")
                .register(services.meters());
        this.timer = services.scheduler().scheduleRepeatedly(config.periodMs(), this::check);
    }

    /** Looks at the metadata now: call it when a broker was fenced. Any thread; does not block. */
    public void check() {
        if (!isClosed) {
            tasks.execute(this::checkNow);
        }
    }

    private void checkNow() {
        if (isClosed) {
            return;
        }
        long nowNs = services.clock().nanoTime();
        List<Integer> alive = owners.alive();
        Set<WalKey> open = new HashSet<>();
        List<WalState> failing = new ArrayList<>();
        for (WalState wal : catalog.wals()) {
            if (wal.isSealed()) {
                continue;
            }
            WalKey key = WalKey.of(wal);
            Status status = owners.status(wal.brokerId(), wal.registration());
            if (status == Status.ALIVE) {
                seenAlive.add(key);
            } else if (status != Status.STARTING) {
                open.add(key);
                Dead known = dead.computeIfAbsent(key, unseen -> new Dead(nowNs));
                consider(wal, known, status, alive, nowNs);
                if (known.failures > 0) {
                    failing.add(wal);
                }
            }
        }
        dead.entrySet().removeIf(entry -> !open.contains(entry.getKey()) && !entry.getValue().isBusy);
        seenAlive.removeIf(
                key -> !open.contains(key) && owners.status(key.brokerId(), key.registration()) != Status.ALIVE);
        unsealed = open.size();
        blocked = failing;
    }

    /** The WALs that this broker has failed to seal so far. Any thread. */
    public List<WalState> blocked() {
        return blocked;
    }

    private void consider(WalState wal, Dead known, Status status, List<Integer> alive, long nowNs) {
        WalKey key = WalKey.of(wal);
        int turn = turn(key, alive);
        if (known.isBusy || turn < 0 || nowNs - known.notBeforeNs < 0) {
            return;
        }
        long delayMs = turn * config.turnMs() + graceMs(key, status);
        if (nowNs - known.sinceNs >= TimeUnit.MILLISECONDS.toNanos(delayMs)) {
            seal(wal, known);
        }
    }

    /** This broker's place in the row of those that end the WAL; −1 if it is none of them. */
    private int turn(WalKey key, List<Integer> alive) {
        int place = alive.indexOf(config.brokerId());
        if (place < 0 || key.brokerId() == config.brokerId()) {
            return -1;
        }
        long first = Math.floorMod(31L * key.brokerId() + key.registration(), (long) alive.size());
        return (int) Math.floorMod(place - first, (long) alive.size());
    }

    private long graceMs(WalKey key, Status status) {
        boolean isLapsed = switch (status) {
            case GONE, LAPSED -> true;
            case FENCED -> seenAlive.contains(key);
            case REPLACED_FENCED ->
                seenAlive.stream()
                        .anyMatch(
                                seen -> seen.brokerId() == key.brokerId() && seen.registration() > key.registration());
            case ALIVE, STARTING, REPLACED_ALIVE -> false;
        };
        return isLapsed ? 0 : config.startGraceMs();
    }

    private void seal(WalState wal, Dead known) {
        known.isBusy = true;
        LOG.info("Sealing {} because its owner is fenced or no longer registered", WalKey.nameOf(wal));
        S3WalRecovery recovery =
                new S3WalRecovery(config.brokerId(), READ_AHEAD_SLOTS, stores, registry, format, services);
        RetryLoop.start(() -> recovery.seal(wal))
                .whenComplete((done, error) -> tasks.execute(() -> ended(wal, known, error)));
    }

    private void ended(WalState wal, Dead known, @Nullable Throwable error) {
        known.isBusy = false;
        long nowNs = services.clock().nanoTime();
        if (error == null) {
            sealTime.record(nowNs - known.sinceNs, TimeUnit.NANOSECONDS);
            dead.remove(WalKey.of(wal));
            return;
        }
        known.failures++;
        failedTries.increment();
        FreshetException failure = FreshetException.of(error);
        long pauseMs = failure.kind() == ErrorKind.CORRUPT ? DAMAGED_PAUSE_MS : retries.delayMs(known.failures);
        known.notBeforeNs = nowNs + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        LOG.error(
                "Failed to seal {}, {} ms after the failure of its owner was detected; its partitions"
                        + " remain unavailable, will retry: {}",
                WalKey.nameOf(wal),
                TimeUnit.NANOSECONDS.toMillis(nowNs - known.sinceNs),
                failure.getMessage());
    }

    @Override
    public void close() {
        isClosed = true;
        timer.cancel();
    }
}
