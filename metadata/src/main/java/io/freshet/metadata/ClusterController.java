// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.RetiredObject;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.metadata.balance.BalanceDescription;
import io.freshet.metadata.balance.LoadReport;
import io.freshet.metadata.command.AclCommandTypes;
import io.freshet.metadata.command.BalanceCommandTypes;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.command.BrokerCommandTypes.Process;
import io.freshet.metadata.command.CatalogCommandTypes;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.metadata.command.FeatureCommandTypes;
import io.freshet.metadata.command.MemberCommandTypes;
import io.freshet.metadata.command.QueryTypes;
import io.freshet.metadata.command.QuotaCommandTypes;
import io.freshet.metadata.command.RegistryCommandTypes;
import io.freshet.metadata.command.StreamCommandTypes;
import io.freshet.metadata.command.TopicCommandTypes;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.command.UserCommandTypes;
import io.freshet.metadata.command.WalCommandTypes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.requests.ApiError;

/**
 * Commands to the quorum, using Kafka's message types where Kafka has the operation. A future completes when the command is committed and
 * applied on this node; the result holds per-item failures as Kafka error codes. The future fails with UNAVAILABLE (no active controller
 * was found; nothing was done), THROTTLED (too many pending commands), FENCED (stale broker epoch), INVALID (also if the active
 * controller's version does not support the command) or INDETERMINATE (the outcome is unknown: leadership or a response was lost, or this
 * node did not apply the command in time). A node that is not the leader instead retries commands that are safe to retry. It does not retry
 * those that create, delete or alter topics and configurations.
 */
public interface ClusterController extends StateQueries {
    /** Makes topics and their streams; manual assignments and replication factors are accepted, owners are placed evenly. */
    default CompletableFuture<CreateTopicsResponseData> createTopics(
            CreateTopicsRequestData request, Set<String> describable) {
        return submit(TopicCommandTypes.CREATE_TOPICS, new TopicCommandTypes.CreateTopics(request, describable));
    }

    default CompletableFuture<Map<Uuid, ApiError>> deleteTopics(List<Uuid> topicIds) {
        return submit(TopicCommandTypes.DELETE_TOPICS, topicIds);
    }

    default CompletableFuture<List<CreatePartitionsTopicResult>> createPartitions(
            List<CreatePartitionsTopic> topics, boolean validateOnly) {
        return submit(
                TopicCommandTypes.CREATE_PARTITIONS, new TopicCommandTypes.CreatePartitions(topics, validateOnly));
    }

    /**
     * @param changes per resource: config name to operation and value (value null for DELETE)
     */
    default CompletableFuture<Map<ConfigResource, ApiError>> incrementalAlterConfigs(
            Map<ConfigResource, Map<String, ConfigChange>> changes, boolean validateOnly) {
        return submit(
                TopicCommandTypes.INCREMENTAL_ALTER_CONFIGS,
                new TopicCommandTypes.ConfigChanges(changes, validateOnly));
    }

    /** AlterConfigs, the older call that replaces a resource's whole configuration. */
    default CompletableFuture<Map<ConfigResource, ApiError>> legacyAlterConfigs(
            Map<ConfigResource, Map<String, String>> configs, boolean validateOnly) {
        return submit(
                TopicCommandTypes.LEGACY_ALTER_CONFIGS, new TopicCommandTypes.ConfigValues(configs, validateOnly));
    }

    /** Makes ACLs, by Kafka's rules; one that is there already counts as made. */
    default CompletableFuture<CreateAclsResponseData> createAcls(CreateAclsRequestData request) {
        return submit(AclCommandTypes.CREATE_ACLS, request);
    }

    /** Deletes the ACLs that match the filters and returns them. */
    default CompletableFuture<DeleteAclsResponseData> deleteAcls(DeleteAclsRequestData request) {
        return submit(AclCommandTypes.DELETE_ACLS, request);
    }

    /** Changes how much clients may use, by Kafka's rules. */
    default CompletableFuture<AlterClientQuotasResponseData> alterClientQuotas(AlterClientQuotasRequestData request) {
        return submit(QuotaCommandTypes.ALTER_CLIENT_QUOTAS, request);
    }

    /** Adds, changes and deletes SCRAM credentials. Each user succeeds or fails independently. */
    default CompletableFuture<AlterUserScramCredentialsResponseData> alterScramCredentials(
            AlterUserScramCredentialsRequestData request) {
        return submit(UserCommandTypes.ALTER_SCRAM_CREDENTIALS, request);
    }

    /** A block of producer ids for one broker. */
    default CompletableFuture<IdRange> allocateProducerIds(int brokerId, long brokerEpoch) {
        return submit(BrokerCommandTypes.ALLOCATE_PRODUCER_IDS, new Process(brokerId, brokerEpoch));
    }

    /**
     * Registers one process as broker {@code registration.brokerId()} under a new broker epoch: fences an older process of that id and
     * gives every partition it owns a new leader epoch. The broker stays fenced, and so gets no clients or new partitions, until a
     * {@link #heartbeat} reports that it is ready. Its session begins now.
     */
    default CompletableFuture<RegisteredBroker> registerBroker(BrokerSpec registration) {
        return submit(BrokerCommandTypes.REGISTER_BROKER, registration);
    }

    /** Reports what a controller process supports, once per start. Idempotent. */
    default CompletableFuture<Void> registerController(ControllerSpec registration) {
        return run(FeatureCommandTypes.REGISTER_CONTROLLER, registration);
    }

    /**
     * Forgets a controller that does not vote. Fails with Kafka's ControllerIdNotRegistered for an unknown one, InvalidRequest for one
     * that votes, UnsupportedVersion if the cluster's metadata version is too old.
     */
    default CompletableFuture<Void> unregisterController(int controllerId) {
        return run(FeatureCommandTypes.UNREGISTER_CONTROLLER, controllerId);
    }

    /**
     * Upgrades either all of the given features or none. The result gives the reason for a failure: a node is too old, a level is below the
     * current one, or a feature cannot be changed.
     */
    default CompletableFuture<ApiError> updateFeatures(UpdateFeaturesRequestData request) {
        return submit(FeatureCommandTypes.UPDATE_FEATURES, request);
    }

    /**
     * Extends a broker's session. Fails with UNAVAILABLE if this node is not the leader, and with FENCED if the registration is not the
     * latest. The response indicates whether the session had already ended, in which case the process must re-register. Completes when any
     * resulting change (unfencing, controlled shutdown) is committed and applied on this node, and otherwise does not wait for other
     * commands. Safe to retry.
     */
    default CompletableFuture<HeartbeatResponse> heartbeat(BrokerHeartbeat heartbeat) {
        return submit(MemberCommandTypes.HEARTBEAT, heartbeat);
    }

    /**
     * Reassigns replicas, with Kafka's rules and errors. A reassignment that changes the leader is pending until the leader has handed
     * over.
     */
    default CompletableFuture<AlterPartitionReassignmentsResponseData> alterPartitionReassignments(
            AlterPartitionReassignmentsRequestData request) {
        return submit(MemberCommandTypes.ALTER_PARTITION_REASSIGNMENTS, request);
    }

    /**
     * Preferred elections create pending reassignments, which the leaders complete. Unclean elections discard the records that only a dead
     * broker has.
     */
    default CompletableFuture<ElectLeadersResponseData> electLeaders(ElectLeadersRequestData request) {
        return submit(MemberCommandTypes.ELECT_LEADERS, request);
    }

    /**
     * Makes the targets the leaders of these partitions, under new leader epochs, and completes their pending reassignments. The broker
     * must have stopped the partitions and committed all of their records. The result indicates, in the order of {@code partitions},
     * whether each one moved. A partition that did not move (different leader, different leader epoch, target not serving) is unchanged. A
     * partition whose target is the broker itself stays there under a new leader epoch, so that an earlier command with an unknown outcome
     * can no longer take effect. Fails with FENCED if {@code brokerEpoch} is not the broker's current registration or its session has
     * ended, and with INVALID for more than 20,000 partitions.
     */
    default CompletableFuture<List<Boolean>> handOver(
            int brokerId, long brokerEpoch, List<PartitionHandOver> partitions) {
        return submit(
                MemberCommandTypes.HAND_OVER,
                new MemberCommandTypes.HandOver(new Process(brokerId, brokerEpoch), partitions));
    }

    /**
     * Sets whether the broker is drained. A drained broker gets no new partitions, and pending reassignments are created for those that it
     * leads. Idempotent; may fail with Kafka's BrokerIdNotRegisteredException.
     */
    default CompletableFuture<Void> drainBroker(int brokerId, boolean isDrained) {
        return run(MemberCommandTypes.DRAIN_BROKER, new MemberCommandTypes.Drain(brokerId, isDrained));
    }

    /**
     * How far the broker's block WAL has come, and which lanes may hold records of this registration by now. Without effect when its session
     * is over; FENCED if it is not the newest registration.
     */
    default CompletableFuture<Void> noteLanes(int brokerId, long brokerEpoch, WalLanes lanes) {
        return run(
                MemberCommandTypes.NOTE_LANES,
                new MemberCommandTypes.Lanes(new BrokerCommandTypes.Process(brokerId, brokerEpoch), lanes));
    }

    /** Forgets a broker that is gone; fails with Kafka's exceptions if it was never there or its session goes on. */
    default CompletableFuture<Void> unregisterBroker(int brokerId) {
        return run(MemberCommandTypes.UNREGISTER_BROKER, brokerId);
    }

    /**
     * What a broker has measured, for balancing: soft state of the active controller, not in the log. FENCED if
     * {@code brokerEpoch} is not the broker's present registration. May be repeated.
     */
    default CompletableFuture<Void> reportLoads(LoadReport report) {
        return run(BalanceCommandTypes.REPORT_LOADS, report);
    }

    /** How even the brokers are, what would move next and why, or why nothing does. Changes nothing. */
    default CompletableFuture<BalanceDescription> describeBalance() {
        return submit(BalanceCommandTypes.DESCRIBE_BALANCE, Done.DONE);
    }

    /** A block of object ids for one broker, never given out again. */
    default CompletableFuture<IdRange> reserveObjectIds(int count) {
        return submit(StreamCommandTypes.RESERVE_OBJECT_IDS, count);
    }

    /** Adds an object's segments to their manifests. Completes with the ids of the rejected streams. */
    default CompletableFuture<Set<Long>> commitObject(ObjectCommit commit) {
        return submit(StreamCommandTypes.COMMIT_OBJECT, commit);
    }

    /**
     * Compares and swaps segments per stream. Completes with the ids of the streams that were rejected because a removed segment does not
     * match the manifest (start, end, object) or the stream no longer exists. Objects without live segments are retired, including new
     * ones. Fails with INVALID, and changes nothing, if a stream's segments have gaps, do not cover the same offsets, or refer to an object
     * that is not listed or was never reserved. An empty segment is valid. A retry, which is recognized by its objects, returns the same
     * result as the first attempt while the inserted segments still exist.
     */
    default CompletableFuture<Set<Long>> replaceSegments(SegmentReplacement replacement) {
        return submit(StreamCommandTypes.REPLACE_SEGMENTS, replacement);
    }

    /**
     * Asks for the sole right to do a job for {@code durationMs} (at most an hour) from now, on the active controller's
     * clock; the holder may ask again before that. False if another broker has it. Not durable: a new controller knows of
     * none, so the job itself must be safe without.
     */
    default CompletableFuture<Boolean> leaseJob(String job, int brokerId, long brokerEpoch, long durationMs) {
        return submit(
                StreamCommandTypes.LEASE_JOB, new StreamCommandTypes.JobLease(job, brokerId, brokerEpoch, durationMs));
    }

    /** Moves a stream's start offset up and retires objects that no live segment names any more. */
    default CompletableFuture<Void> trimStream(long streamId, int leaderEpoch, long newStartOffset) {
        return run(StreamCommandTypes.TRIM_STREAM, new StreamCommandTypes.Trim(streamId, leaderEpoch, newStartOffset));
    }

    /** Forgets retired objects that are gone from the store. */
    default CompletableFuture<Void> forgetObjects(List<Long> objectIds) {
        return run(StreamCommandTypes.FORGET_OBJECTS, objectIds);
    }

    /**
     * An S3 WAL that its owner is about to write. FENCED unless {@code brokerEpoch} is the broker's present registration
     * and its WAL is neither sealed nor retired.
     */
    default CompletableFuture<Void> openWal(int brokerId, long brokerEpoch) {
        return run(WalCommandTypes.OPEN_WAL, new Process(brokerId, brokerEpoch));
    }

    /**
     * Seals the WAL; any node may do so. A retry with the same seal succeeds. Fails with INVALID for a different seal, a seal below the
     * trimmed position, or a WAL that is not open.
     */
    default CompletableFuture<Void> sealWal(WalSeal seal) {
        return run(WalCommandTypes.SEAL_WAL, seal);
    }

    /**
     * Registers a sealed S3 WAL that holds all records from the other WALs of a dead broker's registration, so that failover no longer has
     * to wait for the broker.
     *
     * @param brokerEpoch the registration that has ended; FENCED if it is not the broker's latest or has not ended
     * @param seal the seal of the WAL, under the broker's id and a later epoch that no registration uses. If there were no records, it has
     *     no streams and no WAL is registered. INVALID if other records were already imported
     */
    default CompletableFuture<Void> importWal(int brokerId, long brokerEpoch, WalSeal seal) {
        return run(WalCommandTypes.IMPORT_WAL, new WalCommandTypes.Import(new Process(brokerId, brokerEpoch), seal));
    }

    /**
     * Slots below {@code startSlot} are not needed any more; never moves back. While the WAL is open, FENCED unless
     * {@code brokerEpoch} is the broker's present registration, and UNAVAILABLE while that is fenced. Once it is sealed
     * anybody may ask, but only for all of it (the seal's end slot), and only when manifests reach every end that the seal
     * names, or the stream is gone: else INVALID, ask again later. Once it is retired, without effect.
     */
    default CompletableFuture<Void> trimWal(int brokerId, long brokerEpoch, long startSlot) {
        return run(WalCommandTypes.TRIM_WAL, new WalCommandTypes.Trim(new Process(brokerId, brokerEpoch), startSlot));
    }

    /**
     * Opens a WAL whose slots are in other stores than the cluster's, or replaces the marks of an open one if the placement's version
     * is higher. A change of marks fails with UNAVAILABLE while the owner is fenced.
     */
    default CompletableFuture<Void> placeWal(int brokerId, long walEpoch, WalPlacement placement) {
        return run(WalCommandTypes.PLACE_WAL, new WalCommandTypes.Place(new Process(brokerId, walEpoch), placement));
    }

    /** Forgets a sealed WAL, which can never be opened again; INVALID if it is still open. */
    default CompletableFuture<Void> retireWal(int brokerId, long brokerEpoch) {
        return run(WalCommandTypes.RETIRE_WAL, new Process(brokerId, brokerEpoch));
    }

    /**
     * Compares and sets entries of the catalog of tables. False, with nothing changed, if one is not as expected; true also if all
     * have their new values already. INVALID below {@link FreshetVersion#TABLES}.
     */
    default CompletableFuture<Boolean> swapCatalogEntries(List<CatalogCommandTypes.EntryChange> changes) {
        return submit(CatalogCommandTypes.SWAP_CATALOG_ENTRIES, changes);
    }

    /** The same for the entries of cluster links. INVALID below {@link FreshetVersion#LINKS}. */
    default CompletableFuture<Boolean> swapLinkEntries(List<CatalogCommandTypes.EntryChange> changes) {
        return submit(CatalogCommandTypes.SWAP_LINK_ENTRIES, changes);
    }

    /** Records the stamp unless its disk has a higher one. INVALID below {@link FreshetVersion#REPLICA_STAMPS}. */
    default CompletableFuture<Void> stampReplica(ReplicaStamp stamp) {
        return run(CatalogCommandTypes.STAMP_REPLICA, stamp);
    }

    /** Restores a deleted topic under a new ID. If it replaces another, that happens when the other has {@link MetadataNode#closed}. */
    default CompletableFuture<Void> undeleteTopic(UndoCommandTypes.Undelete request) {
        return run(UndoCommandTypes.UNDELETE_TOPIC, request);
    }

    /**
     * Applies those of the consecutive commits that continue the schema registry's revision, and returns the resulting revision.
     * They must be in the bucket. CORRUPT if one belongs to another history; INVALID below {@link FreshetVersion#REGISTRY}.
     */
    default CompletableFuture<Long> applyRegistryCommits(List<RegistryCommit> commits) {
        return submit(RegistryCommandTypes.APPLY_REGISTRY_COMMITS, commits);
    }

    /**
     * From now on, producer IDs come from a higher {@link ProducerIdSpaces space} than that of another cluster's {@code foreignId}.
     * Returns an ID above all that this cluster has assigned in that space or a lower one. INVALID below {@link FreshetVersion#LINKS}.
     */
    default CompletableFuture<Long> skipProducerIds(long foreignId) {
        return submit(BrokerCommandTypes.SKIP_PRODUCER_IDS, foreignId);
    }

    /** Stores another cluster's SCRAM credentials, except those of users that already have one here. Returns the names of those users. */
    default CompletableFuture<List<String>> importScramCredentials(List<UserScramCredentialRecord> credentials) {
        return submit(UserCommandTypes.IMPORT_SCRAM_CREDENTIALS, credentials);
    }

    /**
     * A read barrier: when it completes, this node has applied everything that was committed anywhere before the call. Costs
     * one write of the log.
     */
    default CompletableFuture<Void> barrier() {
        return run(BrokerCommandTypes.BARRIER, Done.DONE);
    }

    @Override
    default CompletableFuture<ManifestPages> readManifests(ManifestQuery query) {
        return submit(QueryTypes.READ_MANIFESTS, query);
    }

    @Override
    default CompletableFuture<List<LiveObject>> readObjects(long afterObjectId, int limit) {
        return submit(QueryTypes.READ_OBJECTS, new QueryTypes.ObjectsAfter(afterObjectId, limit));
    }

    @Override
    default CompletableFuture<List<RetiredObject>> readRetiredObjects(int limit) {
        return submit(QueryTypes.READ_RETIRED_OBJECTS, limit);
    }

    @Override
    default CompletableFuture<List<ObjectState>> readObjectStates(List<Long> objectIds) {
        return submit(QueryTypes.READ_OBJECT_STATES, objectIds);
    }

    /** Submits one command. The methods above document each command; its type defines the id and the encoding. */
    <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request);

    private <Q> CompletableFuture<Void> run(CommandType<Q, Done> type, Q request) {
        return submit(type, request).thenAccept(done -> {});
    }

    /** One change to one configuration key. */
    record ConfigChange(
            org.apache.kafka.clients.admin.AlterConfigOp.OpType operation,
            @org.jspecify.annotations.Nullable String value) {}

    /**
     * A broker process that requests registration.
     *
     * @param incarnationId new for every process start
     * @param listeners listener name to advertised endpoint, in configuration order
     * @param rack rack or zone, null if unknown
     * @param lanes the WALs that may hold records that are not yet uploaded, and the block WAL that this process uses
     * @param versions the supported levels of {@link FreshetVersion}
     */
    record BrokerSpec(
            int brokerId,
            Uuid incarnationId,
            List<Endpoint> listeners,
            @org.jspecify.annotations.Nullable String rack,
            WalLanes lanes,
            FreshetVersion.Range versions) {
        /** One of this version. */
        public BrokerSpec(
                int brokerId,
                Uuid incarnationId,
                List<Endpoint> listeners,
                @org.jspecify.annotations.Nullable String rack,
                WalLanes lanes) {
            this(brokerId, incarnationId, listeners, rack, lanes, FreshetVersion.SUPPORTED);
        }

        /** A broker of the current version that does not report its block WAL. */
        public BrokerSpec(
                int brokerId,
                Uuid incarnationId,
                List<Endpoint> listeners,
                @org.jspecify.annotations.Nullable String rack,
                List<String> walLanes) {
            this(brokerId, incarnationId, listeners, rack, WalLanes.of(walLanes));
        }

        /** A broker without WAL lanes. */
        public BrokerSpec(
                int brokerId,
                Uuid incarnationId,
                List<Endpoint> listeners,
                @org.jspecify.annotations.Nullable String rack) {
            this(brokerId, incarnationId, listeners, rack, WalLanes.NONE);
        }
    }

    /**
     * A process that may vote.
     *
     * @param incarnationId new for every process start
     * @param listeners the controller listeners, as others reach them; none for a quorum of one for good
     * @param versions the levels of {@link FreshetVersion} that it knows
     */
    record ControllerSpec(int nodeId, Uuid incarnationId, List<Endpoint> listeners, FreshetVersion.Range versions) {}

    /**
     * A sign of life of one registration.
     *
     * @param appliedOffset how far the broker's own metadata are
     * @param isReady whether it can serve clients
     * @param wantsShutdown whether it asks to be relieved of what it leads, to stop then
     */
    record BrokerHeartbeat(
            int brokerId, long brokerEpoch, long appliedOffset, boolean isReady, boolean wantsShutdown) {}

    /**
     * @param isFenced whether the broker is still hidden from clients
     * @param mayShutDown whether it requested shutdown and either leads no partitions or no other broker can take them
     * @param isOver whether the session of this registration has ended permanently
     * @param sessionTimeoutMs how long the session lasts after the heartbeat arrives
     */
    record HeartbeatResponse(boolean isFenced, boolean mayShutDown, boolean isOver, long sessionTimeoutMs) {}

    /** A partition, led under {@code leaderEpoch} by the one who names it, and the broker that is to lead it next. */
    record PartitionHandOver(Uuid topicId, int partition, int leaderEpoch, int targetBrokerId) {}

    /** One advertised endpoint. */
    record Endpoint(String listenerName, String securityProtocol, String host, int port) {}

    /** The new registration: its epoch, and the log offset to wait for before serving. */
    record RegisteredBroker(long brokerEpoch, long offset) {}
}
