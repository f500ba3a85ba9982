// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.RetiredObject;
import io.freshet.metadata.ManifestPages;
import io.freshet.metadata.ManifestQuery;
import io.freshet.metadata.ObjectState;
import io.freshet.metadata.StateQueries;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.StateReads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Serves {@link StateQueries} while this node is the leader, from a snapshot of the state that is read on a separate thread. */
final class StateQueryHandler {
    private final CommandQueue queue;
    private final Executor reader;

    StateQueryHandler(CommandQueue queue, Executor reader) {
        this.queue = queue;
        this.reader = reader;
    }

    CompletableFuture<ManifestPages> manifests(ManifestQuery query) {
        return queue.query(state -> {
            if (state.appliedOffset() < query.minOffset()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "This node has applied the log up to offset " + state.appliedOffset()
                                + ", but the manifest was requested at offset " + query.minOffset()
                                + " or later; retry");
            }
            return read(state, reads -> reads.manifests(query));
        });
    }

    CompletableFuture<List<LiveObject>> objects(long afterObjectId, int limit) {
        requireBounded(limit);
        return queue.query(state -> read(state, reads -> reads.objects(afterObjectId, limit)));
    }

    CompletableFuture<List<RetiredObject>> retired(int limit) {
        requireBounded(limit);
        return queue.query(state -> read(state, reads -> reads.retired(limit)));
    }

    /** The no-op record proves that this node is the leader and has applied every committed record. */
    CompletableFuture<List<ObjectState>> states(List<Long> objectIds) {
        requireBounded(objectIds.size());
        List<Long> requested = List.copyOf(objectIds);
        return queue.submit(state ->
                        Command.Decision.of(List.of(new ApiMessageAndVersion(new NoOpRecord(), (short) 0)), true))
                .thenCompose(done -> queue.query(state -> read(state, reads -> reads.objectStates(requested))));
    }

    private static void requireBounded(int count) {
        if (count < 0 || count > StateQueries.MAX_OBJECTS) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot query " + count + " objects at once; the maximum is " + StateQueries.MAX_OBJECTS);
        }
    }

    private <T> CompletableFuture<T> read(ClusterState state, Function<StateReads, T> look) {
        if (state.tablesOffset() > state.appliedOffset()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "This node is starting, and its manifest store is ahead of its metadata image; retry");
        }
        StateReads reads = state.freezeForLookUps();
        CompletableFuture<T> response = new CompletableFuture<>();
        try {
            reader.execute(() -> {
                try (reads) {
                    response.complete(look.apply(reads));
                } catch (RuntimeException e) {
                    response.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            reads.close();
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "This node's manifest store is busy or shutting down; retry", e);
        }
        return response;
    }
}
