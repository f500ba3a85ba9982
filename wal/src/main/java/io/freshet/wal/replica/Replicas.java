// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.WalStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The replicas of a cluster, as one process reaches them. Thread-safe; never blocks. */
public interface Replicas {
    /** For a process that is not connected to a quorum. */
    Replicas NONE = new Replicas() {
        @Override
        public ReplicaNodes nodes() {
            return ReplicaNodes.NONE;
        }

        @Override
        public Replica of(int nodeId) {
            throw notAMember(nodeId);
        }
    };

    ReplicaNodes nodes();

    /** Whether every slot goes to three replicas, even if their racks differ. */
    default boolean sendsThreeCopies() {
        return true;
    }

    /** Whether a WAL is ended without the cluster's object store. Processes may disagree, because only the first seal counts. */
    default boolean endsInQuorum(long walEpoch) {
        return false;
    }

    /** Keeps the text for the cluster's events. A takeover can precede the start of the broker, which stores them. */
    default void addEvent(String text) {}

    /** Returns each added event once. */
    default Optional<String> pollEvent() {
        return Optional.empty();
    }

    /** @throws FreshetException MISSING if the node is neither a voter nor a registered broker */
    Replica of(int nodeId);

    /** Sends a request to the replica of a node, and turns an exception into a failed future. */
    default <T> CompletableFuture<T> call(int nodeId, Function<Replica, CompletableFuture<T>> request) {
        return RetryLoop.start(() -> request.apply(of(nodeId)));
    }

    /** The slots of a WAL in one store of its placement. */
    default ReplicaSlots slots(int brokerId, long walEpoch, WalStore store) {
        return new ReplicaSlots(this, store.nodeId(), new Replica.Key(brokerId, walEpoch, store.mark()));
    }

    static FreshetException notAMember(int nodeId) {
        return new FreshetException(
                ErrorKind.MISSING, "Node " + nodeId + " is neither a voter nor a registered broker");
    }
}
