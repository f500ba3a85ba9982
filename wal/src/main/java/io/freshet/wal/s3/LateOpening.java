// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotLane;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Registers an S3 WAL when it is first needed, and holds its lane until then. Sealing an S3 WAL needs the object store, so one that is
 * registered in vain would delay the failover of the broker's other partitions during an outage. Thread-safe.
 */
final class LateOpening {
    private final SlotLane.Parts parts;
    private final SlotLane lane;
    private final AtomicBoolean isRequested = new AtomicBoolean();
    private volatile boolean isOpen;

    /** Within a task. */
    LateOpening(SlotLane.Parts parts, SlotLane lane) {
        this.parts = parts;
        this.lane = lane;
        lane.hold(true);
    }

    boolean isOpen() {
        return isOpen;
    }

    void request() {
        if (!isRequested.get() && isRequested.compareAndSet(false, true)) {
            parts.slots().tasks().execute(this::open);
        }
    }

    private void open() {
        RetryLoop.run(this::register, parts.slots().tasks()::execute, (error, failures, retry) -> {
                    if (!LaneRetries.isTransient(error.kind()) || !lane.isRunning()) {
                        throw error;
                    }
                    parts.slots().retries().later(failures, retry);
                })
                .whenComplete((done, error) -> {
                    if (error == null) {
                        isOpen = true;
                        lane.hold(false);
                    } else {
                        lane.fail(FreshetException.of(error));
                    }
                });
    }

    /**
     * The quorum also registers the WAL of a broker whose partitions it has moved. But it accepts a trim only from an unfenced broker,
     * so every failover must then seal this WAL first. The trim also waits for the metadata mirror.
     */
    private CompletableFuture<Void> register() {
        int brokerId = parts.config().brokerId();
        long epoch = parts.config().brokerEpoch();
        return parts.registry()
                .open(brokerId, epoch)
                .thenCompose(opened -> parts.registry().trim(brokerId, epoch, 0));
    }
}
