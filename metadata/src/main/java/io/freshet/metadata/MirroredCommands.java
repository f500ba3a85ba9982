// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.WalCommandTypes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Delays the completion of commands until they are in the metadata mirror, as their types declare. Safe for use
 * by many threads.
 *
 * @param mirrored completes when the mirror contains what this node has applied
 */
record MirroredCommands(ClusterController controller, Manifests manifests, Supplier<CompletableFuture<Void>> mirrored)
        implements ClusterController {
    @Override
    public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request) {
        CompletableFuture<A> result = freesSealedWal(request)
                ? mirrored.get().thenCompose(before -> controller.submit(type, request))
                : controller.submit(type, request);
        return switch (type.mirrorWait()) {
            case NONE -> result;
            case BEST_EFFORT -> result.thenCompose(value -> mirrored.get().handle((nothing, error) -> value));
            case REQUIRED -> requireMirrored(type, result);
            case REQUIRED_WITH_BLOCK_WAL -> trimsBlockWal(request) ? requireMirrored(type, result) : result;
        };
    }

    private <A> CompletableFuture<A> requireMirrored(CommandType<?, A> type, CompletableFuture<A> result) {
        return result.thenCompose(value -> mirrored.get().handle((nothing, error) -> {
            if (error != null) {
                throw new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "The command " + type.name()
                                + " is committed, but may not be in the metadata mirror; retry it: "
                                + FreshetException.of(error).getMessage(),
                        error);
            }
            return value;
        }));
    }

    /** Any broker deletes the slots as soon as it sees the trim, so the uploads that replace them are mirrored first. */
    private boolean freesSealedWal(Object request) {
        return request instanceof WalCommandTypes.Trim trim
                && manifests.wals(trim.wal().brokerId()).stream()
                        .anyMatch(wal -> wal.brokerEpoch() == trim.wal().brokerEpoch() && wal.isSealed());
    }

    private boolean trimsBlockWal(Object request) {
        return request instanceof ObjectCommit commit
                && manifests
                        .member(commit.brokerId())
                        .filter(member -> member.walLanes().contains(WalLanes.BLOCK))
                        .isPresent();
    }
}
