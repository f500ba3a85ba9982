// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.coordinator.CoordinatorElections;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.coordinator.LogCoordinatorLoader;
import io.freshet.broker.coordinator.LogPartitionWriter;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.undo.UndoState;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShardBuilder;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.coordinator.share.ShareCoordinator;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorRuntimeMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Kafka's share coordinator on this broker's partitions of {@code __share_group_state}. The coordinator is created when the first of
 * them opens here, or on first use. Thread-safe.
 */
public final class ShareCoordination implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShareCoordination.class);
    private static final int QUEUE = 1 << 16;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final CoordinatorParts parts;
    private final CoordinatorElections elections;
    private final ShareCoordinatorConfig config;
    private final Lazy<Running> running = new Lazy<>(this::begin, Running::close);

    private record Running(
            ShareCoordinatorService service,
            CoordinatorRuntime<ShareCoordinatorShard, CoordinatorRecord> runtime,
            ExecutorService metadata,
            ExecutorService loading) {
        /** The service gets an empty delta, because it would remove the state of topics that can be undeleted. */
        void publish(MetadataDelta delta, MetadataImage image, UndoState before, UndoState after) {
            try {
                service.onMetadataUpdate(
                        new MetadataDelta.Builder().setImage(image).build(),
                        DeletedTopicStates.withFormerIds(image, after));
                Set<Uuid> discarded = DeletedTopicStates.discarded(delta, before, after);
                if (!discarded.isEmpty()) {
                    runtime.scheduleWriteAllOperation(
                                    "on-topics-deleted", shard -> shard.maybeCleanupShareState(discarded))
                            .forEach(write -> write.exceptionally(error -> {
                                LOG.warn(
                                        "Failed to remove the share group state of the deleted topics {}: {}",
                                        discarded,
                                        error.toString());
                                return null;
                            }));
                }
            } catch (CoordinatorNotAvailableException e) {
                LOG.debug("The share coordinator shut down before it applied the metadata image", e);
            } catch (RuntimeException e) {
                LOG.error("The share coordinator failed to apply the metadata image at offset {}", image.offset(), e);
            }
        }

        void close() {
            service.shutdown();
            Threads.stop(metadata, STOP_TIMEOUT);
            Threads.stop(loading, STOP_TIMEOUT);
        }
    }

    private ShareCoordination(CoordinatorParts parts) {
        this.parts = parts;
        this.elections = new CoordinatorElections(
                Topic.SHARE_GROUP_STATE_TOPIC_NAME, parts.partitions(), this::elect, this::resign);
        this.config = new ShareCoordinatorConfig(parts.config());
    }

    /** Coordinates for every partition that is open here, and will be. The caller closes what this returns before the partitions. */
    public static ShareCoordination start(CoordinatorParts parts) {
        ShareCoordination coordination = new ShareCoordination(parts);
        coordination.elections.follow(coordination.partitionCount());
        return coordination;
    }

    private Running begin() {
        ExecutorService loading = Threads.pool("share-coordinator-load", 1, QUEUE);
        ExecutorService metadata = Threads.pool("share-coordinator-metadata", 1, QUEUE);
        Running started = service(loading, metadata);
        started.service.startup(this::partitionCount);
        AtomicReference<UndoState> seen = new AtomicReference<>(UndoState.NONE);
        parts.metadata().addListener((delta, image) -> {
            UndoState after = undo();
            UndoState before = seen.getAndSet(after);
            try {
                metadata.execute(() -> started.publish(delta, image, before, after));
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "Ignoring the metadata image at offset {} because the share coordinator has shut down",
                        image.offset());
            }
        });
        return started;
    }

    /** Builds the service like Kafka's builder, except for the logging of rejections. */
    private Running service(ExecutorService loading, ExecutorService background) {
        RejectionLog rejections = new RejectionLog(parts.time()::nanoseconds);
        String name = "ShareCoordinator id=" + parts.nodeId();
        LogContext log = rejections.context("[" + name + "] ");
        Timer timer = new SystemTimerReaper("share-coordinator-reaper", new SystemTimer("share-coordinator"));
        ShareCoordinatorRecordSerde records = new ShareCoordinatorRecordSerde();
        ShareCoordinatorMetrics metrics = new ShareCoordinatorMetrics(parts.metrics());
        CoordinatorRuntimeMetrics runtimeMetrics = new ShareCoordinatorRuntimeMetrics(parts.metrics());
        LogPartitionWriter writer = new LogPartitionWriter(
                parts.partitions(),
                parts.topicConfigs(),
                (producer, partitions, support) -> CompletableFuture.failedFuture(
                        new IllegalStateException("Share group state does not support transactional writes")),
                elections::onFailed);
        var runtime = new CoordinatorRuntime.Builder<ShareCoordinatorShard, CoordinatorRecord>()
                .withLogPrefix(name)
                .withLogContext(log)
                .withTime(parts.time())
                .withTimer(timer)
                .withEventProcessor(new MultiThreadedEventProcessor(
                        log,
                        "share-coordinator-event-processor-",
                        config.shareCoordinatorNumThreads(),
                        parts.time(),
                        runtimeMetrics))
                .withExecutorService(background)
                .withLoader(new LogCoordinatorLoader<>(elections, records, loading, parts.scheduler(), parts.time()))
                .withPartitionWriter(writer)
                .withCoordinatorShardBuilderSupplier(() -> new ShareCoordinatorShard.Builder(config) {
                    @Override
                    public CoordinatorShardBuilder<ShareCoordinatorShard, CoordinatorRecord> withLogContext(
                            LogContext context) {
                        return super.withLogContext(rejections.context(context.logPrefix()));
                    }
                })
                .withWriteTimeout(Duration.ofMillis(config.shareCoordinatorWriteTimeoutMs()))
                .withCoordinatorRuntimeMetrics(runtimeMetrics)
                .withCoordinatorMetrics(metrics)
                .withSerializer(records)
                .withCompression(Compression.of(config.shareCoordinatorStateTopicCompressionType())
                        .build())
                .withAppendLingerMs(config.shareCoordinatorAppendLingerMs())
                .withCachedBufferMaxBytesSupplier(config::shareCoordinatorCachedBufferMaxBytes)
                .build();
        return new Running(
                new ShareCoordinatorService(log, config, runtime, metrics, parts.time(), timer, writer),
                runtime,
                background,
                loading);
    }

    UndoState undo() {
        return parts.metadata().undo();
    }

    private void elect(int partition, int leaderEpoch) {
        running.get().service.onElection(partition, leaderEpoch);
    }

    /** What was loaded under an older epoch than the next one is dropped, what a newer election has loaded stays. */
    private void resign(int partition, int leaderEpoch) {
        running.ifCreated(created -> created.service.onResignation(partition, OptionalInt.of(leaderEpoch + 1)));
    }

    /** Kafka's coordinator, for requests of brokers; fails with COORDINATOR_NOT_AVAILABLE when this is closed. */
    ShareCoordinator coordinator() {
        return running.get().service;
    }

    /** The partition of {@code __share_group_state} that keeps the state of {@code key}. */
    public int partitionFor(SharePartitionKey key) {
        return coordinator().partitionFor(key);
    }

    /** Whether this broker leads that partition. */
    boolean isHere(SharePartitionKey key) {
        return parts.partitions()
                .log(new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, partitionFor(key)))
                .isPresent();
    }

    public ShareCoordinatorConfig config() {
        return config;
    }

    /** Configurations that {@code __share_group_state} must be created with. */
    public Map<String, String> topicConfigs() {
        return coordinator().shareGroupStateTopicConfigs();
    }

    /** Partitions of {@code __share_group_state} as created, or as they will be. */
    private int partitionCount() {
        TopicImage topic = parts.metadata().image().topics().getTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
        return topic == null
                ? config.shareCoordinatorStateTopicNumPartitions()
                : topic.partitions().size();
    }

    @Override
    public void close() {
        running.close();
    }
}
