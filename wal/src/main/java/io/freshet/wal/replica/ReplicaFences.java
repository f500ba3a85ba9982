// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.EndProof.Response;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.WalKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Fences the replicas of a WAL, and applies {@link EndProof} to their responses. Used by tasks only. */
final class ReplicaFences {
    /** How long a takeover waits for a replica before it relies on the stamps of the others. Earlier attempts of any broker count. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_MS = 250;

    private final WalState wal;
    private final QuorumSlots<ReplicaPlace> slots;
    private final List<Fence> fences = new ArrayList<>();
    private final EndRule.Parts parts;
    private final long beganAtNs;
    private List<Integer> absent = List.of();

    private static final class Fence {
        private final ReplicaPlace place;
        private CompletableFuture<Void> ended = new CompletableFuture<>();
        private Replica.@Nullable Contents contents;
        private FreshetException failure = new FreshetException(ErrorKind.UNAVAILABLE, "no response");

        Fence(ReplicaPlace place) {
            this.place = place;
        }

        void await(CompletableFuture<Replica.Contents> request) {
            CompletableFuture<Void> responded = new CompletableFuture<>();
            ended = responded;
            request.whenComplete((listed, error) -> {
                if (error == null) {
                    contents = listed;
                } else {
                    failure = FreshetException.of(error);
                }
                responded.complete(null);
            });
        }

        /** The node may have returned, or compared its stamp with the quorum's. */
        void retryIfUndecided() {
            if (ended.isDone() && (contents == null || contents.standing() == Replica.Standing.RESTARTED)) {
                await(place.fenceAgain());
            }
        }

        boolean isOld() {
            return contents != null && TimeUnit.MILLISECONDS.toNanos(contents.fencedMs()) >= WAIT_NS;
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
                                case VERIFIED -> " has restarted with an intact disk";
                                case RESTARTED -> " has restarted, and its disk is not verified";
                                case LOST -> " has an empty or damaged disk, or a restored snapshot";
                            });
        }
    }

    ReplicaFences(WalState wal, QuorumSlots<ReplicaPlace> slots, EndRule.Parts parts) {
        this.wal = wal;
        this.slots = slots;
        this.parts = parts;
        this.beganAtNs = parts.clock().nanoTime();
        for (ReplicaPlace place : slots.stores()) {
            if (place.store().isMarked()) {
                Fence fence = new Fence(place);
                fences.add(fence);
                fence.await(place.fence());
            }
        }
    }

    /** Completes with true if the slot was not and cannot be acknowledged, and with false if it has data. Fails if that is unknown. */
    CompletableFuture<Boolean> isEnd(long slot) {
        EndProof proof = proof(slot);
        if (proof.isCertain() || slots.hasData(slot)) {
            absent = List.of();
            return CompletableFuture.completedFuture(!slots.hasData(slot));
        }
        long elapsedNs = parts.clock().nanoTime() - beganAtNs;
        boolean hasRetried = elapsedNs >= WAIT_NS;
        // The absent node may just have returned, so each attempt lets it respond.
        boolean hasWaited = hasRetried
                || (elapsedNs >= TimeUnit.MILLISECONDS.toNanos(POLL_MS)
                        && fences.stream().anyMatch(Fence::isOld));
        if (hasWaited && proof.isComplete()) {
            absent = proof.absent();
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Void> responses = responses();
        if (responses.isDone() && (hasRetried || !proof.mayComplete())) {
            return CompletableFuture.failedFuture(
                    unknownEnd(proof.remedy(ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot))));
        }
        CompletableFuture<Void> round = responses.isDone() ? new CompletableFuture<>() : responses;
        Scheduler.Cancellable timer = parts.retries().after(POLL_MS, () -> {
            if (!hasRetried && !round.isDone()) {
                fences.forEach(Fence::retryIfUndecided);
            }
            round.complete(null);
        });
        return round.thenCompose(done -> {
            timer.cancel();
            return isEnd(slot);
        });
    }

    /** The nodes without which the last possible end was found by relying on stamps; empty if that end is certain. */
    List<Integer> absent() {
        return absent;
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
