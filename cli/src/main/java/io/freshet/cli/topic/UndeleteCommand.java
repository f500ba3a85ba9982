// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.topic;

import io.freshet.broker.undo.UndoCommands;
import io.freshet.broker.undo.UndoReport;
import io.freshet.broker.undo.UndoReport.Undeleted;
import io.freshet.command.client.ClientErrors;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undelete",
        description = "Restores a deleted topic with its records, its configuration and the offsets of its groups.",
        mixinStandardHelpOptions = true)
final class UndeleteCommand extends TopicSubcommand {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @Parameters(
            paramLabel = "NAME",
            arity = "1..*",
            description = "Names or IDs of deleted topics. A name selects the topic that was deleted last.")
    List<String> topics = List.of();

    @Option(names = "--as", paramLabel = "OTHER", description = "Restore it under another name.")
    @Nullable
    String as;

    @Option(
            names = "--replace",
            description = "Delete the topic that has the name now. That deletion can be undone too.")
    boolean replace;

    @Override
    public void run() {
        if (as != null && replace) {
            throw new FreshetException(ErrorKind.INVALID, "Use either --as or --replace");
        }
        if (as != null && topics.size() > 1) {
            throw new FreshetException(ErrorKind.INVALID, "--as applies to one topic; run the command for each");
        }
        List<UndoReport.Deleted> replacing = replace ? kept().topics() : List.of();
        List<ConsumerGroupDescription> groups = replacing.isEmpty() ? List.of() : describeGroups();
        forEach(topics, topic -> {
            replacing.stream()
                    .filter(deleted ->
                            deleted.name().equals(topic) || deleted.topicId().equals(topic))
                    .findFirst()
                    .ifPresent(deleted -> requireNoConsumers(groups, deleted.name()));
            return undelete(topic);
        });
    }

    private Undeleted undelete(String topic) {
        Map<String, String> parameters =
                new HashMap<>(Map.of(UndoCommands.TOPIC, topic, UndoCommands.REPLACE, Boolean.toString(replace)));
        if (as != null) {
            parameters.put(UndoCommands.AS, as);
        }
        Undeleted result = send(UndoCommands.UNDELETE, parameters, Undeleted.class);
        print.text(
                "Undeleted topic %s with %d partitions, as of %s.",
                result.name(), result.from().partitions(), time(result.from().deletedAtMs()));
        if (result.hasReplaced()) {
            print.text("The topic that it replaces is listed by freshet topic deleted.");
        }
        result.warnings().forEach(warning -> print.text("Warning: %s", warning));
        return result;
    }

    private List<ConsumerGroupDescription> describeGroups() {
        try (Admin admin = Admin.create(client.settings(bootstrap))) {
            List<String> groupIds =
                    await(admin.listGroups(ListGroupsOptions.forConsumerGroups())
                                    .all())
                            .orElse(List.of())
                            .stream()
                            .map(GroupListing::groupId)
                            .toList();
            return admin.describeConsumerGroups(groupIds).describedGroups().values().stream()
                    .flatMap(described -> await(described).stream())
                    .toList();
        }
    }

    /** A running consumer would keep its position in the replaced topic, and commit it over the restored offset. */
    private static void requireNoConsumers(List<ConsumerGroupDescription> groups, String name) {
        List<String> active = groups.stream()
                .filter(group -> group.members().stream()
                        .flatMap(member -> member.assignment().topicPartitions().stream())
                        .anyMatch(partition -> partition.topic().equals(name)))
                .map(ConsumerGroupDescription::groupId)
                .sorted()
                .toList();
        if (!active.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The groups " + active + " are reading topic " + name
                            + ", and could skip restored records. Stop their consumers and retry, or use --as");
        }
    }

    /** Empty if the group is gone, or the user may not describe it. */
    private static <T> Optional<T> await(KafkaFuture<T> result) {
        CompletableFuture<Optional<T>> found = result.toCompletionStage()
                .toCompletableFuture()
                .thenApply(Optional::of)
                .exceptionally(error -> {
                    Throwable cause = FreshetException.unwrap(error);
                    if (cause instanceof AuthorizationException || cause instanceof GroupIdNotFoundException) {
                        return Optional.empty();
                    }
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "Cannot check the consumers of the topic: " + ClientErrors.describe(cause)
                                    + "; retry, or use --as",
                            cause);
                });
        return Waiting.on("Listing the groups", TIMEOUT, found);
    }
}
