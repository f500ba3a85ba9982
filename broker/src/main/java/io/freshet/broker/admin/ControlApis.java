// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.ApiVersionsHandler;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.SupportedFeatures;
import io.freshet.broker.api.TopicControllers;
import io.freshet.broker.authentication.AuthenticationApis;
import io.freshet.broker.authentication.TokenApis;
import io.freshet.broker.authorization.AclApis;
import io.freshet.broker.coordinator.FindCoordinatorHandler;
import io.freshet.broker.coordinator.FindCoordinatorHandler.Keys;
import io.freshet.broker.group.GroupApis;
import io.freshet.broker.quota.QuotaApis;
import io.freshet.broker.transaction.TransactionApis;
import io.freshet.broker.transaction.TransactionCoordination;
import io.freshet.metadata.ClusterController;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.share.SharePartitionKey;

/** Registers every API of this broker that does not move records: versions, metadata, topics, configurations, groups. */
public final class ControlApis {
    private ControlApis() {}

    /** A cache that follows {@code metadata}'s image, as it is at this call and at every change. */
    public static KRaftMetadataCache cacheOf(int nodeId, MetadataNode metadata) {
        KRaftMetadataCache cache = new KRaftMetadataCache(nodeId, () -> KRaftVersion.LATEST_PRODUCTION);
        metadata.addListener((delta, image) -> cache.setImage(image));
        return cache;
    }

    /**
     * Adds what tools ask controllers, with {@code --bootstrap-controller}: configurations, and changes, which any node passes on
     * to the one that leads.
     *
     * @param configs the controller's own, with the dynamic ones of {@code metadata}
     */
    public static void registerForControllers(
            ApiRouter router, BrokerConfigs configs, MetadataNode metadata, Permissions permissions) {
        int nodeId = configs.nodeId();
        ClusterController controller = metadata.controller();
        TopicControllers topics = new TopicControllers(controller);
        KRaftMetadataCache cache = cacheOf(nodeId, metadata);
        router.register(ApiKeys.DELETE_TOPICS, new DeleteTopicsHandler(topics, metadata, cache, configs, permissions));
        router.register(
                ApiKeys.DESCRIBE_CONFIGS,
                new DescribeConfigsHandler(cache, configs, new TopicConfigs(configs), permissions, metadata::undo));
        TopicKeyAuthorization featureKeys = new TopicKeyAuthorization(metadata, permissions, configs);
        new TopicApis(topics, cache, configs, permissions, featureKeys).register(router);
        new AlterConfigsApis(configs, topics, permissions, featureKeys).register(router);
        new MoveApis(controller, metadata).register(router);
        new AclApis(metadata, permissions).register(router);
        new QuotaApis(metadata).register(router);
        AuthenticationApis.registerUsers(router, controller, metadata::image);
        router.register(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(controller));
    }

    /**
     * Adds the control APIs to {@code router}. ApiVersions lists whatever is registered at the time of a request.
     *
     * @return where a feature restricts the changes of topics that these APIs accept
     */
    public static TopicControllers register(ApiRouter router, ControlParts parts) {
        int nodeId = parts.configs().nodeId();
        Permissions permissions = parts.permissions();
        KRaftMetadataCache cache = parts.cache();
        ClusterController controller = parts.metadata().controller();
        TopicControllers topics = new TopicControllers(controller);
        String clusterId = parts.metadata().clusterId();
        TopicAutoCreation autoCreation = new TopicAutoCreation(
                topics,
                parts.configs(),
                parts.groups(),
                parts.transactions().coordination().settings(),
                parts.shares());

        router.register(
                ApiKeys.API_VERSIONS,
                new ApiVersionsHandler(router, clusterId, nodeId, SupportedFeatures.ofThisVersion(), cache::features));
        router.register(
                ApiKeys.METADATA,
                new MetadataHandler(clusterId, parts.leaders(), parts.configs(), autoCreation, permissions));
        new ClusterApis(clusterId, parts.leaders(), parts.configs(), permissions).register(router);
        TopicKeyAuthorization featureKeys = new TopicKeyAuthorization(parts.metadata(), permissions, parts.configs());
        new TopicApis(topics, cache, parts.configs(), permissions, featureKeys).register(router);
        router.register(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(controller));
        new MoveApis(controller, parts.metadata()).register(router);
        router.register(
                ApiKeys.DELETE_TOPICS,
                new DeleteTopicsHandler(topics, parts.metadata(), cache, parts.configs(), permissions));
        router.register(
                ApiKeys.DESCRIBE_CONFIGS,
                new DescribeConfigsHandler(
                        cache, parts.configs(), parts.topicConfigs(), permissions, parts.metadata()::undo));
        new AlterConfigsApis(parts.configs(), topics, permissions, featureKeys).register(router);
        new AclApis(parts.metadata(), permissions).register(router);
        new QuotaApis(parts.metadata()).register(router);
        AuthenticationApis.registerAuthentication(router);
        AuthenticationApis.registerUsers(router, controller, parts.metadata()::image);
        new TokenApis(controller, parts.tokens(), permissions).register(router);
        router.register(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(cache, parts.configs()));
        Predicate<TopicPartition> isFollower = partition -> isFollower(nodeId, parts.metadata(), partition);
        router.register(
                ApiKeys.DESCRIBE_LOG_DIRS,
                new DescribeLogDirsHandler(
                        parts.storeName(),
                        () -> parts.metadata().image().topics(),
                        parts.partitions(),
                        isFollower,
                        () -> MemberState.isCordoned(parts.metadata().image(), nodeId),
                        parts.partitionSizeBytes()));
        router.register(
                ApiKeys.ALTER_REPLICA_LOG_DIRS,
                new AlterLogDirsHandler(parts.storeName(), parts.partitions(), isFollower));
        GroupCoordinator groups = parts.groups().coordinator();
        TransactionCoordination transactions = parts.transactions().coordination();
        router.register(
                ApiKeys.FIND_COORDINATOR,
                new FindCoordinatorHandler(
                        Map.of(
                                CoordinatorType.GROUP,
                                new Keys(
                                        Topic.GROUP_METADATA_TOPIC_NAME,
                                        groups::partitionFor,
                                        () -> autoCreation.create(Topic.GROUP_METADATA_TOPIC_NAME)),
                                CoordinatorType.TRANSACTION,
                                new Keys(
                                        Topic.TRANSACTION_STATE_TOPIC_NAME,
                                        transactions::partitionFor,
                                        () -> autoCreation.create(Topic.TRANSACTION_STATE_TOPIC_NAME)),
                                CoordinatorType.SHARE,
                                new Keys(
                                        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                                        key -> parts.shares().partitionFor(SharePartitionKey.getInstance(key)),
                                        () -> autoCreation.create(Topic.SHARE_GROUP_STATE_TOPIC_NAME))),
                        parts.leaders(),
                        permissions));
        GroupApis.register(router, parts.groups(), topics, cache, permissions);
        TransactionApis.register(router, parts.transactions(), cache, groups::partitionFor, permissions);
        return topics;
    }

    private static boolean isFollower(int nodeId, MetadataNode metadata, TopicPartition id) {
        TopicImage topic = metadata.image().topics().getTopic(id.topic());
        PartitionRegistration partition =
                topic == null ? null : topic.partitions().get(id.partition());
        return partition != null && partition.leader != nodeId && Replicas.contains(partition.replicas, nodeId);
    }
}
