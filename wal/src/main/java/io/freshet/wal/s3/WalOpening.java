// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.express.StoreClaims;
import io.freshet.wal.slot.FenceWatch;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalNotes;
import io.freshet.wal.slot.WalRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One opening of a lane: seals the WALs of earlier registrations, oldest first, then registers the new one. */
final class WalOpening {
    private static final Logger LOG = LoggerFactory.getLogger(WalOpening.class);
    private static final int TRIES = 10;

    /** As long as a starting broker waits for the cluster's object store. */
    private static final Duration STORE_WAIT = Duration.ofSeconds(90);

    private final S3WalConfig config;
    private final WalStores stores;
    private final Randomness randomness;
    private final WalRegistry registry;
    private final SerialTasks tasks;
    private final Clock clock;
    private final LaneRetries retries;
    private final S3WalRecovery recovery;

    WalOpening(
            S3WalConfig config,
            WalStores stores,
            WalRegistry registry,
            SlotFormat format,
            SerialTasks tasks,
            S3WalServices services) {
        this.config = config;
        this.stores = stores;
        this.randomness = services.randomness();
        this.registry = registry;
        this.tasks = tasks;
        this.clock = services.clock();
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
        this.recovery = new S3WalRecovery(
                config.brokerId(), config.flight().readAheadSlots(), stores, registry, format, tasks, services);
    }

    /**
     * @param proof a time at which the new WAL cannot have been fenced, because the quorum did not know of it. It is taken before the
     *     quorum is asked, because the process may be suspended after the response
     */
    record Opened(WalPlacement placement, FenceWatch.Proof proof, boolean isRegistered) {}

    /** For a WAL in the cluster's object store that {@link LateOpening} registers. */
    CompletableFuture<Opened> runUnregistered(Consumer<String> onWait) {
        return sealEarlier(onWait).thenApply(done -> new Opened(WalPlacement.MAIN, FenceWatch.Proof.now(clock), false));
    }

    private CompletableFuture<Void> sealEarlier(Consumer<String> onWait) {
        return CompletableFuture.supplyAsync(() -> registry.wals(config.brokerId()), tasks)
                .thenCompose(wals -> sealAll(wals, onWait));
    }

    CompletableFuture<Opened> run(List<String> uris, Consumer<String> onWait) {
        return sealEarlier(onWait).thenComposeAsync(done -> claim(uris), tasks).thenCompose(placement -> {
            Opened opened = new Opened(placement, FenceWatch.Proof.now(clock), true);
            return register(placement).thenApply(done -> opened);
        });
    }

    private CompletableFuture<WalPlacement> claim(List<String> uris) {
        return uris.isEmpty() && WalEpochs.isExpress(config.brokerEpoch())
                ? stores.replicated().place(config.brokerId(), retries)
                : awaitStore(() -> new StoreClaims(stores, uris, retries, randomness).run());
    }

    private <T> CompletableFuture<T> awaitStore(Supplier<CompletableFuture<T>> step) {
        long startNanos = clock.nanoTime();
        return RetryLoop.run(step, tasks::execute, (error, failures, retry) -> {
            if (!LaneRetries.isTransient(error.kind()) || clock.nanoTime() - startNanos > STORE_WAIT.toNanos()) {
                throw error;
            }
            LOG.warn("Cannot open the WAL yet; will retry: {}", error.getMessage());
            retries.later(failures, retry);
        });
    }

    private CompletableFuture<Void> register(WalPlacement placement) {
        int brokerId = config.brokerId();
        long walEpoch = config.brokerEpoch();
        if (placement.isMain()) {
            return retries.repeat(TRIES, () -> registry.open(brokerId, walEpoch));
        }
        CompletableFuture<Void> placed = retries.repeat(TRIES, () -> registry.place(brokerId, walEpoch, placement));
        if (placement.isReplicated()) {
            return placed; // its note is written in the background
        }
        return placed.thenCompose(done -> awaitStore(() ->
                retries.repeat(TRIES, () -> WalNotes.writePlacement(stores.main(), brokerId, walEpoch, placement))));
    }

    private long registration() {
        return WalEpochs.registration(config.brokerEpoch());
    }

    private CompletableFuture<Void> sealAll(List<WalState> wals, Consumer<String> onWait) {
        wals.forEach(this::checkIsOlder);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (WalState wal : wals) {
            if (wal.registration() < registration()) {
                done = done.thenCompose(former -> seal(wal, onWait));
            }
        }
        return done;
    }

    /** Waits for unavailable, throttling or rejecting stores indefinitely, because a restart would only begin the same work again. */
    private CompletableFuture<Void> seal(WalState wal, Consumer<String> onWait) {
        return RetryLoop.run(() -> recovery.seal(wal), tasks::execute, (error, failures, retry) -> {
            if (!LaneRetries.isTransient(error.kind()) && error.kind() != ErrorKind.DENIED) {
                throw error;
            }
            LOG.warn(
                    "Failed to seal {}; the broker's start waits, will retry: {}",
                    WalKey.nameOf(wal),
                    error.getMessage());
            onWait.accept(String.valueOf(error.getMessage()));
            retries.later(failures, retry);
        });
    }

    private void checkIsOlder(WalState wal) {
        if (wal.registration() > registration()) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Broker " + config.brokerId() + " epoch " + registration() + " cannot open its WAL: epoch "
                            + wal.registration() + " already has one; the broker must re-register");
        }
        if (wal.brokerEpoch() == config.brokerEpoch()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Broker " + config.brokerId() + " epoch " + registration()
                            + " has already opened its " + (wal.isExpress() ? "express" : "S3")
                            + " WAL, and slots are never overwritten; the broker must re-register");
        }
    }
}
