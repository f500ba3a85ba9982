// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.link.context.LinkContext;
import io.freshet.link.source.Sources;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a group's offsets with the source's whenever a consumer asks where to continue in a linked topic, whether or not the link
 * selects the group. While the position is unknown, the consumer gets a retriable error. Thread-safe; never blocks.
 */
final class GroupPositions {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPositions.class);

    /** librdkafka reads this as "look it up again". After a rebalance, it would reset a partition with -1 despite the error. */
    private static final long UNKNOWN_OFFSET = -1000;

    private final Sources sources;
    private final LinkStore store;
    private final FeatureContext broker;
    private final GroupPasses passes;
    private final Map<List<String>, Predicate<String>> matchers = new ConcurrentHashMap<>();
    private final LogLimiter warnings = new LogLimiter(Duration.ofSeconds(10));

    /** The outcome for one link, and the topics of that link that a request has. */
    private record Compared(Link link, Map<String, LinkedTopic> topics, GroupOutcome outcome) {
        Map<TopicPartition, GroupOutcome.Position> pending() {
            return outcome.pending().stream()
                    .collect(Collectors.toMap(
                            position -> new TopicPartition(position.topic(), position.partition()),
                            position -> position));
        }
    }

    GroupPositions(LinkContext context, GroupPasses passes) {
        this.sources = context.sources();
        this.store = context.store();
        this.broker = context.broker();
        this.passes = passes;
    }

    void register() {
        ApiRouter router = broker.endpoints().kafka();
        for (ApiKeys api : List.of(
                ApiKeys.JOIN_GROUP,
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                ApiKeys.SHARE_GROUP_HEARTBEAT)) {
            router.delay(api, this::beforeJoin);
        }
        router.wrap(ApiKeys.OFFSET_FETCH, handler -> request -> fetchOffsets(request, handler));
        broker.topics().shareStarts().accept(this::shareStart);
    }

    /** This is the last chance to commit the offsets, because a coordinator rejects that for a group with members. */
    private @Nullable CompletableFuture<Void> beforeJoin(KafkaRequest request) {
        Links links = store.current();
        Group group = links.isEmpty() ? null : joined(request.body());
        if (group == null || !mayDescribe(request, ResourceType.GROUP, group.name())) {
            return null;
        }
        return CompletableFuture.allOf(links.all().stream()
                .filter(link -> isSelected(link, group)
                        && links.topicsOf(link.name()).stream().anyMatch(GroupSync::isFollowed))
                .map(link -> passes.compare(link, group))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static @Nullable Group joined(AbstractRequest body) {
        if (body instanceof JoinGroupRequest join && join.data().memberId().isEmpty()) {
            return new Group(join.data().groupId(), false);
        } else if (body instanceof ConsumerGroupHeartbeatRequest beat
                && beat.data().memberEpoch() == 0) {
            return new Group(beat.data().groupId(), false);
        } else if (body instanceof StreamsGroupHeartbeatRequest beat
                && beat.data().memberEpoch() == 0) {
            return new Group(beat.data().groupId(), false);
        } else if (body instanceof ShareGroupHeartbeatRequest beat
                && beat.data().memberEpoch() == 0) {
            return new Group(beat.data().groupId(), true);
        }
        return null;
    }

    private void fetchOffsets(KafkaRequest request, RequestHandler handler) {
        Links links = store.current();
        OffsetFetchRequest body = (OffsetFetchRequest) request.body();
        List<CompletableFuture<Compared>> comparisons = new ArrayList<>();
        for (OffsetFetchRequestGroup group : links.isEmpty() ? List.<OffsetFetchRequestGroup>of() : body.groups()) {
            if (!OffsetFetchRequest.requestAllOffsets(group)
                    && mayDescribe(request, ResourceType.GROUP, group.groupId())) {
                Map<String, List<Integer>> partitions = new HashMap<>();
                group.topics()
                        .forEach(topic -> partitions
                                .computeIfAbsent(nameOf(topic.name(), topic.topicId()), name -> new ArrayList<>())
                                .addAll(topic.partitionIndexes()));
                partitions.keySet().removeIf(name -> !mayDescribe(request, ResourceType.TOPIC, name));
                comparisons.addAll(compare(links, new Group(group.groupId(), false), partitions, body.requireStable()));
            }
        }
        if (comparisons.isEmpty()) {
            handler.handle(request);
            return;
        }
        Calls.all(comparisons)
                .thenAcceptAsync(
                        all -> handler.handle(new DelegatingRequest(request) {
                            @Override
                            public void respond(AbstractResponse stored) {
                                AsyncResponses.whenDone(
                                        request,
                                        CompletableFuture.completedFuture(all),
                                        known -> completed(body, (OffsetFetchResponse) stored, known));
                            }
                        }),
                        request::resume)
                .exceptionally(error -> {
                    AsyncResponses.fail(request, error);
                    return null;
                });
    }

    private List<CompletableFuture<Compared>> compare(
            Links links, Group group, Map<String, List<Integer>> partitions, boolean requireStable) {
        List<CompletableFuture<Compared>> comparisons = new ArrayList<>();
        partitions.keySet().stream()
                .flatMap(name -> Stream.ofNullable(links.topic(name)))
                .filter(GroupSync::isFollowed)
                .collect(Collectors.groupingBy(LinkedTopic::link, Collectors.toMap(LinkedTopic::name, topic -> topic)))
                .forEach((name, own) -> links.link(name).ifPresent(link -> {
                    var compared = requireStable
                            ? passes.compareStable(link, group, existing(own.keySet(), partitions))
                            : passes.compare(link, group);
                    comparisons.add(compared.thenApply(outcome -> new Compared(link, own, outcome)));
                }));
        return comparisons;
    }

    /** A request can list any number of partitions, so the source is only asked for those that exist. */
    private Set<TopicPartition> existing(Set<String> topics, Map<String, List<Integer>> partitions) {
        return topics.stream()
                .flatMap(name ->
                        Stream.ofNullable(broker.metadata().image().topics().getTopic(name)))
                .flatMap(topic -> partitions.getOrDefault(topic.name(), List.of()).stream()
                        .filter(topic.partitions()::containsKey)
                        .map(index -> new TopicPartition(topic.name(), index)))
                .collect(Collectors.toSet());
    }

    private OffsetFetchResponse completed(OffsetFetchRequest request, OffsetFetchResponse stored, List<Compared> all) {
        Map<String, List<Compared>> byGroup = all.stream()
                .collect(Collectors.groupingBy(
                        compared -> compared.outcome.group().name()));
        List<OffsetFetchResponseGroup> groups = new ArrayList<>();
        for (OffsetFetchRequestGroup requested : request.groups()) {
            OffsetFetchResponseGroup group = stored.group(requested.groupId());
            boolean isKnown = true;
            if (group.errorCode() == Errors.NONE.code()) {
                for (Compared compared : byGroup.getOrDefault(requested.groupId(), List.of())) {
                    isKnown &= complete(group, compared);
                }
            }
            // Only a client that requires stable offsets retries the error of a partition. librdkafka does not always
            // retry that of a group.
            groups.add(
                    isKnown || request.requireStable()
                            ? group
                            : OffsetFetchResponse.groupError(
                                    requested, Errors.COORDINATOR_LOAD_IN_PROGRESS, request.version()));
        }
        return new OffsetFetchResponse.Builder(groups).build(request.version());
    }

    /** Puts the pending positions into the response, and marks the unknown ones. False if there are any of those. */
    private boolean complete(OffsetFetchResponseGroup group, Compared compared) {
        Map<TopicPartition, GroupOutcome.Position> pending = compared.pending();
        boolean isKnown = true;
        for (var topic : group.topics()) {
            LinkedTopic linked = compared.topics.get(nameOf(topic.name(), topic.topicId()));
            for (OffsetFetchResponsePartitions partition : topic.partitions()) {
                if (linked == null || partition.errorCode() != Errors.NONE.code()) {
                    continue;
                }
                GroupOutcome.Position position =
                        pending.get(new TopicPartition(linked.name(), partition.partitionIndex()));
                if (!isKnown(compared, linked, partition.committedOffset() >= 0)) {
                    partition.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code()).setCommittedOffset(UNKNOWN_OFFSET);
                    isKnown = false;
                } else if (position != null) {
                    partition
                            .setCommittedOffset(position.offset())
                            .setMetadata(position.metadata())
                            .setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH);
                }
            }
        }
        return isKnown;
    }

    private CompletableFuture<Long> shareStart(String group, Uuid topicId, int index, long storedOffset) {
        TopicPartition partition = new TopicPartition(nameOf("", topicId), index);
        var comparisons =
                compare(store.current(), new Group(group, true), Map.of(partition.topic(), List.of(index)), false);
        if (comparisons.isEmpty()) {
            return CompletableFuture.completedFuture(storedOffset);
        }
        return comparisons.get(0).thenCompose(compared -> {
            if (!isKnown(compared, Objects.requireNonNull(compared.topics.get(partition.topic())), storedOffset >= 0)) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The group's position in " + partition + " at the source is unknown; retry");
            }
            GroupOutcome.Position pending = compared.pending().get(partition);
            if (pending != null || storedOffset >= 0) {
                return CompletableFuture.completedFuture(pending == null ? storedOffset : pending.offset());
            }
            return firstStart(compared, partition);
        });
    }

    /** A share group without a position starts according to the source's {@code share.auto.offset.reset}, which the pass has copied. */
    private CompletableFuture<Long> firstStart(Compared compared, TopicPartition partition) {
        GroupOutcome outcome = compared.outcome;
        if (outcome.status() == GroupOutcome.Status.COMPARED
                && !outcome.problem().isEmpty()) {
            warn(compared, partition.topic(), false);
            throw new FreshetException(ErrorKind.UNAVAILABLE, outcome.problem());
        }
        ConfigResource group =
                new ConfigResource(ConfigResource.Type.GROUP, outcome.group().name());
        return broker.metadata()
                .controller()
                .barrier()
                .thenCompose(done -> sources.adminAsync(compared.link))
                .thenCompose(source -> new Groups(source).requireShareState(group.name(), partition))
                // The share partition's own view of the configuration can lag behind the metadata.
                .thenApply(done -> "earliest"
                                .equals(broker.metadata()
                                        .image()
                                        .configs()
                                        .configMapForResource(group)
                                        .get(ShareConfigs.RESET))
                        ? broker.topics()
                                .partitions()
                                .log(partition)
                                .orElseThrow()
                                .logStartOffset()
                        : -1L);
    }

    /** An outage of the source must not stop the moved consumers of a switched topic, and the link's user needs no access to groups that only run here. */
    private boolean isKnown(Compared compared, LinkedTopic topic, boolean hasOffset) {
        GroupOutcome outcome = compared.outcome;
        if (outcome.status() == GroupOutcome.Status.COMPARED) {
            return true;
        }
        boolean isDenied = outcome.status() == GroupOutcome.Status.DENIED;
        boolean isKnown = isDenied
                ? hasOffset || !isSelected(compared.link, outcome.group())
                : hasOffset
                        && outcome.status() == GroupOutcome.Status.UNKNOWN
                        && topic.phase().isFed();
        if (!(isDenied && isKnown)) {
            warn(compared, topic.name(), isKnown);
        }
        return isKnown;
    }

    private void warn(Compared compared, String topic, boolean isKnown) {
        GroupOutcome outcome = compared.outcome;
        if (warnings.tryAcquire(broker.services().clock().nanoTime())) {
            LOG.warn(
                    "Group {} {} in topic {} of link {}. If the source is gone, switch and finish the topic. {}",
                    outcome.group(),
                    isKnown ? "continues at this cluster's offsets" : "is waiting for its position",
                    topic,
                    compared.link.name(),
                    outcome.problem());
        }
    }

    private boolean isSelected(Link link, Group group) {
        List<String> patterns = link.selection().groups();
        if (!matchers.containsKey(patterns)) {
            matchers.keySet()
                    .retainAll(store.current().all().stream()
                            .map(known -> known.selection().groups())
                            .toList());
        }
        return matchers.computeIfAbsent(patterns, Clusters::matcher).test(group.name());
    }

    private boolean mayDescribe(KafkaRequest request, ResourceType type, String name) {
        return broker.endpoints().permissions().shows(request, AclOperation.DESCRIBE, type, name);
    }

    private String nameOf(String name, Uuid topicId) {
        TopicImage topic = name.isEmpty() ? broker.metadata().image().topics().getTopic(topicId) : null;
        return topic == null ? name : topic.name();
    }
}
