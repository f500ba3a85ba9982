// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import kafka.server.ReplicaManager;
import kafka.server.share.SharePartitionManager;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.apache.kafka.server.share.fetch.DelayedShareFetchPartitionKey;
import org.apache.kafka.server.share.metrics.ShareGroupMetrics;
import org.apache.kafka.server.share.session.ShareSessionCache;
import org.apache.kafka.server.share.session.ShareSessionKey;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka's share partitions of the logs that this broker leads, with the sessions of their consumers. Safe for use by many threads. */
final class SharePartitions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharePartitions.class);

    /** Of fetches from remote storage in Kafka's sense, which there are none of. */
    private static final long NO_REMOTE_WAIT_MS = 0;

    private final ReplicaManager waiting;
    private final ShareGroupMetrics metrics;
    private final BrokerTopicStats topicStats = new BrokerTopicStats(false);
    private final ShareGroupDLQManager deadLetters;
    private final ShareSessionCache sessions;
    private final SharePartitionManager manager;
    private final SessionConnections connections;

    SharePartitions(ShareParts parts) {
        ShareGroupConfig config = new ShareGroupConfig(parts.config());
        this.waiting = new ReplicaManager(
                new SystemTimer("share-fetch"),
                parts.nodeId(),
                config.shareFetchPurgatoryPurgeIntervalRequests(),
                parts.executor());
        this.metrics = new ShareGroupMetrics(parts.time());
        this.sessions = new ShareSessionCache(config.shareGroupMaxShareSessions());
        this.connections = new SessionConnections(sessions);
        ShareLogMetadata facts = new ShareLogMetadata(
                parts.partitions(),
                parts.executor(),
                parts.await(),
                id -> waiting.completeDelayedShareFetchRequest(new DelayedShareFetchPartitionKey(id)));
        ShareLogReader reader = new ShareLogReader(parts.partitions(), facts, parts.time());
        this.deadLetters = new DeadLetters(() -> parts.deadLetters().create(metrics, reader.forDeadLetters()));
        this.manager = new SharePartitionManager(
                waiting,
                reader,
                facts,
                waiting::completeDelayedShareFetchRequest,
                parts.time(),
                sessions,
                config.shareGroupRecordLockDurationMs(),
                config.shareGroupDeliveryCountLimit(),
                config.shareGroupPartitionMaxRecordLocks(),
                NO_REMOTE_WAIT_MS,
                parts.persister(),
                new ShareGroupConfigProvider(parts.groupConfigs()),
                metrics,
                topicStats,
                () -> parts.version().supportsShareGroupDLQ(),
                deadLetters);
    }

    SharePartitionManager manager() {
        return manager;
    }

    SessionConnections connections() {
        return connections;
    }

    /**
     * Rejects requests that Kafka's sessions would also reject, but would log as server errors.
     *
     * @param acknowledges whether the request acknowledges records
     * @throws InvalidRequestException if it acknowledges records while opening a session, which has none yet
     * @throws ShareSessionNotFoundException if it continues or closes a session that does not exist
     */
    void checkSession(String group, String member, int sessionEpoch, boolean acknowledges) {
        if (sessionEpoch != ShareRequestMetadata.INITIAL_EPOCH) {
            if (!hasSession(group, member)) {
                throw new ShareSessionNotFoundException("Member " + member + " of group " + group
                        + " has no share session on this broker. Open one with epoch 0.");
            }
        } else if (acknowledges) {
            throw new InvalidRequestException("A request that opens a share session must not contain acknowledgements");
        }
    }

    private boolean hasSession(String group, String member) {
        return sessions.get(new ShareSessionKey(group, member)) != null;
    }

    /** Called when the member reports that it has finished. Its connection may have closed already. */
    void release(String group, String member) {
        if (hasSession(group, member)) {
            manager.releaseSession(group, member);
        }
    }

    @Override
    public void close() {
        try (topicStats;
                metrics;
                waiting;
                manager) {
            deadLetters.stop();
        } catch (Exception e) {
            LOG.warn("Failed to close the share partitions cleanly", e);
        }
    }
}
