// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.metadata.state.ClusterState.FrozenState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;

/**
 * The way from the log's commits to the state. All calls but {@link #writeSnapshot} are made on the metadata thread, and
 * what is handed over runs there, in the order of the calls.
 */
public interface CommitPath {
    /** The batches are committed in the log; {@code apply} makes them take effect, at once or when they are mirrored. */
    void commit(List<Batch<ApiMessageAndVersion>> batches, Runnable apply);

    /** Runs {@code event} when everything that was committed before it has taken effect. */
    void after(Runnable event);

    /** The state was loaded from a local snapshot that ends at {@code end}. */
    void loaded(OffsetAndEpoch end);

    /** Whether a snapshot is due for the mirror's sake. */
    default boolean wantsSnapshot() {
        return false;
    }

    /** Takes a copy of a snapshot that is being written; on the snapshot thread, which may encode but not wait. */
    default void writeSnapshot(FrozenState state) {}

    /** Completes when all that was committed before is as durable as this path makes it; from any thread. */
    CompletableFuture<Void> flush();

    /**
     * Completes once it is confirmed that no other process had taken over the log shortly before the call. Fails with UNAVAILABLE if this
     * cannot be determined. Completes immediately for a path that cannot be taken over. May be called from any thread.
     */
    default CompletableFuture<Void> owned() {
        return CompletableFuture.completedFuture(null);
    }

    /** The quorum has a new leader or none; everything that was committed before has taken effect. */
    default void onLeaderChange(LeaderAndEpoch leader) {}

    /**
     * Asks for the log below {@code wantedOffset} to be mirrored now, and returns the offset below which the caller need not wait
     * any longer. Called on the leader.
     */
    default long mirroredOffset(long wantedOffset) {
        return wantedOffset;
    }

    /** How long a write to the mirror has been due without progress. Called on the leader. */
    default long delayMs() {
        return 0;
    }

    /**
     * Returns the offset up to which the mirror must be readable, or 0 if it is not being written. Called on the leader.
     *
     * @param isDamaged whether to replace its contents with a snapshot soon
     */
    default long audit(boolean isDamaged) {
        return 0;
    }

    /** Why no voter may be added; empty if one may. From any thread. */
    default Optional<String> objectionToVoters() {
        return Optional.empty();
    }

    /** Nothing that waits takes effect any more. */
    void close();

    /** Commits take effect at once. */
    CommitPath DIRECT = new CommitPath() {
        @Override
        public void commit(List<Batch<ApiMessageAndVersion>> batches, Runnable apply) {
            apply.run();
        }

        @Override
        public void after(Runnable event) {
            event.run();
        }

        @Override
        public void loaded(OffsetAndEpoch end) {}

        @Override
        public CompletableFuture<Void> flush() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
    };
}
