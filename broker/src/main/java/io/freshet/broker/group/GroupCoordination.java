// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.InternalCall;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.TopicControllers;
import io.freshet.broker.coordinator.CoordinatorElections;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.coordinator.LogCoordinatorLoader;
import io.freshet.broker.coordinator.LogPartitionWriter;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Kafka's group coordinator on this broker's partitions of {@code __consumer_offsets}: elects it when a partition opens, resigns it
 * when one closes, and passes it the metadata image.
 *
 * <p>Thread-safe. A dedicated thread delivers metadata changes in order, because removing a deleted topic's offsets waits for the log.
 * Elections run on the thread that opens the partition. The coordinator receives offsets immediately and is notified of their durability
 * later; see {@link LogPartitionWriter}.
 */
public final class GroupCoordination implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordination.class);

    /** Waiting metadata changes; each is small, and a change that did not fit would leave the coordinator with an old image. */
    private static final int METADATA_QUEUE_LENGTH = 1 << 16;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final CoordinatorParts parts;
    private final CoordinatorElections elections;
    private final TransactionVerifier transactions;
    private final GroupCoordinatorConfig config;
    private final GroupConfigManager groupConfigs;
    private final GroupCoordinatorService service;
    private final DeletedTopicOffsets deletedOffsets;
    private final WaitingCommits commits;
    private final ExecutorService metadataThread;
    private final ExecutorService loaderThread;
    private volatile boolean closed;

    /**
     * The coordinator's shared state and dependencies.
     *
     * @param configs per-group configurations, which the coordinator keeps up to date
     * @param persister stores the record delivery state of share groups
     * @param partitionEnds the end offsets of partitions on any broker
     */
    public record Sources(GroupConfigManager configs, Persister persister, PartitionMetadataClient partitionEnds) {
        /** Configurations of groups, as {@code config} of the broker has them without any of their own. */
        public static GroupConfigManager configs(AbstractConfig config) {
            return new GroupConfigManager(new GroupCoordinatorConfig(config), new ShareGroupConfig(config));
        }
    }

    private GroupCoordination(
            CoordinatorParts parts, TransactionVerifier transactions, Permissions permissions, Sources sources) {
        this.parts = parts;
        this.elections = new CoordinatorElections(
                Topic.GROUP_METADATA_TOPIC_NAME, parts.partitions(), this::elect, this::resign);
        this.transactions = transactions;
        this.config = new GroupCoordinatorConfig(parts.config());
        this.groupConfigs = sources.configs;
        this.metadataThread = Threads.pool("group-coordinator-metadata", 1, METADATA_QUEUE_LENGTH);
        this.loaderThread = Threads.pool("group-coordinator-load", 1, METADATA_QUEUE_LENGTH);
        this.commits = new WaitingCommits(parts.time()::nanoseconds);
        this.service = buildService(permissions, sources);
        this.deletedOffsets = new DeletedTopicOffsets(parts, service);
    }

    /**
     * Starts the coordinator and elects it for every partition that is open. Call it before the first partition is opened or
     * after: both are seen. The caller closes what this returns before it closes the partitions.
     *
     * @param transactions asked before offsets are committed as part of a transaction
     * @param permissions asked for the topics that a member's pattern may mean
     */
    public static GroupCoordination start(
            CoordinatorParts parts, TransactionVerifier transactions, Permissions permissions, Sources sources) {
        GroupCoordination coordination = new GroupCoordination(parts, transactions, permissions, sources);
        coordination.begin();
        return coordination;
    }

    private GroupCoordinatorService buildService(Permissions permissions, Sources sources) {
        return new GroupCoordinatorService.Builder(parts.nodeId(), config)
                .withTime(parts.time())
                .withTimer(new SystemTimerReaper("group-coordinator-reaper", new SystemTimer("group-coordinator")))
                .withLoader(new LogCoordinatorLoader<>(
                        elections, new GroupCoordinatorRecordSerde(), loaderThread, parts.scheduler(), parts.time()))
                .withWriter(new LogPartitionWriter(
                        parts.partitions(), parts.topicConfigs(), transactions, elections::onFailed, commits::urgency))
                .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(parts.metrics()))
                .withGroupCoordinatorMetrics(new GroupCoordinatorMetrics(parts.registry(), parts.metrics()))
                .withGroupConfigManager(groupConfigs)
                .withPersister(sources.persister)
                .withAuthorizerPlugin(permissions.plugin())
                .withPartitionMetadataClient(sources.partitionEnds)
                .build();
    }

    private void begin() {
        service.startup(this::offsetsTopicPartitions);
        parts.metadata().addListener(this::enqueueMetadata);
        elections.whenLoaded(parts.waits()::wake);
        elections.follow(offsetsTopicPartitions());
    }

    /** The coordinator's own interface, for the handlers of the group APIs. */
    public GroupCoordinator coordinator() {
        return service;
    }

    WaitingCommits commits() {
        return commits;
    }

    /**
     * Postpones a request while its coordinator loads. A load from the object store takes longer than Kafka's from a local disk, and would
     * use up the retries of clients such as KafkaJS and librdkafka.
     */
    RequestHandler afterLoad(Function<KafkaRequest, String> groupId, RequestHandler next) {
        return request -> {
            int partition = service.partitionFor(groupId.apply(request));
            parts.waits().postpone(request, () -> elections.isLoading(partition), () -> next.handle(request));
        };
    }

    DeletedTopicOffsets deletedOffsets() {
        return deletedOffsets;
    }

    StreamsTopics newStreamsTopics(TopicControllers controllers) {
        return new StreamsTopics(controllers, parts.time());
    }

    /** The broker's configuration of groups. */
    public GroupCoordinatorConfig config() {
        return config;
    }

    /** Configurations that {@code __consumer_offsets} must be created with. */
    public Map<String, String> offsetsTopicConfigs() {
        return service.groupMetadataTopicConfigs();
    }

    /** Partitions of {@code __consumer_offsets} as created, or as they will be. */
    private int offsetsTopicPartitions() {
        TopicImage topic = parts.metadata().image().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME);
        return topic == null
                ? config.offsetsTopicPartitions()
                : topic.partitions().size();
    }

    private void enqueueMetadata(MetadataDelta delta, MetadataImage image) {
        if (!closed) {
            deletedOffsets.onChange(delta, image);
            metadataThread.execute(() -> onMetadata(delta, image));
        }
    }

    private void onMetadata(MetadataDelta delta, MetadataImage image) {
        if (closed) {
            return;
        }
        try {
            publishMetadata(delta, image);
        } catch (CoordinatorNotAvailableException e) {
            LOG.debug("The group coordinator shut down before it applied the metadata image", e);
        } catch (RuntimeException e) {
            LOG.error("The group coordinator failed to apply the metadata image at offset {}", image.offset(), e);
        }
    }

    private void publishMetadata(MetadataDelta delta, MetadataImage image) {
        if (delta.configsDelta() != null) {
            delta.configsDelta().changes().keySet().stream()
                    .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
                    .forEach(resource -> service.updateGroupConfig(
                            resource.name(), image.configs().configProperties(resource)));
        }
        service.onMetadataUpdate(delta, image);
    }

    private void elect(int partition, int leaderEpoch) {
        if (!closed) {
            service.onElection(partition, leaderEpoch);
            deletedOffsets.onElected(partition);
        }
    }

    /** The coordinator unloads the state of epochs older than the one it is given, and keeps state loaded by a newer election. */
    private void resign(int partition, int leaderEpoch) {
        if (closed) {
            return;
        }
        service.onResignation(partition, OptionalInt.of(leaderEpoch + 1));
    }

    /** Stops the coordinator and its threads. Requests in flight get an error response. */
    @Override
    public void close() {
        closed = true;
        Waiting.forAMoment(Duration.ofSeconds(1), afterImageUpdates());
        service.shutdown();
        Threads.stop(metadataThread, STOP_TIMEOUT);
        Threads.stop(loaderThread, STOP_TIMEOUT);
    }

    /** The runtime logs an error for each partition whose update is still queued at its shutdown. A listing queues behind all of them. */
    private CompletableFuture<?> afterImageUpdates() {
        return CompletableFuture.completedFuture(new ListGroupsRequestData().setStatesFilter(List.of("Dead")))
                .thenComposeAsync(
                        request -> service.listGroups(new InternalCall(ApiKeys.LIST_GROUPS), request), metadataThread);
    }
}
