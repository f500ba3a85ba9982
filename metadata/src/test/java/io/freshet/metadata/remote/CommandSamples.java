// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.RetiredObject;
import io.freshet.common.stream.SegmentCommit;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.SegmentReplacement.NewObject;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.ControllerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.freshet.metadata.ClusterController.PartitionHandOver;
import io.freshet.metadata.ClusterController.RegisteredBroker;
import io.freshet.metadata.ManifestPages;
import io.freshet.metadata.ManifestQuery;
import io.freshet.metadata.ObjectState;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.ReplicaStamp;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.balance.BalanceDescription;
import io.freshet.metadata.balance.BalanceDescription.BrokerState;
import io.freshet.metadata.balance.BalanceDescription.MoveInProgress;
import io.freshet.metadata.balance.BalanceSettings;
import io.freshet.metadata.balance.HomeZone;
import io.freshet.metadata.balance.LoadReport;
import io.freshet.metadata.balance.PartitionLoad;
import io.freshet.metadata.balance.PlannedMove;
import io.freshet.metadata.command.AclCommandTypes;
import io.freshet.metadata.command.BalanceCommandTypes;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.command.CatalogCommandTypes;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.metadata.command.FeatureCommandTypes;
import io.freshet.metadata.command.MemberCommandTypes;
import io.freshet.metadata.command.QueryTypes;
import io.freshet.metadata.command.QuotaCommandTypes;
import io.freshet.metadata.command.RegistryCommandTypes;
import io.freshet.metadata.command.StreamCommandTypes;
import io.freshet.metadata.command.TokenCommandTypes;
import io.freshet.metadata.command.TopicCommandTypes;
import io.freshet.metadata.command.TopicRestoreCommandTypes;
import io.freshet.metadata.command.UserCommandTypes;
import io.freshet.metadata.command.WalCommandTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;

/** Random requests and responses for every command. */
final class CommandSamples extends DrawnValues {
    CommandSamples(Random random) {
        super(random);
    }

    record Sample<Q, A>(CommandType<Q, A> type, Q request, A response) {}

    /** One of each. */
    List<Sample<?, ?>> all() {
        List<Sample<?, ?>> samples = new ArrayList<>();
        samples.addAll(topics());
        samples.addAll(streams());
        samples.addAll(queries());
        samples.addAll(brokersAndWals());
        samples.addAll(members());
        samples.addAll(balance());
        samples.addAll(acls());
        samples.addAll(new UndoSamples(random).all());
        return samples;
    }

    private List<Sample<?, ?>> topics() {
        return List.of(
                new Sample<>(
                        TopicCommandTypes.CREATE_TOPICS,
                        new TopicCommandTypes.CreateTopics(createTopics(), strings()),
                        createdTopics()),
                new Sample<>(TopicCommandTypes.DELETE_TOPICS, list(this::uuid), map(this::uuid, this::error)),
                new Sample<>(
                        TopicCommandTypes.CREATE_PARTITIONS,
                        new TopicCommandTypes.CreatePartitions(list(this::morePartitions), random.nextBoolean()),
                        list(() -> new CreatePartitionsTopicResult()
                                .setName(text())
                                .setErrorCode(error().error().code())
                                .setErrorMessage(text()))),
                new Sample<>(
                        TopicCommandTypes.INCREMENTAL_ALTER_CONFIGS,
                        new TopicCommandTypes.ConfigChanges(
                                map(this::resource, () -> map(this::text, this::change)), random.nextBoolean()),
                        map(this::resource, this::error)),
                new Sample<>(
                        TopicCommandTypes.LEGACY_ALTER_CONFIGS,
                        new TopicCommandTypes.ConfigValues(
                                map(this::resource, () -> map(this::text, this::text)), random.nextBoolean()),
                        map(this::resource, this::error)));
    }

    private List<Sample<?, ?>> streams() {
        return List.of(
                new Sample<>(BrokerCommandTypes.AWAIT_MIRROR, random.nextLong(), random.nextLong()),
                new Sample<>(BrokerCommandTypes.AUDIT_MIRROR, random.nextBoolean(), random.nextLong()),
                new Sample<>(BrokerCommandTypes.MIRROR_DELAY, Done.DONE, random.nextLong()),
                new Sample<>(StreamCommandTypes.RESERVE_OBJECT_IDS, random.nextInt(), ids()),
                new Sample<>(
                        StreamCommandTypes.COMMIT_OBJECT,
                        new ObjectCommit(
                                random.nextLong(),
                                random.nextLong(),
                                random.nextInt(),
                                random.nextLong(),
                                list(() -> new SegmentCommit(segment(), random.nextInt()))),
                        new LinkedHashSet<>(list(random::nextLong))),
                new Sample<>(
                        StreamCommandTypes.REPLACE_SEGMENTS,
                        new SegmentReplacement(
                                random.nextInt(),
                                random.nextLong(),
                                list(() -> new NewObject(random.nextLong(), random.nextLong())),
                                list(this::segment),
                                list(this::segment)),
                        new LinkedHashSet<>(list(random::nextLong))),
                new Sample<>(
                        StreamCommandTypes.TRIM_STREAM,
                        new StreamCommandTypes.Trim(random.nextLong(), random.nextInt(), random.nextLong()),
                        Done.DONE),
                new Sample<>(StreamCommandTypes.FORGET_OBJECTS, list(random::nextLong), Done.DONE),
                new Sample<>(
                        StreamCommandTypes.LEASE_JOB,
                        new StreamCommandTypes.JobLease(text(), random.nextInt(), random.nextLong(), random.nextLong()),
                        random.nextBoolean()));
    }

    private List<Sample<?, ?>> queries() {
        return List.of(
                new Sample<>(
                        QueryTypes.READ_MANIFESTS,
                        new ManifestQuery(
                                random.nextLong(),
                                random.nextBoolean(),
                                list(() -> new ManifestQuery.From(random.nextLong(), random.nextLong())),
                                1 + random.nextInt(1_000),
                                1 + random.nextInt(ManifestQuery.MAX_SEGMENTS)),
                        new ManifestPages(
                                random.nextLong(),
                                list(() -> new ManifestPages.Page(
                                        random.nextLong(), list(this::segment), random.nextBoolean())))),
                new Sample<>(
                        QueryTypes.READ_OBJECTS,
                        new QueryTypes.ObjectsAfter(random.nextLong(), random.nextInt()),
                        list(() -> new LiveObject(random.nextLong(), random.nextLong(), random.nextInt()))),
                new Sample<>(
                        QueryTypes.READ_RETIRED_OBJECTS,
                        random.nextInt(),
                        list(() -> new RetiredObject(random.nextLong(), random.nextLong()))),
                new Sample<>(
                        QueryTypes.READ_OBJECT_STATES,
                        list(random::nextLong),
                        list(() -> ObjectState.values()[random.nextInt(ObjectState.values().length)])));
    }

    private List<Sample<?, ?>> brokersAndWals() {
        return List.of(
                new Sample<>(
                        BrokerCommandTypes.REGISTER_BROKER,
                        new BrokerSpec(
                                random.nextInt(),
                                uuid(),
                                list(() -> new Endpoint(text(), text(), text(), random.nextInt())),
                                random.nextBoolean() ? text() : null,
                                WalLanes.of(list(this::text))
                                        .with(random.nextBoolean() ? mark() : null)
                                        .in(storeMark())
                                        .withReplica(random.nextBoolean()),
                                versions()),
                        new RegisteredBroker(random.nextLong(), random.nextLong())),
                new Sample<>(BrokerCommandTypes.ALLOCATE_PRODUCER_IDS, process(), ids()),
                new Sample<>(BrokerCommandTypes.BARRIER, Done.DONE, Done.DONE),
                new Sample<>(WalCommandTypes.OPEN_WAL, process(), Done.DONE),
                new Sample<>(WalCommandTypes.SEAL_WAL, seal(), Done.DONE),
                new Sample<>(
                        WalCommandTypes.TRIM_WAL, new WalCommandTypes.Trim(process(), random.nextLong()), Done.DONE),
                new Sample<>(WalCommandTypes.RETIRE_WAL, process(), Done.DONE),
                new Sample<>(
                        WalCommandTypes.PLACE_WAL,
                        new WalCommandTypes.Place(
                                process(),
                                new WalPlacement(
                                        1 + random.nextInt(9),
                                        List.of(
                                                new WalStore("s3://a", text()),
                                                new WalStore("s3://b", ""),
                                                new WalStore("s3://c", text())))),
                        Done.DONE),
                new Sample<>(
                        CatalogCommandTypes.SWAP_CATALOG_ENTRIES,
                        list(() -> new CatalogCommandTypes.EntryChange(
                                text(), random.nextBoolean() ? text() : null, random.nextBoolean() ? text() : null)),
                        random.nextBoolean()),
                new Sample<>(
                        CatalogCommandTypes.SWAP_LINK_ENTRIES,
                        list(() -> new CatalogCommandTypes.EntryChange(text(), null, text())),
                        random.nextBoolean()),
                new Sample<>(CatalogCommandTypes.STAMP_REPLICA, new ReplicaStamp(text(), random.nextLong()), Done.DONE),
                new Sample<>(
                        CatalogCommandTypes.SWAP_STAGED_OBJECTS,
                        list(() -> new CatalogCommandTypes.EntryChange(text(), text(), null)),
                        random.nextBoolean()),
                new Sample<>(
                        RegistryCommandTypes.APPLY_REGISTRY_COMMITS,
                        list(() -> new RegistryCommit(
                                random.nextLong(),
                                random.nextInt(),
                                list(() -> new RegistryStore.Change(text(), random.nextBoolean() ? text() : null)))),
                        random.nextLong()),
                new Sample<>(
                        TopicRestoreCommandTypes.BEGIN,
                        new TopicRestoreCommandTypes.Begin(
                                text(),
                                list(random::nextLong),
                                random.nextInt(),
                                random.nextInt(),
                                random.nextLong(),
                                Map.of(text(), text())),
                        random.nextLong()),
                new Sample<>(
                        TopicRestoreCommandTypes.APPEND,
                        new TopicRestoreCommandTypes.Append(
                                text(), random.nextLong(), random.nextLong(), random.nextLong(), list(this::segment)),
                        Done.DONE),
                new Sample<>(
                        TopicRestoreCommandTypes.FINISH,
                        new TopicRestoreCommandTypes.Finish(text(), random.nextLong(), list(random::nextLong)),
                        Done.DONE),
                new Sample<>(BrokerCommandTypes.SKIP_PRODUCER_IDS, random.nextLong(), random.nextLong()),
                new Sample<>(
                        UserCommandTypes.IMPORT_SCRAM_CREDENTIALS,
                        list(() ->
                                new UserScramCredentialRecord().setName(text()).setIterations(random.nextInt())),
                        list(this::text)),
                new Sample<>(WalCommandTypes.IMPORT_WAL, new WalCommandTypes.Import(process(), seal()), Done.DONE));
    }

    private List<Sample<?, ?>> members() {
        return List.of(
                new Sample<>(
                        MemberCommandTypes.HEARTBEAT,
                        new BrokerHeartbeat(
                                random.nextInt(),
                                random.nextLong(),
                                random.nextLong(),
                                random.nextBoolean(),
                                random.nextBoolean()),
                        new HeartbeatResponse(
                                random.nextBoolean(), random.nextBoolean(), random.nextBoolean(), random.nextLong())),
                new Sample<>(
                        MemberCommandTypes.ALTER_PARTITION_REASSIGNMENTS,
                        new AlterPartitionReassignmentsRequestData()
                                .setTimeoutMs(random.nextInt())
                                .setTopics(list(() -> new ReassignableTopic()
                                        .setName(text())
                                        .setPartitions(list(() -> new ReassignablePartition()
                                                .setPartitionIndex(random.nextInt())
                                                .setReplicas(random.nextBoolean() ? null : list(random::nextInt)))))),
                        new AlterPartitionReassignmentsResponseData()
                                .setErrorCode(error().error().code())
                                .setErrorMessage(text())),
                new Sample<>(
                        MemberCommandTypes.ELECT_LEADERS,
                        new ElectLeadersRequestData()
                                .setElectionType((byte) random.nextInt(2))
                                .setTopicPartitions(null)
                                .setTimeoutMs(random.nextInt()),
                        new ElectLeadersResponseData()
                                .setErrorCode(error().error().code())),
                new Sample<>(
                        MemberCommandTypes.HAND_OVER,
                        new MemberCommandTypes.HandOver(
                                process(),
                                list(() -> new PartitionHandOver(
                                        uuid(), random.nextInt(), random.nextInt(), random.nextInt()))),
                        list(random::nextBoolean)),
                new Sample<>(
                        MemberCommandTypes.DRAIN_BROKER,
                        new MemberCommandTypes.Drain(random.nextInt(), random.nextBoolean()),
                        Done.DONE),
                new Sample<>(
                        MemberCommandTypes.NOTE_LANES,
                        new MemberCommandTypes.Lanes(
                                process(),
                                WalLanes.of(list(this::text))
                                        .with(mark())
                                        .in(storeMark())
                                        .withReplica(random.nextBoolean())),
                        Done.DONE),
                new Sample<>(MemberCommandTypes.UNREGISTER_BROKER, random.nextInt(), Done.DONE),
                new Sample<>(
                        FeatureCommandTypes.UPDATE_FEATURES,
                        new UpdateFeaturesRequestData()
                                .setTimeoutMs(random.nextInt())
                                .setValidateOnly(random.nextBoolean()),
                        error()),
                new Sample<>(
                        FeatureCommandTypes.REGISTER_CONTROLLER,
                        new ControllerSpec(
                                random.nextInt(),
                                uuid(),
                                list(() -> new Endpoint(text(), text(), text(), random.nextInt())),
                                versions()),
                        Done.DONE),
                new Sample<>(FeatureCommandTypes.UNREGISTER_CONTROLLER, random.nextInt(), Done.DONE));
    }

    private List<Sample<?, ?>> acls() {
        return List.of(
                new Sample<>(
                        AclCommandTypes.CREATE_ACLS,
                        new CreateAclsRequestData()
                                .setCreations(list(() -> new AclCreation()
                                        .setResourceType((byte) random.nextInt())
                                        .setResourceName(text())
                                        .setResourcePatternType((byte) random.nextInt())
                                        .setPrincipal(text())
                                        .setHost(text())
                                        .setOperation((byte) random.nextInt())
                                        .setPermissionType((byte) random.nextInt()))),
                        new CreateAclsResponseData()
                                .setResults(list(() -> new AclCreationResult()
                                        .setErrorCode(error().error().code())
                                        .setErrorMessage(text())))),
                new Sample<>(
                        QuotaCommandTypes.ALTER_CLIENT_QUOTAS,
                        new AlterClientQuotasRequestData()
                                .setValidateOnly(random.nextBoolean())
                                .setEntries(list(() -> new AlterClientQuotasRequestData.EntryData()
                                        .setEntity(list(() -> new AlterClientQuotasRequestData.EntityData()
                                                .setEntityType(text())
                                                .setEntityName(random.nextBoolean() ? text() : null))))),
                        new AlterClientQuotasResponseData()
                                .setEntries(list(() -> new AlterClientQuotasResponseData.EntryData()
                                        .setErrorCode(error().error().code())
                                        .setErrorMessage(text())))),
                new Sample<>(
                        TokenCommandTypes.CREATE_TOKEN,
                        new TokenCommandTypes.TokenRequest<>(
                                principal(),
                                text(),
                                new CreateDelegationTokenRequestData()
                                        .setMaxLifetimeMs(random.nextLong())
                                        .setOwnerPrincipalName(text())),
                        new CreateDelegationTokenResponseData()
                                .setTokenId(text())
                                .setHmac(bytes())),
                new Sample<>(
                        TokenCommandTypes.RENEW_TOKEN,
                        new TokenCommandTypes.TokenRequest<>(
                                principal(),
                                text(),
                                new RenewDelegationTokenRequestData()
                                        .setHmac(bytes())
                                        .setRenewPeriodMs(random.nextLong())),
                        new RenewDelegationTokenResponseData().setExpiryTimestampMs(random.nextLong())),
                new Sample<>(
                        TokenCommandTypes.EXPIRE_TOKEN,
                        new TokenCommandTypes.TokenRequest<>(
                                principal(),
                                text(),
                                new ExpireDelegationTokenRequestData()
                                        .setHmac(bytes())
                                        .setExpiryTimePeriodMs(random.nextLong())),
                        new ExpireDelegationTokenResponseData().setExpiryTimestampMs(random.nextLong())),
                new Sample<>(
                        UserCommandTypes.ALTER_SCRAM_CREDENTIALS,
                        new AlterUserScramCredentialsRequestData()
                                .setDeletions(
                                        list(() -> new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                                .setName(text())
                                                .setMechanism((byte) random.nextInt())))
                                .setUpsertions(
                                        list(() -> new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                                                .setName(text())
                                                .setMechanism((byte) random.nextInt())
                                                .setIterations(random.nextInt())
                                                .setSalt(text().getBytes(StandardCharsets.UTF_8))
                                                .setSaltedPassword(text().getBytes(StandardCharsets.UTF_8)))),
                        new AlterUserScramCredentialsResponseData()
                                .setResults(list(() ->
                                        new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                                                .setUser(text())
                                                .setErrorCode((short) random.nextInt())
                                                .setErrorMessage(text())))),
                new Sample<>(
                        AclCommandTypes.DELETE_ACLS,
                        new DeleteAclsRequestData()
                                .setFilters(list(() -> new DeleteAclsFilter()
                                        .setResourceNameFilter(random.nextBoolean() ? text() : null)
                                        .setOperation((byte) random.nextInt()))),
                        new DeleteAclsResponseData()
                                .setFilterResults(list(() -> new DeleteAclsFilterResult()
                                        .setErrorCode(error().error().code())
                                        .setMatchingAcls(list(() -> new DeleteAclsMatchingAcl()
                                                .setResourceName(text())
                                                .setPrincipal(text())
                                                .setHost(text())))))));
    }

    private List<Sample<?, ?>> balance() {
        return List.of(
                new Sample<>(
                        BalanceCommandTypes.REPORT_PLAIN_LOADS,
                        new LoadReport(
                                random.nextInt(),
                                random.nextLong(),
                                list(() -> new PartitionLoad(uuid(), random.nextInt(), load())),
                                load()),
                        Done.DONE),
                new Sample<>(
                        BalanceCommandTypes.REPORT_ZONE_LOADS,
                        new LoadReport(
                                1, 2, List.of(new PartitionLoad(uuid(), 5, load(), new HomeZone("a", true))), load()),
                        Done.DONE),
                new Sample<>(
                        BalanceCommandTypes.REPORT_LOADS,
                        new LoadReport(
                                1,
                                2,
                                List.of(new PartitionLoad(uuid(), 5, load(), new HomeZone("a", true))),
                                load(),
                                list(this::uuid)),
                        Done.DONE),
                new Sample<>(
                        BalanceCommandTypes.DESCRIBE_BALANCE,
                        Done.DONE,
                        new BalanceDescription(
                                random.nextInt(),
                                new BalanceSettings(
                                        random.nextBoolean(),
                                        random.nextInt(),
                                        random.nextDouble(),
                                        list(this::text),
                                        list(random::nextInt)),
                                list(() -> new BrokerState(
                                        random.nextInt(),
                                        random.nextBoolean() ? null : text(),
                                        text(),
                                        load(),
                                        random.nextInt())),
                                load(),
                                random.nextDouble(),
                                list(() -> new PlannedMove(
                                        uuid(),
                                        text(),
                                        random.nextInt(),
                                        random.nextInt(),
                                        random.nextInt(),
                                        load(),
                                        text())),
                                random.nextBoolean(),
                                random.nextInt(),
                                random.nextInt(),
                                list(() -> new MoveInProgress(
                                        uuid(), text(), random.nextInt(), random.nextInt(), random.nextInt())),
                                random.nextInt(),
                                random.nextInt(),
                                list(this::text))));
    }
}
