// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
import org.apache.kafka.server.share.session.ShareSession;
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

    /** Kafka's cache closes only the last session of a connection, and would keep the others forever. Guarded by this object. */
    private final Map<String, Set<ShareSessionKey>> sessionsByConnection = new HashMap<>();

    SharePartitions(ShareParts parts) {
        ShareGroupConfig config = new ShareGroupConfig(parts.config());
        this.waiting = new ReplicaManager(
                new SystemTimer("share-fetch"),
                parts.nodeId(),
                config.shareFetchPurgatoryPurgeIntervalRequests(),
                parts.executor());
        this.metrics = new ShareGroupMetrics(parts.time());
        this.sessions = new ShareSessionCache(config.shareGroupMaxShareSessions());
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

    /** Records a new session. Returns true if it is the connection's first, so that the caller must arrange for {@link #disconnected}. */
    synchronized boolean opened(String connectionId, String group, String member) {
        boolean isFirst = !sessionsByConnection.containsKey(connectionId);
        Set<ShareSessionKey> keys = sessionsByConnection.computeIfAbsent(connectionId, any -> new HashSet<>());
        keys.removeIf(key -> !isOpenOn(connectionId, key));
        keys.add(new ShareSessionKey(group, member));
        return isFirst;
    }

    /** What a consumer had acquired is given to others when its connection ends. */
    void disconnected(String connectionId) {
        Set<ShareSessionKey> keys;
        synchronized (this) {
            keys = Objects.requireNonNull(sessionsByConnection.remove(connectionId));
        }
        sessions.connectionDisconnectListener().onDisconnect(connectionId);
        for (ShareSessionKey key : keys) {
            if (isOpenOn(connectionId, key)) {
                manager.releaseSession(key.groupId(), key.memberId());
            }
        }
    }

    private boolean isOpenOn(String connectionId, ShareSessionKey key) {
        ShareSession session = sessions.get(key);
        return session != null && session.connectionId().equals(connectionId);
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
