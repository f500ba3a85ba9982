// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.AlterShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeShareGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** The groups of one cluster. Methods that do not return a future block. */
record Groups(Admin admin, int readTimeoutMs) {
    Groups(Admin admin) {
        this(admin, Calls.TIMEOUT_MS);
    }

    /** All groups, and whether each has members. */
    Map<Group, Boolean> list() {
        Map<Group, Boolean> groups = new HashMap<>();
        Set<String> withoutState = new HashSet<>();
        for (GroupListing group : listings()) {
            GroupState state = group.groupState().orElse(GroupState.UNKNOWN);
            groups.put(
                    new Group(group.groupId(), group.type().equals(Optional.of(GroupType.SHARE))),
                    state != GroupState.EMPTY && state != GroupState.DEAD);
            // Kafka lists states from version 2.6 on.
            if (state == GroupState.UNKNOWN && Set.of("", "consumer").contains(group.protocol())) {
                withoutState.add(group.groupId());
            }
        }
        describe(withoutState)
                .forEach((name, group) ->
                        groups.put(new Group(name, false), !group.members().isEmpty()));
        return groups;
    }

    private Collection<GroupListing> listings() {
        return Calls.await(admin.listGroups(new ListGroupsOptions().timeoutMs(Calls.TIMEOUT_MS))
                .all());
    }

    /** The groups that have never had members, such as those of consumers that assign their own partitions. */
    Set<Group> withoutProtocol() {
        return listings().stream()
                .filter(group -> group.protocol().isEmpty())
                .map(group -> new Group(group.groupId(), false))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Fails if the share group exists but its state for the partition is unavailable, which {@link #offsets} reports as no offset. */
    CompletableFuture<Boolean> requireShareState(String group, TopicPartition partition) {
        var wanted = Map.of(group, new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition)));
        return admin.describeShareGroups(List.of(group), new DescribeShareGroupsOptions().timeoutMs(readTimeoutMs))
                .all()
                .toCompletionStage()
                .thenCompose(exists -> admin.listShareGroupOffsets(
                                wanted, new ListShareGroupOffsetsOptions().timeoutMs(readTimeoutMs))
                        .partitionsToOffsetInfo(group)
                        .toCompletionStage())
                .handle((offsets, error) -> {
                    if (error == null
                            ? !offsets.containsKey(partition)
                            : FreshetException.unwrap(error) instanceof RetriableException) {
                        throw new FreshetException(
                                ErrorKind.UNAVAILABLE,
                                "The source did not return the group's position in " + partition + "; retry");
                    }
                    return true;
                })
                .toCompletableFuture();
    }

    /** Whether no unfinished transaction has offsets of the group for the partitions. */
    CompletableFuture<Boolean> areStable(String group, Set<TopicPartition> partitions) {
        // The admin client omits a partition with any error, so a second request rules out the other errors.
        return withoutError(group, partitions, true)
                .thenCompose(stable -> stable.containsAll(partitions)
                        ? CompletableFuture.completedFuture(true)
                        : withoutError(group, partitions, false).thenApply(stable::containsAll));
    }

    private CompletableFuture<Set<TopicPartition>> withoutError(
            String group, Set<TopicPartition> partitions, boolean requireStable) {
        return admin.listConsumerGroupOffsets(
                        Map.of(group, new ListConsumerGroupOffsetsSpec().topicPartitions(partitions)),
                        new ListConsumerGroupOffsetsOptions()
                                .requireStable(requireStable)
                                .timeoutMs(readTimeoutMs))
                .partitionsToOffsetAndMetadata(group)
                .thenApply(Map::keySet)
                .toCompletionStage()
                .toCompletableFuture();
    }

    /** Leaves out what is no consumer group, or may not be described. */
    private Map<String, ConsumerGroupDescription> describe(Collection<String> groups) {
        var results =
                admin.describeConsumerGroups(groups, new DescribeConsumerGroupsOptions().timeoutMs(Calls.TIMEOUT_MS));
        return Calls.each(results.describedGroups(), (group, e) -> {
            if (!(e.getCause() instanceof GroupIdNotFoundException
                    || e.getCause() instanceof IllegalArgumentException
                    || e.getCause() instanceof GroupAuthorizationException)) {
                throw e;
            }
        });
    }

    /** The groups that have members and read one of the topics, by their assignments or else by their offsets. */
    Set<Group> readers(Set<String> topics) {
        Map<Group, Boolean> active = list();
        active.values().removeIf(hasMembers -> !hasMembers);
        Set<Group> readers = new HashSet<>();
        describe(active.keySet().stream()
                        .filter(group -> !group.isShare())
                        .map(Group::name)
                        .toList())
                .forEach((name, group) -> {
                    if (group.members().stream()
                            .flatMap(member -> member.assignment().topicPartitions().stream())
                            .anyMatch(partition -> topics.contains(partition.topic()))) {
                        readers.add(new Group(name, false));
                    } else if (group.groupState() == GroupState.STABLE) {
                        active.remove(new Group(name, false));
                    }
                });
        readers.addAll(withOffsets(active.keySet(), topics));
        return readers;
    }

    Set<Group> withOffsets(Set<Group> groups, Set<String> topics) {
        var offsets = offsets(groups, (group, error) -> {
            throw error;
        });
        offsets.values()
                .removeIf(own -> own.keySet().stream().noneMatch(partition -> topics.contains(partition.topic())));
        return offsets.keySet();
    }

    /** Asks for all partitions, which {@link GroupPositions} never delays. A share group's offsets are its start offsets. */
    Map<Group, Map<TopicPartition, OffsetAndMetadata>> offsets(
            Set<Group> groups, BiConsumer<Group, FreshetException> onFailure) {
        var committed = admin.listConsumerGroupOffsets(
                specs(groups, false, ListConsumerGroupOffsetsSpec::new),
                new ListConsumerGroupOffsetsOptions().timeoutMs(readTimeoutMs));
        var shared = admin.listShareGroupOffsets(
                specs(groups, true, ListShareGroupOffsetsSpec::new),
                new ListShareGroupOffsetsOptions().timeoutMs(readTimeoutMs));
        Map<Group, Future<Map<TopicPartition, OffsetAndMetadata>>> results = new HashMap<>();
        for (Group group : groups) {
            results.put(
                    group,
                    group.isShare()
                            ? shared.partitionsToOffsetInfo(group.name())
                                    .thenApply(all -> present(all, start -> new OffsetAndMetadata(start.startOffset())))
                            : committed
                                    .partitionsToOffsetAndMetadata(group.name())
                                    .thenApply(all -> present(all, offset -> offset)));
        }
        Map<Group, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
        offsets.putAll(Calls.each(results, (group, e) -> {
            if (e.getCause() instanceof GroupIdNotFoundException
                    || (group.isShare() && e.getCause() instanceof UnsupportedVersionException)) {
                offsets.put(group, Map.of());
            } else {
                onFailure.accept(group, e);
            }
        }));
        return offsets;
    }

    private static <T> Map<String, T> specs(Set<Group> groups, boolean isShare, Supplier<T> spec) {
        return groups.stream()
                .filter(group -> group.isShare() == isShare)
                .collect(Collectors.toMap(Group::name, group -> spec.get()));
    }

    private static <T, R> Map<TopicPartition, R> present(Map<TopicPartition, T> all, Function<T, R> convert) {
        return all.entrySet().stream()
                .filter(entry -> entry.getValue() != null)
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> convert.apply(entry.getValue())));
    }

    /** Fails with the error of a partition, which the result for all partitions would hide. */
    CompletableFuture<Void> commit(Group group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Function<TopicPartition, KafkaFuture<Void>> results = group.isShare()
                ? admin.alterShareGroupOffsets(
                        group.name(),
                        present(offsets, OffsetAndMetadata::offset),
                        new AlterShareGroupOffsetsOptions().timeoutMs(Calls.TIMEOUT_MS))::partitionResult
                : admin.alterConsumerGroupOffsets(
                                group.name(),
                                offsets,
                                new AlterConsumerGroupOffsetsOptions().timeoutMs(Calls.TIMEOUT_MS))::partitionResult;
        return KafkaFuture.allOf(offsets.keySet().stream().map(results).toArray(KafkaFuture<?>[]::new))
                .toCompletionStage()
                .toCompletableFuture();
    }

    /** Whether a commit failed because the group has members. */
    static boolean hasMembers(FreshetException failure) {
        return failure.getCause() instanceof UnknownMemberIdException
                || failure.getCause() instanceof GroupNotEmptyException;
    }
}
