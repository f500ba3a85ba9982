// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.server.inspect.StorageResponses.StoreCopies;
import io.freshet.wal.replica.EndProof;
import io.freshet.wal.slot.WalExtent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The valid copies of a replicated WAL's slots. Tools cannot reach the replicas, so a node verifies them, one after another.
 *
 * @param counts by slot. A copy in the cluster's object store is as good as two
 */
record ReplicaCopies(StorageResponses.Wal state, List<StoreCopies> stores, Map<Long, Integer> counts) {
    /** Blocks. */
    static ReplicaCopies read(
            NodeStorage node, StorageResponses.Wal state, PlacedWal wal, ParallelReads reads, boolean deep) {
        List<StoreCopies> stores = node.copies(state);
        Map<Long, Integer> counts = new HashMap<>();
        stores.forEach(store -> store.slots().forEach(slot -> counts.merge(slot, 1, Integer::sum)));
        wal.readAll(reads, state.startSlot(), deep).values().stream()
                .filter(SlotCopies::hasData)
                .forEach(inMain -> counts.put(inMain.number(), WalPlacement.EXPRESS_QUORUM));
        return new ReplicaCopies(state, stores, counts);
    }

    WalExtent extent() {
        OptionalLong seal = WalFsck.isSealed(state) ? OptionalLong.of(state.sealedEndSlot()) : OptionalLong.empty();
        WalExtent extent =
                WalExtent.find(state.startSlot(), seal, counts::containsKey).requiring(state.acknowledgedEndSlot());
        for (StoreCopies store : stores) {
            extent = extent.requiring(store.acknowledgedEndSlot());
        }
        return extent;
    }

    /** A node of release 0.5.0 reports only whether a replica has a problem. */
    EndProof proof() {
        Map<Integer, EndProof.Response> responses = new HashMap<>();
        for (WalStore marked :
                state.stores().stream().filter(WalStore::isMarked).toList()) {
            stores.stream()
                    .filter(store -> store.uri().equals(marked.uri()))
                    .forEach(store -> responses.put(marked.nodeId(), response(store)));
        }
        return new EndProof(responses);
    }

    private static EndProof.Response response(StoreCopies store) {
        EndProof.Response reported = store.response();
        if (reported != null) {
            return reported;
        }
        return store.problem().isEmpty() ? EndProof.Response.RESTARTED : EndProof.Response.UNAVAILABLE;
    }

    /** The slots of a range that have this number of copies. */
    List<Long> with(int copies, long startSlot, long endSlot) {
        return LongStream.range(startSlot, endSlot)
                .filter(slot -> counts.getOrDefault(slot, 0) == copies)
                .boxed()
                .toList();
    }

    /** Why replicas do not count, one clause each. A spare that holds no slots does count. */
    List<String> problems() {
        return stores.stream()
                .filter(store -> !store.problem().isEmpty())
                .map(store -> "store " + store.uri() + " does not count: " + store.problem())
                .toList();
    }
}
