// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stock of reserved object ids, the nonces of slots. Asks for more when it runs low, so that no slot waits for the quorum in
 * the usual case. Used by the lane only.
 */
final class SlotIds {
    private static final Logger LOG = LoggerFactory.getLogger(SlotIds.class);
    private static final int MIN_STOCK = 1 << 16;

    /** The quorum reserves no more at once. */
    private static final int MAX_RANGE = 1_000_000;

    /** The WAL can write this many slots while the quorum is unavailable. */
    private final int stock;

    private final WalRegistry registry;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private final Consumer<FreshetException> onFenced;
    private long next;
    private long end;
    private long reserveFirst;
    private long reserveEnd;
    private boolean isRequestInFlight;
    private int failures;

    /**
     * @param wantedStock the number of slots that should not need the quorum
     * @param onFenced called when the quorum rejects this registration
     */
    SlotIds(
            WalRegistry registry,
            long wantedStock,
            SerialTasks tasks,
            LaneRetries retries,
            Consumer<FreshetException> onFenced) {
        this.stock = (int) Math.min(MAX_RANGE, Math.max(MIN_STOCK, wantedStock));
        this.registry = registry;
        this.tasks = tasks;
        this.retries = retries;
        this.onFenced = onFenced;
    }

    /** Whether {@link #next} may be called; if not, the lane runs a round when it may. */
    boolean hasNext() {
        if (next == end) {
            next = reserveFirst;
            end = reserveEnd;
            reserveFirst = reserveEnd;
        }
        if (end - next + (reserveEnd - reserveFirst) < stock) {
            request();
        }
        return next < end;
    }

    /** Asks for the first ids, so that the first slot finds them. */
    void prepare() {
        request();
    }

    long next() {
        return next++;
    }

    private void request() {
        if (isRequestInFlight) {
            return;
        }
        isRequestInFlight = true;
        RetryLoop.start(() -> registry.reserveObjectIds(Math.min(MAX_RANGE, 2 * stock)))
                .whenComplete((range, error) -> tasks.execute(() -> {
                    if (error == null) {
                        isRequestInFlight = false;
                        failures = 0;
                        reserveFirst = range.first();
                        reserveEnd = range.end();
                    } else {
                        failed(FreshetException.of(error));
                    }
                }));
    }

    private void failed(FreshetException failure) {
        if (failure.kind() == ErrorKind.FENCED) {
            onFenced.accept(failure);
            return;
        }
        failures++;
        if (failures == 1 || failures % 60 == 0) {
            LOG.warn("The S3 WAL failed to reserve IDs for slots ({}); will retry", failure.getMessage());
        }
        retries.later(failures, () -> isRequestInFlight = false);
    }
}
