// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.EndProof.Response;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.WalKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Fences the replicas of a WAL, and applies {@link EndProof} to their responses. Used by tasks only. */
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

        /** A replica whose copy has proved to be corrupt or missing is damaged, even if it has not noticed that. */
        Response about(long slot) {
            if (contents == null) {
                return Response.of(failure);
            }
            if (!contents.sizes().containsKey(slot)) {
                return Response.of(contents.standing());
            }
            // Its response arrived after the slot was found to be missing.
            return place.dataSizes().containsKey(slot) ? Response.UNAVAILABLE : Response.LOST;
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
        if (proof(slot).isComplete()) {
            return CompletableFuture.completedFuture(true);
        }
        return responses().thenApply(done -> {
            if (!slots.hasData(slot) && !proof(slot).isComplete()) {
                throw unknownEnd(proof(slot).remedy(ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot)));
            }
            return !slots.hasData(slot);
        });
    }

    /** What the responses so far prove about a slot without data. */
    EndProof proof(long slot) {
        return new EndProof(fences.stream()
                .collect(Collectors.toMap(fence -> fence.place.store().nodeId(), fence -> fence.about(slot))));
    }

    CompletableFuture<Void> responses() {
        return CompletableFuture.allOf(fences.stream().map(fence -> fence.ended).toArray(CompletableFuture<?>[]::new));
    }

    FreshetException unknownEnd(String remedy) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The takeover of " + WalKey.nameOf(wal) + " cannot prove that it has found all acknowledged records: "
                        + fences.stream().map(Fence::toString).collect(Collectors.joining(", ")) + ". " + remedy);
    }
}
