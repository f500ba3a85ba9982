// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.api.TopicControllers;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.share.ShareCoordination;
import io.freshet.broker.transaction.TransactionSettings;
import io.freshet.metadata.ClusterController;
import io.freshet.protocol.KafkaRequest;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics on demand: for a client that requests a nonexistent topic, or for a coordinator that needs its state topic. The caller
 * does not wait and has to retry. Thread-safe; at most one creation per topic is in progress.
 */
public final class TopicAutoCreation {
    private static final Logger LOG = LoggerFactory.getLogger(TopicAutoCreation.class);
    private static final int TIMEOUT_MS = 30_000;

    /** One Metadata request can name any number of topics. The others are created when the client retries. */
    private static final int MAX_IN_FLIGHT = 1_000;

    private final TopicControllers controllers;
    private final BrokerConfigs configs;
    private final Map<String, Supplier<CreatableTopic>> internalTopics;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    public TopicAutoCreation(
            TopicControllers controllers,
            BrokerConfigs configs,
            GroupCoordination groups,
            TransactionSettings transactions,
            ShareCoordination shares) {
        this.controllers = controllers;
        this.configs = configs;
        this.internalTopics = Map.of(
                Topic.GROUP_METADATA_TOPIC_NAME,
                () -> creatable(
                        Topic.GROUP_METADATA_TOPIC_NAME,
                        groups.config().offsetsTopicPartitions(),
                        groups.config().offsetsTopicReplicationFactor(),
                        groups.offsetsTopicConfigs()),
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                () -> creatable(
                        Topic.TRANSACTION_STATE_TOPIC_NAME,
                        transactions.topicPartitions(),
                        transactions.topicReplicationFactor(),
                        transactions.topicConfigs()),
                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                () -> creatable(
                        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                        shares.config().shareCoordinatorStateTopicNumPartitions(),
                        shares.config().shareCoordinatorStateTopicReplicationFactor(),
                        shares.topicConfigs()));
    }

    private static CreatableTopic creatable(
            String name, int partitions, short replicationFactor, Map<String, String> configs) {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor(replicationFactor);
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        return topic;
    }

    /** Begins to create {@code topic}, a valid name, unless it is being created already; returns at once whether it began. */
    public boolean create(String topic) {
        return submit(topic, controllers.direct());
    }

    private boolean submit(String topic, ClusterController controller) {
        if (!inFlight.add(topic)) {
            return false;
        }
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(creatable(topic));
        LOG.info("Auto-creating topic {}", topic);
        controller.createTopics(request, Set.of(topic)).whenComplete((response, error) -> {
            inFlight.remove(topic);
            report(topic, response, error);
        });
        return true;
    }

    /** The same for a client, if its quota has room for the partitions. */
    boolean create(String topic, KafkaRequest requester) {
        return inFlight.size() < MAX_IN_FLIGHT
                && !inFlight.contains(topic)
                && requester.mayChangePartitions(configs.partitionCount(creatable(topic)))
                && submit(topic, controllers.of(requester));
    }

    private static void report(String topic, @Nullable CreateTopicsResponseData response, @Nullable Throwable error) {
        if (response == null) {
            LOG.warn(
                    "Failed to auto-create topic {}; creation will be retried on the next request for it",
                    topic,
                    error);
            return;
        }
        response.topics().forEach(result -> {
            Errors code = Errors.forCode(result.errorCode());
            if (code != Errors.NONE && code != Errors.TOPIC_ALREADY_EXISTS) {
                LOG.warn("Failed to auto-create topic {}: {}: {}", topic, code, result.errorMessage());
            }
        });
    }

    private CreatableTopic creatable(String topic) {
        Supplier<CreatableTopic> internal = internalTopics.get(topic);
        if (internal != null) {
            return internal.get();
        }
        Integer partitions = configs.givenPartitionCount();
        Short replicationFactor = configs.givenReplicationFactor();
        return new CreatableTopic()
                .setName(topic)
                .setNumPartitions(partitions == null ? CreateTopicsRequest.NO_NUM_PARTITIONS : partitions)
                .setReplicationFactor(
                        replicationFactor == null ? CreateTopicsRequest.NO_REPLICATION_FACTOR : replicationFactor);
    }
}
