// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests behavior that clients rely on implicitly, with single requests over a socket. */
class RawRequestsIT {
    private static final int TIMES = 50;
    private static final String TOPIC = "t";

    @TempDir
    static Path data;

    private static EmbeddedServer server;

    @BeforeAll
    static void start() throws Exception {
        server = EmbeddedServer.start(data.resolve("server"), Map.of("max.incremental.fetch.session.cache.slots", "0"));
        new Clients(server.bootstrap()).createTopic(TOPIC, 3, Map.of());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void anEndOffsetCountsTheRecordsProducedJustBefore() throws Exception {
        for (short acks = -1; acks <= 1; acks++) {
            try (DirectConnection client = new DirectConnection(server.bootstrap(), Duration.ofSeconds(20))) {
                for (int i = 1; i <= TIMES; i++) {
                    RequestHeader produced = client.send(ApiKeys.PRODUCE, (short) 9, produce(acks + 1, acks));
                    RequestHeader listed = client.send(ApiKeys.LIST_OFFSETS, (short) 5, endOffset(acks + 1));
                    if (acks != 0) {
                        client.responseTo(produced);
                    }
                    var response = (ListOffsetsResponseData) client.responseTo(listed);
                    assertThat(response.topics().get(0).partitions().get(0).offset())
                            .as("end offset after %d records with acks=%d", i, acks)
                            .isEqualTo(i);
                }
            }
        }
    }

    @Test
    void aCommittedOffsetIsThatOfTheCommitJustBefore() throws Exception {
        try (DirectConnection client = new DirectConnection(server.bootstrap(), Duration.ofSeconds(20))) {
            Awaitility.await().until(() -> hasCoordinator(client));
            for (int i = 1; i <= TIMES; i++) {
                RequestHeader committed = client.send(ApiKeys.OFFSET_COMMIT, (short) 7, commit(i));
                RequestHeader fetched = client.send(ApiKeys.OFFSET_FETCH, (short) 7, committedOffset());
                var commit = (OffsetCommitResponseData) client.responseTo(committed);
                assertThat(commit.topics().get(0).partitions().get(0).errorCode())
                        .isZero();
                var response = (OffsetFetchResponseData) client.responseTo(fetched);
                assertThat(response.topics().get(0).partitions().get(0).committedOffset())
                        .isEqualTo(i);
            }
        }
    }

    @Test
    void aTopicThatIsCreatedAtOnceComesWithoutAMessage() throws Exception {
        try (DirectConnection client = new DirectConnection(server.bootstrap(), Duration.ofSeconds(20))) {
            for (boolean isOnlyAQuery : new boolean[] {true, false}) {
                CreateTopicsRequestData body =
                        new CreateTopicsRequestData().setTimeoutMs(0).setValidateOnly(isOnlyAQuery);
                body.topics()
                        .add(new CreateTopicsRequestData.CreatableTopic()
                                .setName("new")
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 1));
                var response = (CreateTopicsResponseData) client.sendRequest(ApiKeys.CREATE_TOPICS, (short) 7, body);
                CreateTopicsResponseData.CreatableTopicResult topic =
                        response.topics().find("new");
                assertThat(topic.errorCode()).isZero();
                assertThat(topic.errorMessage()).isNull();
            }
        }
    }

    @Test
    void aBrokerWithoutRoomForFetchSessionsOpensNone() throws Exception {
        try (DirectConnection client = new DirectConnection(server.bootstrap(), Duration.ofSeconds(20))) {
            FetchRequestData body = new FetchRequestData()
                    .setMaxWaitMs(0)
                    .setMaxBytes(1000)
                    .setSessionEpoch(0)
                    .setTopics(List.of(new FetchRequestData.FetchTopic()
                            .setTopic(TOPIC)
                            .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1000)))));
            var response = (FetchResponseData) client.sendRequest(ApiKeys.FETCH, (short) 12, body);
            assertThat(response.errorCode()).isZero();
            assertThat(response.responses()).hasSize(1);
            assertThat(response.sessionId()).isZero();
        }
    }

    private static boolean hasCoordinator(DirectConnection client) throws IOException {
        var response = (FindCoordinatorResponseData)
                client.sendRequest(ApiKeys.FIND_COORDINATOR, (short) 2, new FindCoordinatorRequestData().setKey("g"));
        var fetched = (OffsetFetchResponseData) client.sendRequest(ApiKeys.OFFSET_FETCH, (short) 7, committedOffset());
        return response.errorCode() == 0 && fetched.errorCode() == 0;
    }

    private static ProduceRequestData produce(int partition, short acks) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1]));
        ProduceRequestData data = new ProduceRequestData().setAcks(acks).setTimeoutMs(10_000);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(records))));
        return data;
    }

    private static ListOffsetsRequestData endOffset(int partition) {
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                                .setPartitionIndex(partition)
                                .setTimestamp(-1)))));
    }

    private static OffsetCommitRequestData commit(long offset) {
        return new OffsetCommitRequestData()
                .setGroupId("g")
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(0)
                                .setCommittedOffset(offset)))));
    }

    private static OffsetFetchRequestData committedOffset() {
        return new OffsetFetchRequestData()
                .setGroupId("g")
                .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopic()
                        .setName(TOPIC)
                        .setPartitionIndexes(List.of(0))));
    }
}
