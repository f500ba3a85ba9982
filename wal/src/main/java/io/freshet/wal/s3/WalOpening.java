// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One opening of a lane: seals the WALs of earlier registrations, oldest first, then registers the new one. */
final class WalOpening {
    private static final int TRIES = 10;

    private final S3WalConfig config;
    private final WalRegistry registry;
    private final SerialTasks tasks;
    private final Clock clock;
    private final LaneRetries retries;
    private final S3WalRecovery recovery;

    WalOpening(
            S3WalConfig config,
            ObjectStore store,
            WalRegistry registry,
            SlotFormat format,
            SerialTasks tasks,
            S3WalServices services) {
        this.config = config;
        this.registry = registry;
        this.tasks = tasks;
        this.clock = services.clock();
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
        this.recovery = new S3WalRecovery(
                config.brokerId(), config.flight().readAheadSlots(), store, registry, format, tasks, services);
    }

    /**
     * Completes with a time at which nobody can have fenced the new WAL, as the quorum did not know of it. It is taken before the
     * quorum is asked: a process may sleep between its answer and whatever comes next.
     */
    CompletableFuture<FenceWatch.Proof> run() {
        return CompletableFuture.supplyAsync(() -> registry.wals(config.brokerId()), tasks)
                .thenCompose(this::sealAll)
                .thenCompose(done -> {
                    FenceWatch.Proof proof = FenceWatch.Proof.now(clock);
                    return retries.repeat(TRIES, () -> registry.open(config.brokerId(), config.brokerEpoch()))
                            .thenApply(opened -> proof);
                });
    }

    private CompletableFuture<Void> sealAll(List<WalState> wals) {
        wals.forEach(this::checkIsOlder);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (WalState wal : wals) {
            done = done.thenCompose(former -> recovery.seal(wal));
        }
        return done;
    }

    private void checkIsOlder(WalState wal) {
        if (wal.brokerEpoch() > config.brokerEpoch()) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Broker " + config.brokerId() + " epoch " + config.brokerEpoch() + " cannot open its S3 WAL: epoch "
                            + wal.brokerEpoch() + " already has one; the broker must re-register");
        }
        if (wal.brokerEpoch() == config.brokerEpoch()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Broker " + config.brokerId() + " epoch " + config.brokerEpoch()
                            + " has already opened its S3 WAL, and slots are never overwritten; the broker must re-register");
        }
    }
}
