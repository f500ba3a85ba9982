// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.FenceSearch;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.QuorumSlots.MainUse;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.SlotProtocol;
import io.freshet.wal.slot.SlotStore;
import io.freshet.wal.slot.StoreWatch;
import io.freshet.wal.slot.WalKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The replicated WAL: the disks of three nodes, of which any two acknowledge a slot. {@link ThirdCopy} decides which of them receive it,
 * {@link ReplicaWatch} changes them, and {@link DirectEnd} takes the WAL over. See wal/design/replicated-wal.md.
 *
 * @param main the cluster's object store
 */
public record ReplicatedProtocol(Replicas replicas, ObjectStore main, RestoreGrace grace) implements SlotProtocol {
    /** Bounds the records that the loss of two disks can take with it. */
    public static final long UPLOAD_AGE_MS = 10_000;

    /** A group of slots takes at least one block on a disk. */
    private static final UploadLimits LIMITS = new UploadLimits(4096, UPLOAD_AGE_MS, 4096);

    /** The placement of a new WAL. Replicas that do not respond have no mark. */
    public CompletableFuture<WalPlacement> place(int brokerId, LaneRetries retries) {
        return new ReplicaChoice(brokerId, replicas, retries).placement();
    }

    @Override
    public List<SlotStore> stores(WalKey wal, WalPlacement placement, SerialTasks tasks, LaneRetries retries) {
        return placement.stores().stream()
                .<SlotStore>map(store -> replicas.slots(wal.brokerId(), wal.brokerEpoch(), store))
                .toList();
    }

    @Override
    public Optional<StoreWatch> watch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane) {
        return Optional.of(new ReplicaWatch(parts, replicas, main, placement, lane));
    }

    @Override
    public Optional<FenceSearch> fenceSearch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane) {
        return Optional.of(new ReplicaFenceSearch(parts, lane));
    }

    @Override
    public UploadLimits uploadLimits() {
        return LIMITS;
    }

    @Override
    public QuorumSlots<ReplicaPlace> slots(WalState wal, SlotFormat format, LaneRetries retries) {
        return slots(wal, MainUse.LAST_RESORT, format, retries);
    }

    QuorumSlots<ReplicaPlace> slots(WalState wal, MainUse mainUse, SlotFormat format, LaneRetries retries) {
        AtomicInteger responses = new AtomicInteger();
        return new QuorumSlots<>(
                wal,
                store -> new ReplicaPlace(wal, replicas, store, responses, format, retries),
                main,
                mainUse,
                format,
                retries);
    }

    @Override
    public EndRule endRule(EndRule.Parts parts, WalState wal) {
        return replicas.endsInQuorum(wal.brokerEpoch())
                ? new DirectEnd(this, parts, wal)
                : new ReplicatedEnd(this, parts, wal, MainUse.LISTED);
    }
}
