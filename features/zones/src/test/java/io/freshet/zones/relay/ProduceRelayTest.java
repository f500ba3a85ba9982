// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.produce.AppendTargets;
import io.freshet.broker.produce.ProduceHandler;
import io.freshet.protocol.Caller;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.zones.map.Route;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two ordinary produce handlers: the owner leads partition 0, and the relay leads partition 1. */
class ProduceRelayTest implements ProduceSplit.Topics, Permissions {
    private static final KafkaPrincipal ALICE = new KafkaPrincipal("Service", "alice");
    private static final Uuid TOPIC_ID = PartitionFixture.ID.topicId();

    private final RelayWorld world = new RelayWorld(1, 1 << 20);
    private final ScriptedStream ownersLog = new ScriptedStream(0);
    private final ScriptedStream relaysLog = new ScriptedStream(0);
    private final ProduceHandler owner = handler(0, ownersLog);
    private final ProduceRelay relay =
            new ProduceRelay(0, world.relay, this, this, (ownerId, bytes) -> {}, handler(1, relaysLog));
    private final List<KafkaRequest> atOwner = new ArrayList<>();
    private final List<FakeRequest> requests = new ArrayList<>();
    private final List<String> denials = new ArrayList<>();
    private final Map<Integer, Route> routes = new HashMap<>(Map.of(0, new Route(Route.Kind.PROXY, 1)));
    private final List<Boolean> verified = new ArrayList<>();
    private @Nullable String transactionalId;
    private KafkaPrincipal principal = ALICE;
    private String zone = "a";
    private short version = 12;
    private Uuid topicId = TOPIC_ID;
    private int timeoutMs = 30_000;
    private boolean hasRoutes = true;

    ProduceRelayTest() {
        RequestHandler recording = request -> {
            atOwner.add(request);
            owner.handle(request);
        };
        world.startOwner(1, message -> ProduceRelay.serve(message, recording, world));
    }

    @AfterEach
    void eachRequestEndedOnceAndHoldsNoMemory() {
        for (FakeRequest request : requests) {
            assertThat(request.ends()).hasSize(1);
            assertThat(request.references()).isZero();
        }
    }

    @Test
    void mergesLocalAndRelayedPartsByNameAndByTopicId() {
        for (int i = 0; i < 2; i++) {
            version = (short) (12 + i);
            FakeRequest request = send(-1, Map.of(0, PartitionFixture.plain(3), 1, PartitionFixture.plain(2)));
            relaysLog.durable(1);
            assertThat(request.ends()).isEmpty();
            appendAtOwner(1);
            assertThat(results(request)).containsExactly("0 NONE " + 3 * i, "1 NONE " + 2 * i);
        }
        KafkaRequest seen = atOwner.get(0);
        assertThat(List.of(seen.principal(), seen.clientZone(), seen.header().clientId(), seen.connectionId()))
                .containsExactly(
                        ALICE, "a", "test-client", "0/" + requests.get(0).connectionId());
    }

    @Test
    void returnsTheOwnersErrors() {
        routes.put(2, routes.get(0));
        FakeRequest request = send(1, Map.of(0, PartitionFixture.plain(1), 2, PartitionFixture.plain(1)));
        appendAtOwner(1);

        assertThat(results(request)).containsExactly("0 NONE 0", "2 NOT_LEADER_OR_FOLLOWER -1");
        assertThat(partitions(request).get(1).errorMessage()).contains("t-2");
    }

    @Test
    void transactionsOfBothVersionsAreVerifiedByTheOwnerAndKeepTheirOrder() {
        transactionalId = "tx";
        for (int i = 0; i < 2; i++) {
            version = (short) (11 + i);
            FakeRequest first = send(-1, Map.of(0, transactional(i, 0)));
            FakeRequest second = send(-1, Map.of(0, transactional(i, 1)));
            world.advance(400);
            appendAtOwner(2);
            assertThat(results(first)).containsExactly("0 NONE " + 2 * i);
            assertThat(results(second)).containsExactly("0 NONE " + (2 * i + 1));
        }
        assertThat(verified).containsExactly(false, true);
    }

    private static MemoryRecords transactional(long producerId, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producerId,
                (short) 0,
                sequence,
                new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
    }

    @Test
    void responsesKeepAllTheirFields() {
        ProduceRequestData request = new ProduceRequestData();
        request.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new PartitionProduceData().setIndex(4))));
        PartitionProduceResponse success = new PartitionProduceResponse()
                .setBaseOffset(1L << 40)
                .setLogAppendTimeMs(PartitionFixture.NOW_MS)
                .setLogStartOffset(17);
        PartitionProduceResponse invalid = new PartitionProduceResponse()
                .setErrorCode(Errors.INVALID_RECORD.code())
                .setErrorMessage("Invalid")
                .setRecordErrors(List.of(new ProduceResponseData.BatchIndexAndErrorMessage()
                        .setBatchIndex(2)
                        .setBatchIndexErrorMessage("No key")));
        for (PartitionProduceResponse result : List.of(success, invalid)) {
            ProduceResponseData response = new ProduceResponseData();
            response.responses()
                    .add(new TopicProduceResponse().setName("t").setPartitionResponses(List.of(result.setIndex(4))));
            ByteBuffer encoded = RelayedResponses.encode(request, response, version);
            assertThat(RelayedResponses.decode(request, encoded, version)).isEqualTo(response);
        }
    }

    @Test
    void unauthorizedRecordsAreDeniedOnceAndNeverStored() {
        principal = new KafkaPrincipal("User", "alice");
        FakeRequest request = send(-1, Map.of(0, PartitionFixture.plain(1)));

        assertThat(results(request)).containsExactly("0 TOPIC_AUTHORIZATION_FAILED -1");
        assertThat(denials).containsExactly("User:alice");
        assertThat(world.store.puts).isZero();
    }

    @Test
    void anOversizedFirstBatchIsNotStoredAndNotOvertaken() {
        SimpleRecord half = new SimpleRecord(PartitionFixture.NOW_MS, new byte[6_000]);
        FakeRequest large =
                send(-1, Map.of(0, MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) 0, 0, half, half)));
        assertThat(results(large)).containsExactly("0 MESSAGE_TOO_LARGE -1");
        assertThat(world.store.objects.values()).singleElement().matches(object -> object.length < 1_000);

        zone = ""; // only the remembered rejection protects the first batch
        assertThat(results(send(-1, Map.of(0, sequence(2))))).containsExactly("0 NOT_LEADER_OR_FOLLOWER -1");
    }

    @Test
    void aRedirectedFirstBatchIsNotOvertaken() {
        zone = "";
        routes.put(1, new Route(Route.Kind.REDIRECT, 4));
        assertThat(results(send(-1, Map.of(1, sequence(0))))).containsExactly("1 NOT_LEADER_OR_FOLLOWER -1");
        routes.remove(1);

        assertThat(results(send(-1, Map.of(1, sequence(1))))).containsExactly("1 NOT_LEADER_OR_FOLLOWER -1");
        assertThat(relaysLog.waiting()).isZero();
    }

    @Test
    void aFirstBatchAtAnotherRelayIsNotOvertaken() {
        assertThat(results(send(-1, Map.of(0, sequence(1))))).containsExactly("0 NOT_LEADER_OR_FOLLOWER -1");
        world.advance(5_000);
        assertThat(results(send(-1, Map.of(0, sequence(2))))).containsExactly("0 NOT_LEADER_OR_FOLLOWER -1");

        FakeRequest first = send(-1, Map.of(0, sequence(0)));
        appendAtOwner(1);
        assertThat(results(first)).containsExactly("0 NONE 0");
    }

    @Test
    void withoutRoutingAProducerWithAZoneAndExpiredStateDoesNotWait() {
        hasRoutes = false;
        FakeRequest request = send(-1, Map.of(1, sequence(9)));
        assertThat(relaysLog.waiting()).isOne();
        relaysLog.durable(1);

        assertThat(results(request)).containsExactly("1 NONE 0");
    }

    @Test
    void aRequestCountsWholeUntilItsSlowestOwnerHasResponded() {
        List<KafkaRequest> atSecondOwner = new ArrayList<>();
        world.startOwner(2, message -> ProduceRelay.serve(message, atSecondOwner::add, world));
        routes.put(2, new Route(Route.Kind.PROXY, 2));
        send(0, Map.of(0, PartitionFixture.plain(100), 2, PartitionFixture.plain(1)));
        long whole = world.relay.heldBytes();

        appendAtOwner(1);
        assertThat(world.relay.heldBytes()).isPositive().isEqualTo(whole);

        owner.handle(atSecondOwner.get(0));
        world.advance(10);
        assertThat(world.relay.heldBytes()).isZero();
    }

    @Test
    void afterAFailureTheConnectionIsClosedAtItsNextRelayedRequest() {
        world.store.putMs = size -> -10;
        assertThat(results(send(-1, Map.of(0, sequence(0))))).containsExactly("0 NOT_LEADER_OR_FOLLOWER -1");
        world.store.putMs = size -> 10;

        assertThat(send(-1, Map.of(0, sequence(1))).disconnected()).isDone();
        assertThat(atOwner).isEmpty();
        requests.get(0).disconnected().complete("closed"); // each fake has a connection of its own
        FakeRequest reconnected = send(-1, Map.of(0, sequence(0)));
        appendAtOwner(1);
        assertThat(results(reconnected)).containsExactly("0 NONE 0");
    }

    @Test
    void anUnknownOutcomeIsATimeout() {
        FakeRequest request = send(-1, Map.of(0, PartitionFixture.plain(1)));
        world.callFaults = () -> RelayWorld.CallFault.SILENT;
        world.advance(6_000);

        assertThat(ownersLog.waiting()).isOne();
        assertThat(results(request)).containsExactly("0 REQUEST_TIMED_OUT -1");
        appendAtOwner(1);
    }

    @Test
    void acksZeroEndsAtOnceAndReportsTheOutcomeAsItsEffect() {
        FakeRequest good = send(0, Map.of(0, PartitionFixture.plain(1), 1, PartitionFixture.plain(1)));
        relaysLog.durable(1);
        assertThat(good.ends()).containsExactly(FakeRequest.NOTHING);
        assertThat(good.effect()).isNotDone();
        appendAtOwner(1);
        assertThat(good.effect()).isCompleted();

        routes.put(2, routes.get(0));
        zone = "";
        assertThat(send(0, Map.of(2, PartitionFixture.plain(1))).effect()).isCompletedExceptionally();
    }

    @Test
    void aFailedOwnerDoesNotAffectOthersOnAConnectionWithoutIdempotence() {
        routes.put(2, new Route(Route.Kind.PROXY, 7));
        for (int i = 0; i < 3; i++) {
            FakeRequest request = send(1, Map.of(0, PartitionFixture.plain(1), 2, PartitionFixture.plain(1)));
            appendAtOwner(1);
            assertThat(results(request)).containsExactly("0 NONE " + i, "2 NOT_LEADER_OR_FOLLOWER -1");
        }
    }

    @Test
    void aFailureWithAcksZeroKeepsTheConnectionOfAClientWithAZone() {
        routes.put(2, new Route(Route.Kind.PROXY, 7));
        assertThat(send(0, Map.of(2, PartitionFixture.plain(1))).effect()).isCompleted();
        routes.remove(2); // its owner is fenced
        assertThat(send(0, Map.of(2, PartitionFixture.plain(1))).effect()).isCompleted();
    }

    @Test
    void respondsBeforeTheClientTimesOutIfAnOwnerDoesNotAppend() {
        FakeRequest request = send(1, Map.of(0, PartitionFixture.plain(1), 1, PartitionFixture.plain(1)));
        relaysLog.durable(1);
        world.advance(28_000);
        assertThat(results(request)).containsExactly("0 REQUEST_TIMED_OUT -1", "1 NONE 0");
        appendAtOwner(1);
        world.advance(1_000);
    }

    @Test
    void acksZeroForARecreatedTopicClosesTheConnection() {
        assertThat(send(0, Map.of(3, PartitionFixture.plain(1))).disconnected()).isDone();
        version = 13;
        topicId = new Uuid(9, 9);
        assertThat(send(0, Map.of(0, PartitionFixture.plain(1))).disconnected()).isDone();
    }

    @Test
    void aSlowAppendWithAcksOneOutlastsTheTimeoutThatOtherClientsSend() {
        timeoutMs = 10_000;
        FakeRequest request = send(1, Map.of(0, PartitionFixture.plain(1), 1, PartitionFixture.plain(1)));
        relaysLog.durable(1);
        world.advance(20_000);
        appendAtOwner(1);
        assertThat(results(request)).containsExactly("0 NONE 0", "1 NONE 0");
    }

    @Test
    void aStalledAppendTimesOutOnlyIfTheConnectionAlsoServesAnotherLeader() {
        FakeRequest alone = send(1, Map.of(0, PartitionFixture.plain(1)));
        world.advance(50_000);
        appendAtOwner(1);
        assertThat(results(alone)).containsExactly("0 NONE 0");

        FakeRequest blocking = send(1, Map.of(0, PartitionFixture.plain(1)));
        world.advance(50_000);
        send(1, Map.of(1, PartitionFixture.plain(1)));
        relaysLog.durable(1);
        assertThat(results(blocking)).containsExactly("0 REQUEST_TIMED_OUT -1");
        appendAtOwner(1);
    }

    @Test
    void laterBatchesTimeOutWithAStalledOneSoThatAllAreRetriedInOrder() {
        FakeRequest first = send(1, Map.of(0, PartitionFixture.plain(1)));
        world.advance(20_000);
        FakeRequest second = send(1, Map.of(0, PartitionFixture.plain(1), 1, PartitionFixture.plain(1)));
        relaysLog.durable(1);
        world.advance(8_000);
        FakeRequest retry = send(1, Map.of(0, PartitionFixture.plain(1)));
        appendAtOwner(3);
        world.advance(1_000);
        assertThat(results(first)).containsExactly("0 REQUEST_TIMED_OUT -1");
        assertThat(results(second)).containsExactly("0 REQUEST_TIMED_OUT -1", "1 NONE 0");
        assertThat(results(retry)).containsExactly("0 NONE 2");
    }

    private void appendAtOwner(int batches) {
        ownersLog.durable(batches);
        world.advance(10);
    }

    private static MemoryRecords sequence(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
    }

    private FakeRequest send(int acks, Map<Integer, MemoryRecords> batches) {
        TopicProduceData topic =
                new TopicProduceData().setName("t").setTopicId(version >= 13 ? topicId : Uuid.ZERO_UUID);
        new TreeMap<>(batches)
                .forEach((index, records) -> topic.partitionData()
                        .add(new PartitionProduceData().setIndex(index).setRecords(records)));
        ProduceRequestData data = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(timeoutMs);
        data.setTransactionalId(transactionalId).topicData().add(topic);
        FakeRequest request = new FakeRequest(new ProduceRequest(data, version), principal);
        requests.add(request);
        relay.handle(new DelegatingRequest(request) {
            @Override
            public String clientZone() {
                return zone;
            }
        });
        world.advance(250);
        return request;
    }

    private static List<PartitionProduceResponse> partitions(FakeRequest request) {
        assertThat(request.hasResponse()).isTrue();
        ProduceResponseData response = ((ProduceResponse) request.response().join()).data();
        assertThat(response.responses()).hasSize(1);
        return response.responses().iterator().next().partitionResponses();
    }

    private static List<String> results(FakeRequest request) {
        return partitions(request).stream()
                .map(result -> result.index() + " " + Errors.forCode(result.errorCode()) + " " + result.baseOffset())
                .toList();
    }

    private ProduceHandler handler(int led, ScriptedStream stream) {
        Partition partition = new PartitionFixture().open(stream);
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(new TopicRecord().setName("t").setTopicId(TOPIC_ID));
        for (int i = 0; i < 3; i++) {
            delta.replay(new PartitionRecord()
                    .setTopicId(TOPIC_ID)
                    .setPartitionId(i)
                    .setReplicas(List.of(5))
                    .setIsr(List.of(5))
                    .setLeader(5));
        }
        MetadataImage image = delta.apply(new MetadataProvenance(1, 1, 0, true));
        return new ProduceHandler(
                new AppendTargets(
                        new LedPartitions<>(
                                id -> Optional.of(partition).filter(open -> id.partition() == led),
                                () -> image,
                                () -> true),
                        id -> false),
                (producer, partitions, support) -> {
                    verified.add(support.supportsEpochBump);
                    return world.after(400).thenApply(due -> Map.of());
                },
                () -> true,
                world,
                world,
                new RequestWaits(world),
                new SimpleMeterRegistry(),
                this);
    }

    @Override
    public boolean hasRoutes() {
        return hasRoutes;
    }

    @Override
    public @Nullable String nameOf(Uuid topicId) {
        return topicId.equals(TOPIC_ID) ? "t" : null;
    }

    @Override
    public int partitionCount(String topic) {
        return 3;
    }

    @Override
    public Route route(KafkaRequest request, TopicPartition partition) {
        return routes.getOrDefault(partition.partition(), Route.LOCAL);
    }

    @Override
    public int maxBatchBytes(String topic) {
        return 10_000;
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        boolean isAllowed = shows(caller, operation, type, name);
        if (!isAllowed) {
            denials.add(caller.principal().toString());
        }
        return isAllowed;
    }

    @Override
    public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
        return caller.principal().equals(ALICE);
    }

    @Override
    public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
        return false;
    }

    @Override
    public int operations(Caller caller, ResourceType type, String name) {
        return 0;
    }
}
