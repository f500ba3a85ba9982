// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.Replica.Standing;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.SlotPlace;
import io.freshet.wal.slot.WalKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the responses to its fences where a replicated WAL can end. An acknowledged slot was confirmed by a pair of the marked
 * stores, so every such pair must be ruled out. wal/design/replicated-wal.pml checks the rule. Used by tasks only.
 */
final class ReplicaFences {
    private final WalState wal;
    private final QuorumSlots<ReplicaPlace> slots;
    private final List<Fence> fences = new ArrayList<>();

    private static final class Fence {
        private final ReplicaPlace place;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private Replica.@Nullable Contents contents;
        private FreshetException failure = new FreshetException(ErrorKind.UNAVAILABLE, "no response");

        Fence(ReplicaPlace place) {
            this.place = place;
        }

        boolean lacks(long slot) {
            return contents != null && !contents.sizes().containsKey(slot);
        }

        /** A replica whose copy has proved to be corrupt or missing is damaged, even if it has not noticed that. */
        boolean mayHaveLost(long slot) {
            return lacks(slot)
                    ? is(Standing.LOST)
                    : contents != null && !place.dataSizes().containsKey(slot);
        }

        boolean is(Standing standing) {
            return contents != null && contents.standing() == standing;
        }

        @Override
        public String toString() {
            return "node " + place.store().nodeId()
                    + (contents == null
                            ? " is unavailable (" + failure.getMessage() + ")"
                            : switch (contents.standing()) {
                                case CURRENT -> " is available";
                                case RESTARTED -> " has restarted";
                                case LOST -> " has an empty or damaged disk";
                            });
        }
    }

    ReplicaFences(WalState wal, QuorumSlots<ReplicaPlace> slots) {
        this.wal = wal;
        this.slots = slots;
        for (ReplicaPlace place : slots.stores()) {
            if (place.store().isMarked()) {
                Fence fence = new Fence(place);
                fences.add(fence);
                place.fence().whenComplete((contents, error) -> {
                    fence.contents = contents;
                    fence.failure = error == null ? fence.failure : FreshetException.of(error);
                    fence.ended.complete(null);
                });
            }
        }
    }

    /** Completes with true if the slot was not and cannot be acknowledged, and with false if it has data. Fails if that is unknown. */
    CompletableFuture<Boolean> isEnd(long slot) {
        if (isRuledOut(slot)) {
            return CompletableFuture.completedFuture(true);
        }
        return responses().thenApply(done -> {
            if (!slots.hasData(slot) && !isRuledOut(slot)) {
                boolean mayReturn = fences.stream().anyMatch(fence -> fence.contents == null);
                throw unknownEnd((mayReturn
                                ? "It continues when the unavailable nodes return, even one with an empty disk. If they cannot,"
                                : "If the disks cannot be brought back,")
                        + " keep the records that the others hold with:"
                        + " bin/freshet storage end-wal "
                        + ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot)
                        + " --accept-loss --bucket URI. That loses nothing if two of them have intact disks");
            }
            return !slots.hasData(slot);
        });
    }

    private boolean isRuledOut(long slot) {
        List<Fence> inDoubt = fences.stream()
                .filter(fence -> !(fence.lacks(slot) && fence.is(Standing.CURRENT)))
                .toList();
        // One of these disks may have lost the slot, but then the other one of its pair would have it.
        return inDoubt.size() < WalPlacement.EXPRESS_QUORUM
                || (inDoubt.stream().allMatch(fence -> fence.lacks(slot) || fence.mayHaveLost(slot))
                        && inDoubt.stream()
                                        .filter(fence -> fence.mayHaveLost(slot))
                                        .count()
                                <= 1);
    }

    /** For an operator who accepts a loss. Fails if the nodes that do not respond may be the only ones with the slots. */
    CompletableFuture<Void> whenSurvivorsResponded() {
        return responses().thenRun(() -> {
            long silent = fences.stream()
                    .filter(fence -> fence.contents == null && !SlotPlace.isFinal(fence.failure))
                    .count();
            boolean hasSurvivor = fences.stream().anyMatch(fence -> fence.contents != null && !fence.is(Standing.LOST));
            if (silent > (hasSurvivor ? 1 : 0)) {
                throw unknownEnd(
                        "Start the unavailable nodes. If they cannot return, unregister the brokers and remove the voters from the quorum");
            }
        });
    }

    private CompletableFuture<Void> responses() {
        return CompletableFuture.allOf(fences.stream().map(fence -> fence.ended).toArray(CompletableFuture<?>[]::new));
    }

    private FreshetException unknownEnd(String remedy) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The takeover of " + WalKey.nameOf(wal) + " cannot prove that it has found all acknowledged records: "
                        + fences.stream().map(Fence::toString).collect(Collectors.joining(", ")) + ". " + remedy);
    }
}
