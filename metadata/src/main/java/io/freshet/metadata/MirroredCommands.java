// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.metadata.command.AclCommandTypes;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.command.CatalogCommandTypes;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.FeatureCommandTypes;
import io.freshet.metadata.command.MemberCommandTypes;
import io.freshet.metadata.command.QuotaCommandTypes;
import io.freshet.metadata.command.TokenCommandTypes;
import io.freshet.metadata.command.TopicCommandTypes;
import io.freshet.metadata.command.UserCommandTypes;
import io.freshet.metadata.command.WalCommandTypes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Delays the completion of commands until they are in the metadata mirror, if a restore could not do without them. Safe for use
 * by many threads.
 *
 * @param mirrored completes when the mirror contains what this node has applied
 */
record MirroredCommands(ClusterController controller, Manifests manifests, Supplier<CompletableFuture<Void>> mirrored)
        implements ClusterController {
    /** After these, a broker writes to or deletes from a WAL. They can be retried if the wait fails. */
    private static final Set<CommandType<?, ?>> WAL_CHANGES = Set.of(
            BrokerCommandTypes.REGISTER_BROKER,
            WalCommandTypes.OPEN_WAL,
            WalCommandTypes.PLACE_WAL,
            WalCommandTypes.IMPORT_WAL,
            WalCommandTypes.TRIM_WAL,
            WalCommandTypes.RETIRE_WAL);

    /** Changes that are acknowledged to users. They are committed, so they succeed even if the wait fails. */
    private static final Set<CommandType<?, ?>> USER_CHANGES = Stream.of(
                    TopicCommandTypes.ALL,
                    AclCommandTypes.ALL,
                    UserCommandTypes.ALL,
                    TokenCommandTypes.ALL,
                    QuotaCommandTypes.ALL,
                    CatalogCommandTypes.ALL,
                    List.<CommandType<?, ?>>of(FeatureCommandTypes.UPDATE_FEATURES, MemberCommandTypes.ELECT_LEADERS))
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableSet());

    @Override
    public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q question) {
        CompletableFuture<A> result = freesSealedWal(question)
                ? mirrored.get().thenCompose(before -> controller.submit(type, question))
                : controller.submit(type, question);
        if (USER_CHANGES.contains(type)) {
            return result.thenCompose(value -> mirrored.get().handle((nothing, error) -> value));
        }
        if (WAL_CHANGES.contains(type) || trimsBlockWal(question)) {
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
        return result;
    }

    /** Any broker deletes the slots as soon as it sees the trim, so the uploads that replace them are mirrored first. */
    private boolean freesSealedWal(Object question) {
        return question instanceof WalCommandTypes.Trim trim
                && manifests.wals(trim.wal().brokerId()).stream()
                        .anyMatch(wal -> wal.brokerEpoch() == trim.wal().brokerEpoch() && wal.isSealed());
    }

    /** A block WAL is trimmed after the commit, without a command of its own. */
    private boolean trimsBlockWal(Object question) {
        return question instanceof ObjectCommit commit
                && manifests
                        .member(commit.brokerId())
                        .filter(member -> member.walLanes().contains(WalLanes.BLOCK))
                        .isPresent();
    }
}
