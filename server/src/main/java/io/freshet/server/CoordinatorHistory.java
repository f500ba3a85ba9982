// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Keeps the newest offset commits and transaction states from log compaction until all brokers have uploaded the records of that time. The
 * restore of a backup compares them; see recovery/design/restored-points.md.
 */
public final class CoordinatorHistory {
    private static final long UPLOAD_MS = 10_000;

    private CoordinatorHistory() {}

    /** The time within which a working broker uploads a record. */
    public static long durationMs(ServerConfig config) {
        return 2 * Math.min(Integer.MAX_VALUE, config.kafka().getLong(FreshetKeys.STORAGE_UPLOAD_INTERVAL_MS))
                + UPLOAD_MS;
    }

    /** The configuration of a topic for the log cleaner. The topic's own time limits take precedence. */
    static LogConfig keep(long durationMs, String topic, LogConfig config) {
        long lagMs = Math.min(durationMs, Math.min(config.segmentMs, config.maxCompactionLagMs));
        boolean isKept =
                topic.equals(Topic.GROUP_METADATA_TOPIC_NAME) || topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
        if (!isKept || lagMs <= config.compactionLagMs) {
            return config;
        }
        Map<String, Object> values = new HashMap<>(config.originals());
        values.put(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, lagMs);
        return new LogConfig(values, config.overriddenConfigs);
    }
}
