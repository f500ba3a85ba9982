// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.BlockWalMark;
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
 * Tells the quorum how far the block WAL has come, so that a copy made while it was written is known for one, and when it holds nothing
 * any more, so that it may be lost. Nothing waits for these notes: one that is missing makes the next start more careful, or its
 * check a little weaker. Notes are sent from the scheduler's thread, the last one from the one that stops the server.
 */
public final class BlockWalNotes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockWalNotes.class);

    /** Each note is a record of the metadata log, and with a mirror a request to the store. */
    private static final long PERIOD_MS = 30_000;

    private static final Duration LAST_NOTE_TIMEOUT = Duration.ofSeconds(2);

    private final MetadataNode metadata;
    private final Registration registration;
    private final WalSettings settings;
    private final Supplier<@Nullable BlockWal> wal;
    private final Scheduler.Cancellable timer;
    private WalLanes told;
    private long settledOffset = WalLanes.NOT_SETTLED;
    private volatile boolean hasFailed;

    /** @param told what the registration said of the lanes */
    public record Registration(int brokerId, long brokerEpoch, WalLanes told) {}

    /**
     * To be closed after the WAL.
     *
     * @param wal the lane as it is now; null before it is opened, and if there is none
     */
    public BlockWalNotes(
            MetadataNode metadata,
            Registration registration,
            WalSettings settings,
            Supplier<@Nullable BlockWal> wal,
            Scheduler scheduler) {
        this.metadata = metadata;
        this.registration = registration;
        this.settings = settings;
        this.wal = wal;
        this.told = registration.told;
        this.timer = scheduler.scheduleRepeatedly(PERIOD_MS, () -> note(false));
    }

    /** Reports {@link WalLanes#settledOffset}. */
    public synchronized void settled(long offset) {
        settledOffset = offset;
        note(false);
    }

    private synchronized CompletableFuture<Void> note(boolean isClosed) {
        BlockWal present = wal.get();
        if (present == null || present.failure().isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        WalLanes lanes = lanes(present, isClosed);
        if (lanes.equals(told) && !hasFailed) {
            return CompletableFuture.completedFuture(null);
        }
        told = lanes;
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
        return told.named(matchesSettings ? LaneNames.of(settings) : told.names())
                .settledAt(settledOffset)
                .with(isEmpty && isOver ? mark.emptied() : mark);
    }

    /** The WAL is closed: if it is empty, nothing is missed should it be lost before the next start. */
    @Override
    public void close() {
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
