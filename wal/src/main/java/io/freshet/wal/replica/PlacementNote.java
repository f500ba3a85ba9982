// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalNotes;

/**
 * Keeps the placement of a replicated WAL in the cluster's object store, in the background. It may lag, because the tools cannot read
 * replicas and use it only to recognize the WAL. Used by the lane only.
 */
final class PlacementNote {
    private final ObjectStore main;
    private final WalKey wal;
    private final SerialTasks tasks;
    private WalPlacement recorded;
    private int writtenVersion;
    private boolean isWriting;

    PlacementNote(ObjectStore main, WalKey wal, WalPlacement recorded, SerialTasks tasks) {
        this.main = main;
        this.wal = wal;
        this.recorded = recorded;
        this.tasks = tasks;
    }

    void update(WalPlacement next) {
        recorded = next;
        write();
    }

    /** Call it periodically, because a failed write is not retried otherwise. */
    void write() {
        if (isWriting || writtenVersion == recorded.version()) {
            return;
        }
        isWriting = true;
        WalPlacement written = recorded;
        RetryLoop.start(() -> WalNotes.writePlacement(main, wal.brokerId(), wal.brokerEpoch(), written))
                .whenComplete((done, error) -> tasks.execute(() -> {
                    isWriting = false;
                    if (error == null) {
                        writtenVersion = written.version();
                        write();
                    }
                }));
    }
}
