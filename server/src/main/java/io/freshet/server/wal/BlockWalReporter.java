// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.WalLanes;
import io.freshet.wal.block.BlockWal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the block WAL's progress to the quorum, so that a copy taken during writing can be detected. It also reports when the WAL is
 * empty and can safely be lost. Nothing waits for these reports; a missing one makes the next startup more cautious or its check slightly
 * weaker. Reports are sent from the scheduler's thread, and the last one from the thread that stops the server.
 */
public final class BlockWalReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockWalReporter.class);

    /** Each note is a record of the metadata log, and with a mirror a request to the store. */
    private static final long PERIOD_MS = 30_000;

    private static final Duration LAST_NOTE_TIMEOUT = Duration.ofSeconds(2);

    private final MetadataNode metadata;
    private final Registration registration;
    private final WalSettings settings;
    private final Supplier<@Nullable BlockWal> wal;
    private final Scheduler.Cancellable timer;
    private WalLanes reported;
    private long settledOffset = WalLanes.NOT_SETTLED;
    private long lateSinceMs = WalLanes.NOT_LATE;
    private volatile boolean hasFailed;
    private volatile boolean isStopped;

    /** @param reported the lanes reported in the registration */
    public record Registration(int brokerId, long brokerEpoch, WalLanes reported) {}

    /**
     * To be closed after the WAL.
     *
     * @param wal the lane as it is now; null before it is opened, and if there is none
     */
    public BlockWalReporter(
            MetadataNode metadata,
            Registration registration,
            WalSettings settings,
            Supplier<@Nullable BlockWal> wal,
            Scheduler scheduler) {
        this.metadata = metadata;
        this.registration = registration;
        this.settings = settings;
        this.wal = wal;
        this.reported = registration.reported;
        this.timer = scheduler.scheduleRepeatedly(PERIOD_MS, () -> note(false));
        metadata.addListener((delta, image) -> {
            if (delta.featuresDelta() != null && !isStopped) {
                scheduler.schedule(0, this::levelChanged);
            }
        });
    }

    private synchronized void levelChanged() {
        if (!isStopped && isOfferMissing()) {
            note(false);
        }
    }

    /** The quorum discards {@link WalLanes#hasReplica} until the feature level allows it. */
    private boolean isOfferMissing() {
        return reported.recordedAt(FreshetVersion.of(metadata.image())).hasReplica()
                && metadata.manifests()
                        .member(registration.brokerId)
                        .filter(member -> !member.hasEnded() && !member.lanes().hasReplica())
                        .isPresent();
    }

    /** Reports {@link WalLanes#settledOffset}. */
    public synchronized void settled(long offset) {
        settledOffset = offset;
        note(false);
    }

    /** Reports {@link WalLanes#lateSinceMs} when uploads become overdue or catch up, also without a block WAL. */
    public synchronized void late(long sinceMs) {
        boolean isLate = sinceMs != WalLanes.NOT_LATE;
        if (isLate != reported.isLate() && FreshetVersion.of(metadata.image()) >= FreshetVersion.LATE_UPLOADS) {
            lateSinceMs = sinceMs;
            note(false);
        }
    }

    private synchronized CompletableFuture<Void> note(boolean isClosed) {
        BlockWal present = wal.get();
        WalLanes lanes = (present == null || present.failure().isPresent() ? reported : lanes(present, isClosed))
                .lateSince(lateSinceMs);
        if (lanes.equals(reported) && !hasFailed && !isOfferMissing()) {
            return CompletableFuture.completedFuture(null);
        }
        reported = lanes;
        return metadata.controller()
                .noteLanes(registration.brokerId, registration.brokerEpoch, lanes)
                .whenComplete((done, error) -> {
                    hasFailed = error != null;
                    if (error != null) {
                        LOG.info(
                                "Failed to report the block WAL position to the metadata quorum: {}",
                                error.getMessage());
                    }
                });
    }

    private WalLanes lanes(BlockWal present, boolean isClosed) {
        BlockWalMark mark = present.mark();
        boolean isEmpty = present.usedBytes() == 0;
        boolean isOver = isClosed || !settings.runs(WalKeys.BLOCK);
        boolean matchesSettings = isEmpty || settledOffset != WalLanes.NOT_SETTLED;
        return reported.named(matchesSettings ? LaneNames.of(settings) : reported.names())
                .settledAt(settledOffset)
                .with(isEmpty && isOver ? mark.emptied() : mark);
    }

    /** The WAL is closed: if it is empty, nothing is missed should it be lost before the next start. */
    @Override
    public void close() {
        isStopped = true;
        timer.cancel();
        try {
            Waiting.on("the final report of the block WAL position", LAST_NOTE_TIMEOUT, note(true));
        } catch (FreshetException e) {
            LOG.debug(
                    "Failed to report the final block WAL position; the next startup will require " + "the block WAL",
                    e);
        }
    }
}
