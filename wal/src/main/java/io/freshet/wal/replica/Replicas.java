// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.WalStore;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The replicas of a cluster, as one process reaches them. Thread-safe; never blocks. */
public interface Replicas {
    /** For a process that is not connected to a quorum. */
    Replicas NONE = new Replicas() {
        @Override
        public Set<Integer> voters() {
            return Set.of();
        }

        @Override
        public Replica of(int nodeId) {
            throw notAVoter(nodeId);
        }
    };

    Set<Integer> voters();

    /** @throws FreshetException MISSING if the node is not a voter */
    Replica of(int nodeId);

    /** Sends a request to the replica of a node, and turns an exception into a failed future. */
    default <T> CompletableFuture<T> call(int nodeId, Function<Replica, CompletableFuture<T>> request) {
        return RetryLoop.start(() -> request.apply(of(nodeId)));
    }

    /** The slots of a WAL in one store of its placement. */
    default ReplicaSlots slots(int brokerId, long walEpoch, WalStore store) {
        return new ReplicaSlots(this, store.nodeId(), new Replica.Key(brokerId, walEpoch, store.mark()));
    }

    static FreshetException notAVoter(int nodeId) {
        return new FreshetException(ErrorKind.MISSING, "Node " + nodeId + " is not a voter");
    }
}
