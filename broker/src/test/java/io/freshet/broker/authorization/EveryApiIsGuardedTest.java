// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.authorization.GuardedRequests.Need;
import io.freshet.broker.authorization.GuardedRequests.Row;
import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.MemoryCluster;
import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.broker.fake.ScriptedPartitions;
import io.freshet.broker.fetch.FetchHandler;
import io.freshet.broker.fetch.FetchSessions;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.offsets.DeleteRecordsHandler;
import io.freshet.broker.offsets.DescribeProducersHandler;
import io.freshet.broker.offsets.ListOffsetsHandler;
import io.freshet.broker.offsets.OffsetForLeaderEpochHandler;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.produce.AppendTargets;
import io.freshet.broker.produce.ProduceHandler;
import io.freshet.broker.share.ShareApis;
import io.freshet.broker.share.ShareParts;
import io.freshet.broker.telemetry.ClientPushes;
import io.freshet.broker.telemetry.TelemetryApis;
import io.freshet.common.runtime.Clock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.share.dlq.NoOpShareGroupDLQManager;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Walks all APIs with callers who may do nothing, what the API needs, less than that, and everything. */
class EveryApiIsGuardedTest {
    private static final Set<Errors> REJECTIONS = EnumSet.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED);

    /** Those that go to the quorum's leader; what guards them stands before their handler. */
    private static final Set<ApiKeys> OF_THE_QUORUM =
            EnumSet.of(ApiKeys.DESCRIBE_QUORUM, ApiKeys.ADD_RAFT_VOTER, ApiKeys.REMOVE_RAFT_VOTER);

    private static final AclPermissions PERMISSIONS =
            new AclPermissions(Map.of("super.users", "User:root"), Clock.system());
    private static final ScriptedPartitions RECORDS = new ScriptedPartitions();
    private static final TelemetryApis TELEMETRY =
            new TelemetryApis(new ClientPushes(Clock.system()), 1 << 20, Time.SYSTEM);
    private static ControlFixture broker;
    private static ShareApis shares;
    private static int callers;

    @BeforeAll
    static void start() {
        MemoryPartitionLogs partitions = new MemoryPartitionLogs();
        MemoryCluster cluster = new MemoryCluster(ControlFixture.NODE_ID, partitions);
        cluster.addListener(PERMISSIONS);
        PERMISSIONS.loaded();
        broker = new ControlFixture(Map.of(), partitions, cluster, PERMISSIONS);
        cluster.createTopic(GuardedRequests.TOPIC_NAME, 1);
        registerRecordApis(broker.router, cluster);
        shares = ShareApis.register(
                broker.router,
                new ShareParts(
                        ControlFixture.NODE_ID,
                        broker.configs.values(),
                        RECORDS.led(),
                        broker.cache,
                        GroupCoordination.Sources.configs(broker.configs.values()),
                        new NoOpStatePersister(),
                        (metrics, reader) -> new NoOpShareGroupDLQManager(),
                        Runnable::run,
                        CompletableFuture::join,
                        PERMISSIONS,
                        Time.SYSTEM),
                broker.shares);
        OF_THE_QUORUM.forEach(api -> broker.router.register(api, request -> request.disconnect("served")));
    }

    private static void registerRecordApis(ApiRouter router, MemoryCluster cluster) {
        ManualScheduler scheduler = new ManualScheduler();
        LedPartitions<PartitionQueries> led = RECORDS.led();
        router.register(
                ApiKeys.PRODUCE,
                new ProduceHandler(
                        new AppendTargets(
                                new LedPartitions<>(id -> Optional.empty(), cluster::image, () -> true), id -> false),
                        (producer, requested, support) -> CompletableFuture.completedFuture(Map.of()),
                        () -> true,
                        Clock.system(),
                        scheduler,
                        new RequestWaits(scheduler),
                        new SimpleMeterRegistry(),
                        PERMISSIONS));
        router.register(
                ApiKeys.FETCH,
                new FetchHandler(
                        led,
                        FetchSessions.create(Clock.system(), 16),
                        scheduler,
                        1000,
                        new SimpleMeterRegistry(),
                        PERMISSIONS));
        router.register(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(led, PERMISSIONS));
        router.register(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(led, PERMISSIONS));
        router.register(
                ApiKeys.DELETE_RECORDS,
                new DeleteRecordsHandler(
                        led,
                        broker.topicConfigs,
                        () -> CompletableFuture.completedFuture(null),
                        scheduler,
                        PERMISSIONS));
        TELEMETRY.register(router);
        router.register(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(led, PERMISSIONS));
    }

    @AfterAll
    static void stop() {
        TELEMETRY.close();
        shares.close();
        broker.close();
        RECORDS.close();
    }

    @Test
    void everyServedApiHasARow() {
        assertThat(GuardedRequests.all().stream().map(Row::api).collect(Collectors.toSet()))
                .as("give a new API its row in GuardedRequests")
                .containsExactlyInAnyOrderElementsOf(broker.router.served().keySet());
    }

    static List<Row> rows() {
        return GuardedRequests.all();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void rejectsWhoMayDoNothing(Row row) {
        if (row.rejection() == Errors.NONE) {
            assertThat(rejections(row, withPermissions(List.of()))).isEmpty();
        } else {
            assertThat(rejections(row, withPermissions(List.of()))).containsExactly(row.rejection());
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void servesWhoHasWhatItNeedsAndNobodyWithLess(Row row) {
        assertThat(rejections(row, withPermissions(row.needs()))).isEmpty();
        for (Need lacking : row.needs()) {
            List<Need> rest = new ArrayList<>(row.needs());
            rest.remove(lacking);
            assertThat(rejections(row, withPermissions(rest)))
                    .as("without %s", lacking)
                    .isNotEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void servesSuperUsers(Row row) {
        assertThat(rejections(row, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "root")))
                .isEmpty();
    }

    /** Creates a new principal with ACLs for {@code needs}. */
    private static KafkaPrincipal withPermissions(List<Need> needs) {
        KafkaPrincipal caller = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "caller-" + callers++);
        for (Need need : needs) {
            broker.cluster.replay(List.of(new AccessControlEntryRecord()
                    .setId(Uuid.randomUuid())
                    .setResourceType(need.type().code())
                    .setResourceName(need.name())
                    .setPatternType(PatternType.LITERAL.code())
                    .setPrincipal(caller.toString())
                    .setHost("*")
                    .setOperation(need.operation().code())
                    .setPermissionType(AclPermissionType.ALLOW.code())));
        }
        return caller;
    }

    /** The authorization errors in the response. */
    private static Set<Errors> rejections(Row row, KafkaPrincipal caller) {
        FakeRequest request = new FakeRequest(row.request(), caller);
        broker.router.handle(request);
        if (request.disconnected().isDone()) {
            return Set.of();
        }
        try {
            Set<Errors> errors = EnumSet.noneOf(Errors.class);
            errors.addAll(
                    request.response().get(20, TimeUnit.SECONDS).errorCounts().keySet());
            errors.retainAll(REJECTIONS);
            return errors;
        } catch (Exception e) {
            throw new AssertionError("No answer to " + row, e);
        }
    }
}
