// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static io.freshet.broker.authorization.GuardedRequests.GROUP_ID;
import static io.freshet.broker.authorization.GuardedRequests.TOPIC_NAME;
import static io.freshet.broker.authorization.GuardedRequests.cluster;
import static io.freshet.broker.authorization.GuardedRequests.group;
import static io.freshet.broker.authorization.GuardedRequests.row;
import static io.freshet.broker.authorization.GuardedRequests.topic;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.protocol.Errors.CLUSTER_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.freshet.broker.authorization.GuardedRequests.Need;
import io.freshet.broker.authorization.GuardedRequests.Row;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;

/** Of topics and configurations. */
final class GuardedTopicRequests {
    private GuardedTopicRequests() {}

    static List<Row> all() {
        return List.of(
                row(
                        new MetadataRequestData()
                                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(TOPIC_NAME))),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(DESCRIBE)),
                row(
                        new DescribeTopicPartitionsRequestData()
                                .setTopics(List.of(
                                        new DescribeTopicPartitionsRequestData.TopicRequest().setName(TOPIC_NAME))),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(DESCRIBE)),
                row(
                        new CreateTopicsRequestData()
                                .setTopics(new CreateTopicsRequestData.CreatableTopicCollection(
                                        List.of(new CreateTopicsRequestData.CreatableTopic()
                                                        .setName(TOPIC_NAME)
                                                        .setNumPartitions(1)
                                                        .setReplicationFactor((short) 1))
                                                .iterator())),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(CREATE)),
                row(
                        new CreatePartitionsRequestData()
                                .setTopics(new CreatePartitionsRequestData.CreatePartitionsTopicCollection(
                                        List.of(new CreatePartitionsRequestData.CreatePartitionsTopic()
                                                        .setName(TOPIC_NAME)
                                                        .setCount(1))
                                                .iterator())),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(ALTER)),
                row(
                        new DeleteTopicsRequestData()
                                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName("old"))),
                        TOPIC_AUTHORIZATION_FAILED,
                        new Need(TOPIC, "old", DELETE)),
                row(
                        new DescribeConfigsRequestData()
                                .setResources(List.of(configsOf(ConfigResource.Type.TOPIC, TOPIC_NAME))),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(DESCRIBE_CONFIGS)),
                row(
                        new DescribeConfigsRequestData()
                                .setResources(List.of(configsOf(ConfigResource.Type.GROUP, GROUP_ID))),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DESCRIBE_CONFIGS)),
                row(
                        new DescribeConfigsRequestData()
                                .setResources(List.of(configsOf(ConfigResource.Type.BROKER, "1"))),
                        CLUSTER_AUTHORIZATION_FAILED,
                        cluster(DESCRIBE_CONFIGS)),
                row(
                        alterConfigs(ConfigResource.Type.TOPIC, TOPIC_NAME),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(ALTER_CONFIGS)),
                row(
                        alterConfigs(ConfigResource.Type.GROUP, GROUP_ID),
                        GROUP_AUTHORIZATION_FAILED,
                        group(ALTER_CONFIGS)),
                row(alterConfigs(ConfigResource.Type.BROKER, ""), CLUSTER_AUTHORIZATION_FAILED, cluster(ALTER_CONFIGS)),
                row(
                        alterConfigs(ConfigResource.Type.BROKER_LOGGER, "1"),
                        CLUSTER_AUTHORIZATION_FAILED,
                        cluster(ALTER_CONFIGS)),
                row(
                        new AlterConfigsRequestData()
                                .setResources(new AlterConfigsRequestData.AlterConfigsResourceCollection(
                                        List.of(new AlterConfigsRequestData.AlterConfigsResource()
                                                        .setResourceType(ConfigResource.Type.TOPIC.id())
                                                        .setResourceName(TOPIC_NAME))
                                                .iterator())),
                        TOPIC_AUTHORIZATION_FAILED,
                        topic(ALTER_CONFIGS)));
    }

    private static DescribeConfigsRequestData.DescribeConfigsResource configsOf(ConfigResource.Type type, String name) {
        return new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name)
                .setConfigurationKeys(null);
    }

    private static IncrementalAlterConfigsRequestData alterConfigs(ConfigResource.Type type, String name) {
        return new IncrementalAlterConfigsRequestData()
                .setValidateOnly(true)
                .setResources(new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection(
                        List.of(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                        .setResourceType(type.id())
                                        .setResourceName(name))
                                .iterator()));
    }
}
