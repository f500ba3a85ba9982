// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static io.freshet.broker.authorization.GuardedRequests.SHARE_GROUP;
import static io.freshet.broker.authorization.GuardedRequests.TOPIC_NAME;
import static io.freshet.broker.authorization.GuardedRequests.cluster;
import static io.freshet.broker.authorization.GuardedRequests.row;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.protocol.Errors.CLUSTER_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.USER;

import io.freshet.broker.authorization.GuardedRequests.Need;
import io.freshet.broker.authorization.GuardedRequests.Row;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/** Of the cluster, its users and its brokers. */
final class GuardedClusterRequests {
    private GuardedClusterRequests() {}

    static List<Row> all() {
        List<ApiMessage> altering = List.of(
                new CreateAclsRequestData()
                        .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                .setResourceType(TOPIC.code())
                                .setResourceName(TOPIC_NAME)
                                .setPrincipal("User:x")
                                .setHost("*")
                                .setOperation(READ.code())
                                .setPermissionType(AclPermissionType.ALLOW.code()))),
                new DeleteAclsRequestData()
                        .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                .setResourceTypeFilter(TOPIC.code())
                                .setOperation(READ.code())
                                .setPermissionType(AclPermissionType.ALLOW.code()))),
                new ElectLeadersRequestData(),
                new AlterUserScramCredentialsRequestData()
                        .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                .setName("x")
                                .setMechanism((byte) 1))),
                new AlterPartitionReassignmentsRequestData(),
                new UnregisterBrokerRequestData(),
                new UnregisterControllerRequestData(),
                new AlterReplicaLogDirsRequestData()
                        .setDirs(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirCollection(List.of(
                                        new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                                                .setPath("memory:")
                                                .setTopics(
                                                        new AlterReplicaLogDirsRequestData
                                                                .AlterReplicaLogDirTopicCollection(List.of(
                                                                        new AlterReplicaLogDirsRequestData
                                                                                        .AlterReplicaLogDirTopic()
                                                                                .setName(TOPIC_NAME)
                                                                                .setPartitions(List.of(0)))
                                                                .iterator())))
                                .iterator())),
                new UpdateFeaturesRequestData(),
                new AddRaftVoterRequestData(),
                new RemoveRaftVoterRequestData());
        List<Row> rows = new ArrayList<>();
        List<ApiMessage> ofBrokers = List.of(
                new InitializeShareGroupStateRequestData()
                        .setGroupId(SHARE_GROUP)
                        .setTopics(List.of(new InitializeShareGroupStateRequestData.InitializeStateData()
                                .setPartitions(List.of(new InitializeShareGroupStateRequestData.PartitionData())))),
                new ReadShareGroupStateRequestData()
                        .setGroupId(SHARE_GROUP)
                        .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                                .setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData())))),
                new WriteShareGroupStateRequestData()
                        .setGroupId(SHARE_GROUP)
                        .setTopics(List.of(new WriteShareGroupStateRequestData.WriteStateData()
                                .setPartitions(List.of(new WriteShareGroupStateRequestData.PartitionData())))),
                new DeleteShareGroupStateRequestData()
                        .setGroupId(SHARE_GROUP)
                        .setTopics(List.of(new DeleteShareGroupStateRequestData.DeleteStateData()
                                .setPartitions(List.of(new DeleteShareGroupStateRequestData.PartitionData())))),
                new ReadShareGroupStateSummaryRequestData()
                        .setGroupId(SHARE_GROUP)
                        .setTopics(List.of(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                                .setPartitions(List.of(new ReadShareGroupStateSummaryRequestData.PartitionData())))));
        ofBrokers.forEach(body -> rows.add(row(body, CLUSTER_AUTHORIZATION_FAILED, cluster(CLUSTER_ACTION))));
        altering.forEach(body -> rows.add(row(body, CLUSTER_AUTHORIZATION_FAILED, cluster(ALTER))));
        rows.add(row(new ApiVersionsRequestData(), 0, NONE));
        rows.add(row(new GetTelemetrySubscriptionsRequestData(), NONE));
        rows.add(row(new PushTelemetryRequestData(), NONE));
        rows.add(row(new SaslHandshakeRequestData(), NONE));
        rows.add(row(new SaslAuthenticateRequestData(), NONE));
        rows.add(row(
                new DescribeUserScramCredentialsRequestData()
                        .setUsers(List.of(new DescribeUserScramCredentialsRequestData.UserName().setName("x"))),
                CLUSTER_AUTHORIZATION_FAILED,
                cluster(DESCRIBE)));
        rows.add(row(
                new CreateDelegationTokenRequestData()
                        .setOwnerPrincipalType("User")
                        .setOwnerPrincipalName("x"),
                DELEGATION_TOKEN_AUTHORIZATION_FAILED,
                new Need(USER, "User:x", CREATE_TOKENS)));
        rows.add(row(new RenewDelegationTokenRequestData(), NONE)); // their handlers and the quorum look at the token
        rows.add(row(new ExpireDelegationTokenRequestData(), NONE));
        rows.add(row(new DescribeDelegationTokenRequestData(), NONE));
        rows.add(row(new DescribeClusterRequestData(), NONE));
        rows.add(row(new DescribeClientQuotasRequestData(), CLUSTER_AUTHORIZATION_FAILED, cluster(DESCRIBE_CONFIGS)));
        rows.add(row(
                new AlterClientQuotasRequestData()
                        .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                        .setEntityType("user")
                                        .setEntityName("x")))
                                .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                        .setKey("producer_byte_rate")
                                        .setValue(1)
                                        .setRemove(true))))),
                CLUSTER_AUTHORIZATION_FAILED,
                cluster(ALTER_CONFIGS)));
        rows.add(row(
                new DescribeAclsRequestData()
                        .setResourceTypeFilter(ResourceType.ANY.code())
                        .setPatternTypeFilter((byte) 1)
                        .setOperation(AclOperation.ANY.code())
                        .setPermissionType((byte) 1),
                CLUSTER_AUTHORIZATION_FAILED,
                cluster(DESCRIBE)));
        rows.add(row(new DescribeQuorumRequestData(), CLUSTER_AUTHORIZATION_FAILED, cluster(DESCRIBE)));
        rows.add(row(new DescribeLogDirsRequestData(), CLUSTER_AUTHORIZATION_FAILED, cluster(DESCRIBE)));
        rows.add(row(new ListPartitionReassignmentsRequestData(), CLUSTER_AUTHORIZATION_FAILED, cluster(DESCRIBE)));
        rows.add(row(new ListConfigResourcesRequestData(), CLUSTER_AUTHORIZATION_FAILED, cluster(DESCRIBE_CONFIGS)));
        return rows;
    }
}
