// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.api.AdvertisedLeaders;
import io.freshet.broker.api.AdvertisedLeaders.View;
import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.KRaftMetadataCache;

/** Returns broker and topic metadata, and starts creating requested topics where that is allowed. */
final class MetadataHandler implements RequestHandler {
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 12;
    private static final int FIRST_VERSION_WITH_LISTENER_ERRORS = 6;
    private static final int FIRST_VERSION_WITH_OPERATIONS = 8;
    private static final int LAST_VERSION_WITH_CLUSTER_OPERATIONS = 10;

    /** These have no name, and Kafka's response takes cubic time to insert equal names. An error response does too. */
    private static final int MAX_UNKNOWN_IDS = 1_000;

    private final String clusterId;
    private final AdvertisedLeaders leaders;
    private final BrokerConfigs configs;
    private final TopicAutoCreation autoCreation;
    private final Permissions permissions;

    MetadataHandler(
            String clusterId,
            AdvertisedLeaders leaders,
            BrokerConfigs configs,
            TopicAutoCreation autoCreation,
            Permissions permissions) {
        this.clusterId = clusterId;
        this.leaders = leaders;
        this.configs = configs;
        this.autoCreation = autoCreation;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        MetadataRequest body = (MetadataRequest) request.body();
        checkNamesAndIds(body, request.header().apiVersion());
        List<Integer> failing =
                leaders.failingLeaders(() -> wantedTopics(leaders.view().cache(), body, new ArrayList<>()));
        leaders.afterFailover(request, failing, () -> respond(request, body, leaders.view()));
    }

    private void respond(KafkaRequest request, MetadataRequest body, View view) {
        KRaftMetadataCache cache = view.cache();
        short version = request.header().apiVersion();
        ListenerName listener = new ListenerName(request.listenerName());
        List<MetadataResponseTopic> topics = new ArrayList<>();
        Set<String> wanted = wantedTopics(cache, body, topics);
        if (topics.size() > MAX_UNKNOWN_IDS) {
            request.disconnect("the Metadata request has more than " + MAX_UNKNOWN_IDS + " unknown topic ids");
            return;
        }
        List<MetadataResponseTopic> hidden = hide(cache, request, body, wanted);
        List<MetadataResponseTopic> described = describe(view, request, body, wanted, listener);
        if (version >= FIRST_VERSION_WITH_OPERATIONS && body.data().includeTopicAuthorizedOperations()) {
            described.forEach(topic -> topic.setTopicAuthorizedOperations(
                    permissions.operations(request, ResourceType.TOPIC, topic.name())));
        }
        topics.addAll(described);
        topics.addAll(hidden);
        request.respond(MetadataResponse.prepareResponse(
                version,
                0,
                view.brokers(listener),
                clusterId,
                leaders.controllerId(view),
                topics,
                clusterOperations(request, body)));
    }

    private static void checkNamesAndIds(MetadataRequest body, short version) {
        if (body.isAllTopics() || version >= FIRST_VERSION_WITH_TOPIC_IDS) {
            return;
        }
        for (MetadataRequestTopic topic : body.data().topics()) {
            if (topic.name() == null) {
                throw new InvalidRequestException("Topic name can not be null for version " + version);
            }
            if (!topic.topicId().equals(Uuid.ZERO_UUID)) {
                throw new InvalidRequestException("Topic IDs are not supported in requests for version " + version);
            }
        }
    }

    /** Returns the requested topic names. Results for unknown topic ids are added to {@code unknown}. */
    @SuppressWarnings("ReferenceEquality")
    private Set<String> wantedTopics(
            KRaftMetadataCache cache, MetadataRequest body, List<MetadataResponseTopic> unknown) {
        if (body.isAllTopics()) {
            return permissions == Permissions.ALL ? cache.getAllTopics() : new HashSet<>(cache.getAllTopics());
        }
        Set<Uuid> ids = new HashSet<>(body.topicIds());
        ids.remove(Uuid.ZERO_UUID);
        if (ids.isEmpty()) {
            return new HashSet<>(body.topics());
        }
        Set<String> names = new HashSet<>();
        for (Uuid id : ids) {
            cache.getTopicName(id)
                    .ifPresentOrElse(
                            names::add,
                            () -> unknown.add(
                                    error(Errors.UNKNOWN_TOPIC_ID, null).setTopicId(id)));
        }
        return names;
    }

    /**
     * Removes from {@code wanted} the topics that the caller may not describe or, if they would be auto-created, may not create. Explicitly
     * requested topics get an error that does not reveal whether they exist.
     */
    @SuppressWarnings("ReferenceEquality")
    private List<MetadataResponseTopic> hide(
            KRaftMetadataCache cache, KafkaRequest request, MetadataRequest body, Set<String> wanted) {
        if (permissions == Permissions.ALL) {
            return List.of();
        }
        if (body.isAllTopics()) {
            wanted.removeIf(topic -> !permissions.shows(request, AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
            return List.of();
        }
        boolean isById = body.topicIds().stream().anyMatch(id -> !id.equals(Uuid.ZERO_UUID));
        boolean mayCreate = !configs.isAutoCreateEnabled()
                || !body.allowAutoTopicCreation()
                || permissions.shows(request, AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        List<MetadataResponseTopic> hidden = new ArrayList<>();
        wanted.removeIf(topic -> {
            if (!permissions.allows(request, AclOperation.DESCRIBE, ResourceType.TOPIC, topic)) {
                hidden.add(
                        isById
                                ? error(Errors.TOPIC_AUTHORIZATION_FAILED, null).setTopicId(cache.getTopicId(topic))
                                : error(Errors.TOPIC_AUTHORIZATION_FAILED, topic)
                                        .setIsInternal(false));
                return true;
            }
            boolean isRejected = !mayCreate
                    && !cache.contains(topic)
                    && !permissions.allows(request, AclOperation.CREATE, ResourceType.TOPIC, topic);
            if (isRejected) {
                hidden.add(error(Errors.TOPIC_AUTHORIZATION_FAILED, topic));
            }
            return isRejected;
        });
        return hidden;
    }

    private List<MetadataResponseTopic> describe(
            View view, KafkaRequest request, MetadataRequest body, Set<String> wanted, ListenerName listener) {
        short version = request.header().apiVersion();
        List<MetadataResponseTopic> known = view.cache()
                .getTopicMetadata(wanted, listener, version == 0, version >= FIRST_VERSION_WITH_LISTENER_ERRORS);
        known.forEach(topic -> reportOffline(view, topic));
        if (known.size() == wanted.size() || body.isAllTopics()) {
            return known;
        }
        List<MetadataResponseTopic> topics = new ArrayList<>(known);
        Set<String> missing = new HashSet<>(wanted);
        known.forEach(topic -> missing.remove(topic.name()));
        boolean mayCreate = configs.isAutoCreateEnabled() && body.allowAutoTopicCreation();
        for (String topic : missing) {
            topics.add(missing(request, topic, mayCreate));
        }
        return topics;
    }

    /** An offline partition keeps its recorded leader, whereas in Kafka it has none. */
    private static void reportOffline(View view, MetadataResponseTopic topic) {
        for (MetadataResponsePartition partition : topic.partitions()) {
            int leaderId = partition.leaderId() >= 0
                    ? partition.leaderId()
                    : view.leaderId(topic.name(), partition.partitionIndex());
            partition.setIsrNodes(view.inSync(topic.name(), leaderId, partition.isrNodes()));
            if (view.isOffline(topic.name(), leaderId)) {
                partition.setLeaderId(MetadataResponse.NO_LEADER_ID).setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
            } else if (partition.offlineReplicas().contains(leaderId)) {
                partition.setOfflineReplicas(partition.offlineReplicas().stream()
                        .filter(id -> id != leaderId)
                        .toList());
            }
        }
    }

    private MetadataResponseTopic missing(KafkaRequest request, String topic, boolean mayCreate) {
        if (!Topic.isValid(topic)) {
            return error(Errors.INVALID_TOPIC_EXCEPTION, topic);
        }
        if (mayCreate && autoCreation.create(topic, request)) {
            AuditLog.changed(request, "asked for topic " + topic + ", which is created");
        }
        return error(Errors.UNKNOWN_TOPIC_OR_PARTITION, topic);
    }

    private static MetadataResponseTopic error(Errors error, @org.jspecify.annotations.Nullable String topic) {
        return new MetadataResponseTopic()
                .setErrorCode(error.code())
                .setName(topic)
                .setIsInternal(topic != null && Topic.isInternal(topic));
    }

    private int clusterOperations(KafkaRequest request, MetadataRequest body) {
        short version = request.header().apiVersion();
        boolean isAsked = version >= FIRST_VERSION_WITH_OPERATIONS
                && version <= LAST_VERSION_WITH_CLUSTER_OPERATIONS
                && body.data().includeClusterAuthorizedOperations();
        return isAsked ? permissions.clusterOperations(request) : MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED;
    }
}
