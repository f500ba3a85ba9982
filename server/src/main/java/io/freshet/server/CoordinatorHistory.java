// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.storage.StreamStorage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Keeps the newest offset commits and transaction states from log compaction until all brokers have uploaded the records of that time. The
 * restore of a backup compares them; see recovery/design/restored-points.md.
 */
public final class CoordinatorHistory {
    private static final long UPLOAD_MS = 10_000;

    private static final long WATCH_PERIOD_MS = 1_000;

    /** Limits the growth of the topics, and thus the load time of coordinators, if a broker never returns. */
    private static final long MAX_HOLD_MS = 3_600_000;

    private static final List<String> TOPICS =
            List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME);

    private final long durationMs;
    private final LongSupplier wallMs;
    private final BooleanSupplier isAnyBehind;
    private volatile long heldUntilMs;

    CoordinatorHistory(long durationMs, LongSupplier wallMs, BooleanSupplier isAnyBehind) {
        this.durationMs = durationMs;
        this.wallMs = wallMs;
        this.isAnyBehind = isAnyBehind;
    }

    /** The time within which a working broker uploads a record. */
    public static long durationMs(ServerConfig config) {
        return 2 * Math.min(Integer.MAX_VALUE, config.kafka().getLong(FreshetKeys.STORAGE_UPLOAD_INTERVAL_MS))
                + UPLOAD_MS;
    }

    /** Reports {@link WalLanes#lateSinceMs} before other brokers can compact the records of that time. */
    static Scheduler.Cancellable watch(
            ServerConfig config, NodeRuntime runtime, StreamStorage streams, LongConsumer report) {
        long lateMs = durationMs(config) * 3 / 4;
        return runtime.scheduler().scheduleRepeatedly(WATCH_PERIOD_MS, () -> {
            long lagMs = streams.uploadLagMs();
            report.accept(lagMs > lateMs ? runtime.clock().wallMs() - lagMs : WalLanes.NOT_LATE);
        });
    }

    /** Whether the broker's uploads are overdue, or one of its processes has ended with records that are still only in a WAL. */
    public static boolean isBehind(Manifests manifests, MemberState member) {
        return (member.hasEnded()
                        ? member.lanes().mayHoldBlock()
                        : member.lanes().isLate())
                || manifests.wals(member.brokerId()).stream()
                        .anyMatch(wal ->
                                !wal.isFreed() && (member.hasEnded() || wal.registration() != member.brokerEpoch()));
    }

    /** Whether all brokers report overdue uploads, and neither topic has a time limit of its own. */
    public static boolean isKept(MetadataImage image) {
        return FreshetVersion.of(image) >= FreshetVersion.LATE_UPLOADS
                && TOPICS.stream()
                        .map(topic -> image.configs()
                                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                        .flatMap(configs -> Stream.of(
                                        TopicConfig.SEGMENT_MS_CONFIG, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG)
                                .map(configs::get))
                        .allMatch(limitMs -> limitMs == null || Long.parseLong(limitMs.trim()) >= MAX_HOLD_MS);
    }

    /** The configuration of a topic for the log cleaner. The topic's own time limits take precedence. */
    LogConfig keep(String topic, LogConfig config) {
        if (!TOPICS.contains(topic)) {
            return config;
        }
        long nowMs = wallMs.getAsLong();
        if (isAnyBehind.getAsBoolean()) {
            // A restarted broker needs this long to upload its WAL, or to report that it cannot.
            heldUntilMs = nowMs + durationMs;
        }
        long wantedMs = durationMs + (nowMs < heldUntilMs ? MAX_HOLD_MS : 0);
        long lagMs = Math.min(wantedMs, Math.min(config.segmentMs, config.maxCompactionLagMs));
        if (lagMs <= config.compactionLagMs) {
            return config;
        }
        Map<String, Object> values = new HashMap<>(config.originals());
        values.put(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, lagMs);
        return new LogConfig(values, config.overriddenConfigs);
    }
}
