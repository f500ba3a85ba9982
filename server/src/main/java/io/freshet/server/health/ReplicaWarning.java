// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.health.Problem;
import io.freshet.common.stream.WalPlacement;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.WalLanes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of topics that ask for more replicas than their WAL provides, unless the cluster has a single broker. Thread-safe. */
public final class ReplicaWarning {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaWarning.class);
    private static final int MAX_LISTED_TOPICS = 5;

    private final ServerConfig config;
    private final MetadataNode metadata;
    private final IntSupplier defaultMinInSync;

    /** @param configs the effective configuration of a topic, or the defaults if it does not exist */
    public ReplicaWarning(ServerConfig config, MetadataNode metadata, Function<String, LogConfig> configs) {
        this.config = config;
        this.metadata = metadata;
        this.defaultMinInSync = () -> configs.apply("").minInSyncReplicas;
    }

    /** The leader of a new topic's first partition logs the warning. */
    public void logForNewTopics() {
        AtomicBoolean isInitialImage = new AtomicBoolean(true);
        metadata.addListener((delta, image) -> {
            if (isInitialImage.getAndSet(false) || delta.topicsDelta() == null) {
                return;
            }
            delta.topicsDelta().createdTopicIds().stream()
                    .map(id -> image.topics().getTopic(id))
                    .filter(this::leadsFirstPartition)
                    .flatMap(topic -> shortfall(image, topic).stream())
                    .forEach(found -> LOG.warn("{}. {}", found.what(), found.advice()));
        });
    }

    private boolean leadsFirstPartition(@Nullable TopicImage topic) {
        PartitionRegistration first = topic == null ? null : topic.partitions().get(0);
        return first != null && first.leader == config.nodeId();
    }

    /** Examines every partition. */
    public List<Problem> problems() {
        MetadataImage image = metadata.image();
        return listed(image.topics().topicsById().values().stream()
                .flatMap(topic -> shortfall(image, topic).stream())
                .toList());
    }

    /** Each listed topic is a separate problem, because a user may be allowed to describe only some. Internal topics are last. */
    static List<Problem> listed(List<Problem> all) {
        List<Problem> problems = new ArrayList<>();
        all.stream()
                .sorted(Comparator.comparing((Problem found) -> Topic.isInternal(found.subject()))
                        .thenComparing(Problem::subject))
                .limit(MAX_LISTED_TOPICS)
                .forEach(found -> problems.add(found.ofTopic()));
        if (all.size() > MAX_LISTED_TOPICS) {
            problems.add(Problem.note(
                    "replicas",
                    "",
                    "In total, " + all.size() + " topics ask for more replicas than their WAL provides",
                    "See docs/get-started/choosing-a-wal.md"));
        }
        return problems;
    }

    private Optional<Problem> shortfall(MetadataImage image, TopicImage topic) {
        if (image.cluster().brokers().size() < 2) {
            return Optional.empty();
        }
        Map<String, String> configs =
                image.configs().configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        String ownMinInSync = configs.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
        int minInSync = ownMinInSync == null ? defaultMinInSync.getAsInt() : Integer.parseInt(ownMinInSync.trim());
        for (PartitionRegistration partition : topic.partitions().values()) {
            int factor = partition.replicas.length - partition.addingReplicas.length;
            List<String> lanes = metadata.manifests()
                    .member(partition.leader)
                    .map(MemberState::walLanes)
                    .orElse(List.of());
            String lane = lanes.isEmpty() ? "" : WalLanes.effective(lanes, configs.get(WalKeys.WAL_LANE));
            if (lane.equals(WalKeys.BLOCK)
                    && factor > 1
                    && config.walPathOf(partition.leader).isEmpty()) {
                return Optional.of(Problem.note(
                        "replicas",
                        topic.name(),
                        "Topic " + topic.name() + " has replication factor " + factor
                                + ", but the block WAL stores its most recent records on one disk",
                        WalLanes.isShared(lanes.get(0))
                                ? "Remove wal.lane from the topic, so that it uses the broker's default WAL"
                                : FailoverWarning.ADVICE));
            }
            if (lane.equals(WalKeys.EXPRESS)
                    && (factor > WalPlacement.EXPRESS_STORES || minInSync > WalPlacement.EXPRESS_QUORUM)
                    && hasReplicatedWal(partition.leader)) {
                return Optional.of(
                        Problem.note(
                                "replicas",
                                topic.name(),
                                "Topic " + topic.name() + " has replication factor " + factor
                                        + " and min.insync.replicas=" + minInSync
                                        + ", but the replicated WAL waits for two of three disks, so it tolerates only one failure, also with more voters or brokers",
                                "For the durability of the object store, set wal.lane=s3 on the topic. Otherwise, use at most 3 replicas and min.insync.replicas=2"));
            }
        }
        return Optional.empty();
    }

    private boolean hasReplicatedWal(int brokerId) {
        return metadata.manifests().wals(brokerId).stream()
                .anyMatch(wal -> !wal.isSealed() && wal.placement().isReplicated());
    }
}
