// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.slot.FenceSearch;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.SlotTarget;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks the replicas of a WAL whether they would confirm a put. A takeover needs a response from one replica of every marked pair, and a
 * replica that has responded has a fence or another mark. Two replicas that the owner counts, and that have neither, therefore prove that
 * no takeover has ended the WAL. wal/design/replicated-wal.pml checks the rule.
 */
record ReplicaFenceSearch(SlotLane.Parts parts, SlotLane lane) implements FenceSearch {
    @Override
    public CompletableFuture<Boolean> isUnfenced() {
        List<ReplicaSlots> counted = parts.slots().targets().all().stream()
                .filter(SlotTarget::isAdmitted)
                .map(target -> (ReplicaSlots) target.store())
                .toList();
        Responses responses = new Responses(counted.size());
        for (ReplicaSlots replica : counted) {
            replica.checkFence()
                    .whenComplete((done, error) -> parts.slots().tasks().execute(() -> {
                        if (error != null && FreshetException.of(error).kind() == ErrorKind.FENCED) {
                            lane.fail(fenced(replica));
                        }
                        responses.add(error);
                    }));
        }
        return responses.areEnough.thenApply(areEnough -> areEnough && lane.isRunning());
    }

    private FreshetException fenced(ReplicaSlots replica) {
        return new FreshetException(
                ErrorKind.FENCED,
                "Node " + replica.nodeId() + " has a fence of another process: " + parts.name()
                        + " has been taken over and acknowledges no further writes; the broker must re-register");
    }

    private static final class Responses {
        private final CompletableFuture<Boolean> areEnough = new CompletableFuture<>();
        private int possible;
        private int confirmed;

        Responses(int asked) {
            possible = asked;
            decide();
        }

        void add(@Nullable Throwable error) {
            if (error == null) {
                confirmed++;
            } else {
                possible--;
            }
            decide();
        }

        private void decide() {
            if (confirmed >= WalPlacement.EXPRESS_QUORUM || possible < WalPlacement.EXPRESS_QUORUM) {
                areEnough.complete(confirmed >= WalPlacement.EXPRESS_QUORUM);
            }
        }
    }
}
