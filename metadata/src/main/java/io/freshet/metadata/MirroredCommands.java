// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.WalCommandTypes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Delays the completion of commands until they are in the metadata mirror, as their types declare. Safe for use
 * by many threads.
 *
 * @param mirrored completes when the mirror contains what this node has applied
 * @param usesReplicatedWal whether that is the default WAL of this node's broker
 */
record MirroredCommands(
        ClusterController controller,
        Manifests manifests,
        Supplier<CompletableFuture<Void>> mirrored,
        BriefWaits brief,
        BooleanSupplier usesReplicatedWal)
        implements ClusterController {
    @Override
    public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request) {
        Supplier<CompletableFuture<Void>> wait =
                servesReplicatedWal(type, request) ? () -> brief.limit(mirrored.get()) : mirrored;
        CompletableFuture<A> result = freesSealedWal(request)
                ? wait.get().thenCompose(before -> controller.submit(type, request))
                : controller.submit(type, request);
        return switch (type.mirrorWait()) {
            case NONE -> result;
            case BEST_EFFORT -> result.thenCompose(value -> wait.get().handle((nothing, error) -> value));
            case REQUIRED -> requireMirrored(type, result, wait);
            case REQUIRED_WITH_BLOCK_WAL -> trimsBlockWal(request) ? requireMirrored(type, result, wait) : result;
        };
    }

    private static <A> CompletableFuture<A> requireMirrored(
            CommandType<?, A> type, CompletableFuture<A> result, Supplier<CompletableFuture<Void>> wait) {
        return result.thenCompose(value -> wait.get().handle((nothing, error) -> {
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

    /** The broker's other WALs keep their guarantee, because opening one of their partitions waits for all earlier commands. */
    private boolean servesReplicatedWal(CommandType<?, ?> type, Object request) {
        if (type.equals(BrokerCommandTypes.REGISTER_BROKER) || type.equals(WalCommandTypes.OPEN_WAL)) {
            return usesReplicatedWal.getAsBoolean();
        }
        if (request instanceof WalCommandTypes.Place place) {
            return place.placement().isReplicated();
        }
        return trimmedWal(request).filter(wal -> wal.placement().isReplicated()).isPresent();
    }

    /** Any broker deletes the slots as soon as it sees the trim, so the uploads that replace them are mirrored first. */
    private boolean freesSealedWal(Object request) {
        return trimmedWal(request).filter(WalState::isSealed).isPresent();
    }

    private Optional<WalState> trimmedWal(Object request) {
        return request instanceof WalCommandTypes.Trim trim
                ? manifests.wals(trim.wal().brokerId()).stream()
                        .filter(wal -> wal.brokerEpoch() == trim.wal().brokerEpoch())
                        .findFirst()
                : Optional.empty();
    }

    private boolean trimsBlockWal(Object request) {
        return request instanceof ObjectCommit commit
                && manifests
                        .member(commit.brokerId())
                        .filter(member -> member.walLanes().contains(WalLanes.BLOCK))
                        .isPresent();
    }
}
