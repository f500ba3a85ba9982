// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas as administrators set them and clients feel them. */
class QuotasIT {
    private static final int RECORD_BYTES = 100_000;
    private static final double BYTES_PER_SECOND = 50_000;

    private static final double MUTATIONS_PER_SECOND = 0.2;

    /** More than a client can save up. */
    private static final int PARTITIONS = 12;

    @TempDir
    Path directory;

    private EmbeddedServer server;
    private Clients clients;

    @BeforeEach
    void start() throws Exception {
        // Two windows of a second: what is used now counts for two seconds.
        server = EmbeddedServer.start(
                directory.resolve("data"), Map.of("quota.window.num", "2", "quota.window.size.seconds", "1"));
        clients = new Clients(server.bootstrap());
        clients.createTopic("t", 1, Map.of());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aClientIsSlowedDownToItsQuotaAndOthersAreNot() throws Exception {
        limitProducers("greedy");
        assertThat(throttledMs("modest")).isZero();
        assertThat(throttledMs("greedy")).isPositive();
    }

    /** The maximum throttle time that the broker returned to the producer. */
    private double throttledMs(String clientId) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("client.id", clientId))) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("t", new byte[RECORD_BYTES])).get();
            }
            return producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                    .mapToDouble(metric -> (Double) metric.metricValue())
                    .max()
                    .orElseThrow();
        }
    }

    @Test
    void aClientThatIgnoresItsPauseIsNotReadUntilThen() throws Exception {
        limitProducers("direct");
        try (DirectConnection connection = new DirectConnection(server.bootstrap(), Duration.ofSeconds(60))) {
            ProduceRequestData request = produce();
            // The pause begins before the response is sent, and this thread may see the response much later.
            long sentNanos = System.nanoTime();
            ProduceResponseData first =
                    (ProduceResponseData) connection.sendRequest(ApiKeys.PRODUCE, (short) 12, request);
            connection.sendRequest(ApiKeys.PRODUCE, (short) 12, produce());
            long waitedMs = Duration.ofNanos(System.nanoTime() - sentNanos).toMillis();
            assertThat(first.throttleTimeMs()).isPositive();
            assertThat(waitedMs).isGreaterThanOrEqualTo(first.throttleTimeMs());
        }
    }

    @Test
    void eachTopicOfARequestCountsByItsPartitions() throws Exception {
        for (String topic : List.of("wide", "wide-too")) {
            clients.createTopic(topic, PARTITIONS, Map.of());
        }
        clients.createTopic("u", 1, Map.of());
        try (Admin admin = limitedAdmin("creates")) {
            assertOneIsThrottled(admin.createTopics(
                            List.of(wide("a"), wide("b")), new CreateTopicsOptions().retryOnQuotaViolation(false))
                    .values());
        }
        try (Admin admin = limitedAdmin("widens")) {
            NewPartitions more = NewPartitions.increaseTo(PARTITIONS);
            assertOneIsThrottled(admin.createPartitions(
                            Map.of("t", more, "u", more), new CreatePartitionsOptions().retryOnQuotaViolation(false))
                    .values());
        }
        try (Admin admin = limitedAdmin("deletes")) {
            assertOneIsThrottled(admin.deleteTopics(
                            List.of("wide", "wide-too"), new DeleteTopicsOptions().retryOnQuotaViolation(false))
                    .topicNameValues());
        }
    }

    @Test
    void whatCreatesNothingIsNotCounted() throws Exception {
        CreateTopicsOptions once = new CreateTopicsOptions().retryOnQuotaViolation(false);
        try (Admin admin = limitedAdmin("careful")) {
            admin.createTopics(List.of(wide("a")), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            assertThatThrownBy(admin.createTopics(List.of(wide("t")), once).all()::get)
                    .hasCauseInstanceOf(TopicExistsException.class);
            assertThat(admin.createTopics(List.of(wide("a")), once)
                            .numPartitions("a")
                            .get())
                    .isEqualTo(PARTITIONS);
        }
    }

    @Test
    void topicsThatAreCreatedByAskingForThemCount() throws Exception {
        limit("direct", "controller_mutation_rate", MUTATIONS_PER_SECOND);
        MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(true);
        IntStream.range(0, PARTITIONS)
                .forEach(i ->
                        request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName("asked-" + i)));
        try (DirectConnection connection = new DirectConnection(server.bootstrap(), Duration.ofSeconds(60))) {
            assertThat(((MetadataResponseData) connection.sendRequest(ApiKeys.METADATA, (short) 12, request))
                            .throttleTimeMs())
                    .isPositive();
        }
    }

    private static NewTopic wide(String name) {
        return new NewTopic(name, PARTITIONS, (short) 1);
    }

    private static void assertOneIsThrottled(Map<String, KafkaFuture<Void>> results) {
        assertThat(results.values())
                .map(result -> result.toCompletionStage()
                        .toCompletableFuture()
                        .handle((done, error) -> error == null ? null : FreshetException.unwrap(error))
                        .join())
                .satisfiesExactlyInAnyOrder(
                        error -> assertThat(error).isNull(),
                        error -> assertThat(error)
                                .isInstanceOfSatisfying(
                                        ThrottlingQuotaExceededException.class,
                                        rejection -> assertThat(rejection.throttleTimeMs())
                                                .isPositive()));
    }

    private Admin limitedAdmin(String clientId) throws Exception {
        limit(clientId, "controller_mutation_rate", MUTATIONS_PER_SECOND);
        return Admin.create(Map.of("bootstrap.servers", server.bootstrap(), "client.id", clientId));
    }

    private void limitProducers(String clientId) throws Exception {
        limit(clientId, "producer_byte_rate", BYTES_PER_SECOND);
    }

    private void limit(String clientId, String quota, double value) throws Exception {
        ClientQuotaEntity entity = new ClientQuotaEntity(new HashMap<>(Map.of(ClientQuotaEntity.CLIENT_ID, clientId)));
        try (Admin admin = clients.admin()) {
            admin.alterClientQuotas(List.of(
                            new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(quota, value)))))
                    .all()
                    .get();
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .containsEntry(entity, Map.of(quota, value));
        }
    }

    private static ProduceRequestData produce() {
        MemoryRecords records = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[RECORD_BYTES]));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return request;
    }
}
