// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.cleaning.CleaningConfig;
import io.freshet.broker.cleaning.LogCleaner;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.retention.Retention;
import io.freshet.broker.retention.RetentionGuard;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.Manifests;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.storage.StreamStorage;
import io.freshet.storage.compact.CompactionConfig;
import io.freshet.storage.compact.CompactionParts;
import io.freshet.storage.compact.CompactionService;
import io.freshet.storage.compact.Eraser;
import io.freshet.storage.compact.LedStream;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts log compaction, object compaction and erasure for the partitions that this broker leads, each on its own threads. */
record CompactionWiring(ServerConfig config, NodeRuntime runtime, Around around) {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionWiring.class);
    private static final int QUEUE = 4096;

    /** The opened parts of this broker that compaction reads and writes. */
    record Around(
            ObjectStore store,
            QuorumMetadata metadata,
            StreamStorage streams,
            RetentionGuard guard,
            long brokerEpoch) {}

    void start(
            Partitions partitions,
            Function<String, LogConfig> topicConfigs,
            AbstractConfig liveValues,
            OpenedParts opened) {
        Predicate<Partition> isBeingCleaned = startCleaning(partitions, topicConfigs, liveValues, opened);
        opened.add(
                "erasure",
                new Eraser(
                        compactionConfig(),
                        config.kafka().getLong(FreshetKeys.STORAGE_ERASURE_DEADLINE_MS),
                        parts("freshet-erasure", 1, around.streams::isOverloaded, opened),
                        new BrokerErasureScope(around.metadata.node(), config.nodeId(), partitions, isBeingCleaned)));
        boolean isEnabled = config.kafka().getBoolean(FreshetKeys.STORAGE_COMPACTION_ENABLE);
        if (!isEnabled) {
            LOG.warn(
                    "{} is false. No other broker compacts the partitions that this broker leads, so their metadata"
                            + " grows with every upload",
                    FreshetKeys.STORAGE_COMPACTION_ENABLE);
        }
        // A disabled service still counts its backlog.
        CompactionParts parts =
                parts("freshet-compaction", 1, () -> !isEnabled || around.streams.isOverloaded(), opened);
        opened.add(
                "object compaction",
                new CompactionService(
                        compactionConfig(),
                        parts,
                        () -> partitions.open().stream()
                                .map(partition -> led(
                                        partition,
                                        topicConfigs.apply(partition.id().topic()),
                                        () -> isBeingCleaned.test(partition)))
                                .toList()));
    }

    /** Returns whether a partition is being cleaned. */
    private Predicate<Partition> startCleaning(
            Partitions partitions,
            Function<String, LogConfig> topicConfigs,
            AbstractConfig liveValues,
            OpenedParts opened) {
        if (!new CleanerConfig(config.kafka()).enableCleaner) {
            return partition -> false;
        }
        CoordinatorHistory history = new CoordinatorHistory(
                CoordinatorHistory.durationMs(config), runtime.clock()::wallMs, this::isAnyBrokerBehind);
        LogCleaner cleaning = new LogCleaner(
                () -> CleaningConfig.of(new CleanerConfig(liveValues)),
                parts(
                        "freshet-cleaning",
                        Runtime.getRuntime().availableProcessors() + 1,
                        around.streams::isOverloaded,
                        opened),
                partitions::open,
                topic -> history.keep(topic, topicConfigs.apply(topic)),
                around.guard,
                around.streams::uploadNow);
        opened.add("log compaction", cleaning).start();
        return cleaning::isCleaning;
    }

    private boolean isAnyBrokerBehind() {
        Manifests manifests = around.metadata.node().manifests();
        return around.metadata.node().image().cluster().brokers().keySet().stream()
                .flatMap(id -> manifests.member(id).stream())
                .anyMatch(member -> CoordinatorHistory.isBehind(manifests, member));
    }

    private static LedStream led(Partition partition, LogConfig topic, BooleanSupplier isBeingCleaned) {
        return new LedStream(
                partition.streamId(),
                partition.logStartOffset(),
                partition.committedEndOffset(),
                Retention.maxDelayMs(topic),
                Retention.maxSegmentBytes(topic),
                isBeingCleaned);
    }

    private CompactionParts parts(String threadName, int threads, BooleanSupplier isPaused, OpenedParts opened) {
        ExecutorService thread = Threads.pool(threadName, threads, QUEUE);
        opened.add(threadName + " thread", () -> Threads.stop(thread, Duration.ofSeconds(10)));
        return new CompactionParts(
                around.store,
                around.metadata,
                around.metadata.node().controller()::replaceSegments,
                runtime.clock(),
                runtime.scheduler(),
                runtime.randomness(),
                thread,
                runtime.meters(),
                isPaused,
                config.kafka().getLong(FreshetKeys.STORAGE_ORPHAN_GRACE_MS),
                config.nodeId(),
                around.brokerEpoch);
    }

    private CompactionConfig compactionConfig() {
        var kafka = config.kafka();
        Long bytesPerSecond = kafka.getLong(FreshetKeys.STORAGE_COMPACTION_BYTES_PER_SECOND);
        return new CompactionConfig(
                kafka.getLong(FreshetKeys.STORAGE_COMPACTION_INTERVAL_MS),
                bytesPerSecond == null ? CompactionConfig.AUTOMATIC : bytesPerSecond,
                Math.min(
                        kafka.getLong(FreshetKeys.STORAGE_COMPACTION_MEMORY_BYTES),
                        java.lang.Runtime.getRuntime().maxMemory() / 4),
                kafka.getDouble(FreshetKeys.STORAGE_COMPACTION_MAX_WRITE_AMPLIFICATION),
                CompactionConfig.Shape.defaults());
    }
}
