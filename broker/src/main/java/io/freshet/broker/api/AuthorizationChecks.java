// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import static io.freshet.broker.api.RequiredPermissions.cluster;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.freshet.protocol.KafkaRequest;
import io.freshet.rpc.EnvelopeProtocol;
import java.util.List;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupTopologyDescriptionUpdateRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permissions that each API requires, as in Kafka. An API without an entry cannot be registered, so an omission cannot leave it open to
 * all callers.
 */
public final class AuthorizationChecks {
    private static final short FIRST_ADD_PARTITIONS_OF_BROKERS = 4;

    private AuthorizationChecks() {}

    /** Of a listener for clients and other brokers. */
    public static AuthorizationCheck ofBroker(ApiKeys api) {
        return switch (api) {
            case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> AuthorizationCheck.OPEN;
            // Clients speak of themselves only.
            case GET_TELEMETRY_SUBSCRIPTIONS, PUSH_TELEMETRY -> AuthorizationCheck.OPEN;
            // Their handlers ask about each topic, group, configuration or token.
            case FETCH,
                    LIST_OFFSETS,
                    OFFSET_FOR_LEADER_EPOCH,
                    DELETE_RECORDS,
                    DESCRIBE_PRODUCERS,
                    METADATA,
                    DESCRIBE_TOPIC_PARTITIONS,
                    DESCRIBE_CLUSTER,
                    CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    FIND_COORDINATOR,
                    LIST_GROUPS,
                    DESCRIBE_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    STREAMS_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    DELETE_GROUPS,
                    OFFSET_FETCH,
                    DESCRIBE_TRANSACTIONS,
                    LIST_TRANSACTIONS,
                    CREATE_DELEGATION_TOKEN,
                    RENEW_DELEGATION_TOKEN,
                    EXPIRE_DELEGATION_TOKEN,
                    DESCRIBE_DELEGATION_TOKEN -> AuthorizationCheck.OPEN;
            // As these do, behind what stands here.
            case PRODUCE -> AuthorizationChecks::produce;
            case OFFSET_COMMIT ->
                group(
                        READ,
                        request -> ((OffsetCommitRequest) request.body()).data().groupId());
            case OFFSET_DELETE ->
                group(
                        DELETE,
                        request -> ((OffsetDeleteRequest) request.body()).data().groupId());
            case TXN_OFFSET_COMMIT -> AuthorizationChecks::commitInTransaction;
            case ADD_PARTITIONS_TO_TXN -> AuthorizationChecks::addPartitions;
            case JOIN_GROUP ->
                group(
                        READ,
                        request -> ((JoinGroupRequest) request.body()).data().groupId());
            case SYNC_GROUP ->
                group(
                        READ,
                        request -> ((SyncGroupRequest) request.body()).data().groupId());
            case HEARTBEAT ->
                group(
                        READ,
                        request -> ((HeartbeatRequest) request.body()).data().groupId());
            case LEAVE_GROUP ->
                group(
                        READ,
                        request -> ((LeaveGroupRequest) request.body()).data().groupId());
            case CONSUMER_GROUP_HEARTBEAT -> AuthorizationChecks::heartbeat;
            // The handlers of these ask about topics.
            case SHARE_GROUP_HEARTBEAT ->
                group(
                        READ,
                        request -> ((ShareGroupHeartbeatRequest) request.body())
                                .data()
                                .groupId());
            case SHARE_FETCH ->
                group(
                        READ,
                        request -> RequiredPermissions.named(
                                ((ShareFetchRequest) request.body()).data().groupId()));
            case SHARE_ACKNOWLEDGE ->
                group(
                        READ,
                        request -> RequiredPermissions.named(((ShareAcknowledgeRequest) request.body())
                                .data()
                                .groupId()));
            case ALTER_SHARE_GROUP_OFFSETS ->
                group(
                        READ,
                        request -> ((AlterShareGroupOffsetsRequest) request.body())
                                .data()
                                .groupId());
            case DELETE_SHARE_GROUP_OFFSETS ->
                group(
                        DELETE,
                        request -> ((DeleteShareGroupOffsetsRequest) request.body())
                                .data()
                                .groupId());
            case STREAMS_GROUP_HEARTBEAT ->
                group(
                        READ,
                        request -> ((StreamsGroupHeartbeatRequest) request.body())
                                .data()
                                .groupId());
            case STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE ->
                group(
                        READ,
                        request -> ((StreamsGroupTopologyDescriptionUpdateRequest) request.body())
                                .data()
                                .groupId());
            case INIT_PRODUCER_ID -> AuthorizationChecks::initProducerId;
            case ADD_OFFSETS_TO_TXN -> AuthorizationChecks::addOffsets;
            case END_TXN ->
                (request, permissions) -> RequiredPermissions.requireTransaction(
                        request,
                        permissions,
                        WRITE,
                        ((EndTxnRequest) request.body()).data().transactionalId());
            case INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY -> cluster(CLUSTER_ACTION);
            case WRITE_TXN_MARKERS -> cluster(ALTER, CLUSTER_ACTION);
            // Each command also has a permission of its own.
            case ENVELOPE ->
                (request, permissions) -> RequiredPermissions.requireCluster(
                        request,
                        permissions,
                        EnvelopeProtocol.OPERATOR_COMMAND.matches((EnvelopeRequest) request.body())
                                ? DESCRIBE
                                : CLUSTER_ACTION);
            case DESCRIBE_ACLS,
                    DESCRIBE_LOG_DIRS,
                    DESCRIBE_QUORUM,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    LIST_PARTITION_REASSIGNMENTS -> cluster(DESCRIBE);
            case CREATE_ACLS,
                    DELETE_ACLS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    ALTER_REPLICA_LOG_DIRS,
                    ALTER_USER_SCRAM_CREDENTIALS,
                    ELECT_LEADERS,
                    UNREGISTER_BROKER,
                    UNREGISTER_CONTROLLER,
                    UPDATE_FEATURES,
                    ADD_RAFT_VOTER,
                    REMOVE_RAFT_VOTER -> cluster(ALTER);
            case LIST_CONFIG_RESOURCES, DESCRIBE_CLIENT_QUOTAS -> cluster(DESCRIBE_CONFIGS);
            case ALTER_CLIENT_QUOTAS -> cluster(ALTER_CONFIGS);
            default -> throw missing(api);
        };
    }

    /**
     * Of a controller listener, which is for the cluster's nodes and for operators. Brokers send on what operators ask about the
     * quorum, after they have let them in themselves.
     */
    public static AuthorizationCheck ofController(ApiKeys api) {
        return switch (api) {
            case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> AuthorizationCheck.OPEN;
            case VOTE, BEGIN_QUORUM_EPOCH, END_QUORUM_EPOCH, FETCH, FETCH_SNAPSHOT, UPDATE_RAFT_VOTER, ENVELOPE ->
                cluster(CLUSTER_ACTION);
            case DESCRIBE_QUORUM -> cluster(CLUSTER_ACTION, DESCRIBE);
            case ADD_RAFT_VOTER, REMOVE_RAFT_VOTER -> cluster(CLUSTER_ACTION, ALTER);
            case DESCRIBE_CLUSTER -> cluster(ALTER);
            // What operators ask and change, as on brokers.
            case DESCRIBE_CONFIGS,
                    CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    LIST_PARTITION_REASSIGNMENTS,
                    ELECT_LEADERS,
                    UNREGISTER_BROKER,
                    UNREGISTER_CONTROLLER,
                    DESCRIBE_ACLS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    DESCRIBE_CLIENT_QUOTAS,
                    ALTER_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ALTER_USER_SCRAM_CREDENTIALS,
                    UPDATE_FEATURES -> ofBroker(api);
            default -> throw missing(api);
        };
    }

    private static IllegalArgumentException missing(ApiKeys api) {
        return new IllegalArgumentException("No authorization rule is defined for " + api + "; add one to "
                + AuthorizationChecks.class.getSimpleName());
    }

    private static AuthorizationCheck group(
            org.apache.kafka.common.acl.AclOperation operation,
            java.util.function.Function<KafkaRequest, String> groupOf) {
        return (request, permissions) ->
                RequiredPermissions.requireGroup(request, permissions, operation, groupOf.apply(request));
    }

    /** The transactional id is checked only for transactional records. Those without an id are rejected individually. */
    private static void produce(KafkaRequest request, Permissions permissions) {
        ProduceRequest body = (ProduceRequest) request.body();
        String id = body.transactionalId();
        if (id != null && RequestUtils.hasTransactionalRecords(body)) {
            RequiredPermissions.requireTransaction(request, permissions, WRITE, id);
        }
    }

    /** From version 4 on brokers ask, about what they have let in themselves. */
    private static void addPartitions(KafkaRequest request, Permissions permissions) {
        if (request.header().apiVersion() >= FIRST_ADD_PARTITIONS_OF_BROKERS) {
            RequiredPermissions.requireCluster(request, permissions, CLUSTER_ACTION);
        } else {
            String id = ((AddPartitionsToTxnRequest) request.body()).data().v3AndBelowTransactionalId();
            RequiredPermissions.requireTransaction(request, permissions, WRITE, id);
        }
    }

    private static void addOffsets(KafkaRequest request, Permissions permissions) {
        AddOffsetsToTxnRequestData body = ((AddOffsetsToTxnRequest) request.body()).data();
        RequiredPermissions.requireTransaction(request, permissions, WRITE, body.transactionalId());
        RequiredPermissions.requireGroup(request, permissions, READ, body.groupId());
    }

    private static void commitInTransaction(KafkaRequest request, Permissions permissions) {
        TxnOffsetCommitRequestData body = ((TxnOffsetCommitRequest) request.body()).data();
        RequiredPermissions.requireTransaction(request, permissions, WRITE, body.transactionalId());
        RequiredPermissions.requireGroup(request, permissions, READ, body.groupId());
    }

    /** A caller that may write to any topic may also write idempotently. */
    private static void initProducerId(KafkaRequest request, Permissions permissions) {
        InitProducerIdRequest body = (InitProducerIdRequest) request.body();
        String id = body.data().transactionalId();
        if (id == null) {
            if (!permissions.shows(request, IDEMPOTENT_WRITE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                    && !permissions.allowsSome(request, WRITE, ResourceType.TOPIC)) {
                RequiredPermissions.requireCluster(request, permissions, IDEMPOTENT_WRITE);
            }
            return;
        }
        RequiredPermissions.requireTransaction(request, permissions, WRITE, id);
        if (body.enable2Pc()) {
            RequiredPermissions.requireTransaction(request, permissions, TWO_PHASE_COMMIT, id);
        }
    }

    /** A member hears which partitions its topics have, so it must be allowed to see all of them. */
    private static void heartbeat(KafkaRequest request, Permissions permissions) {
        ConsumerGroupHeartbeatRequestData body = ((ConsumerGroupHeartbeatRequest) request.body()).data();
        RequiredPermissions.requireGroup(request, permissions, READ, body.groupId());
        List<String> topics = body.subscribedTopicNames();
        if (topics == null) {
            return;
        }
        for (String topic : topics) {
            if (!permissions.allows(request, DESCRIBE, ResourceType.TOPIC, topic)) {
                throw new TopicAuthorizationException(java.util.Set.of(topic));
            }
        }
    }
}
