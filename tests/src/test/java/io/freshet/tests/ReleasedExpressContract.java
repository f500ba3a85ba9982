// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.metadata.FreshetVersion;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The samples since release 0.3.0, which add the express WAL, schemas and position deletes. */
abstract class ReleasedExpressContract extends ReleasedDataContract {
    ReleasedExpressContract(String commit, String clusterId) {
        super(commit, clusterId);
    }

    @Override
    Map<String, String> settings() throws IOException {
        return Stream.of(sample.lines("flags.txt").get(0).split(" "))
                .filter(word -> !word.equals("--override"))
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
    }

    @Test
    void recordsThatAreOnlyInTheExpressWalAreRecovered() {
        assertHasNumbers(clients, "fast", 700);
    }

    @Test
    void schemasKeepTheirIdsAndVersions() throws Exception {
        for (String line : sample.lines("schemas.txt")) {
            String[] fields = line.split(" ", 4);
            JsonNode stored =
                    registry("GET", "/subjects/" + fields[0] + "/versions/" + fields[1] + "?deleted=true", "");

            assertThat(stored.get("id").asText()).as(line).isEqualTo(fields[2]);
            assertThat(stored.get("schema").asText()).isEqualToIgnoringWhitespace(fields[3]);
        }
        assertThat(registry("GET", "/subjects", "")).hasToString("[\"clicks-value\",\"orders-value\"]");
    }

    @Test
    @Order(AFTER_READS + 1)
    void writesContinueAfterTheFeatureLevelIsRaised() throws Exception {
        Map<Object, Object> expected = stock();
        assertThat(expected.remove("new")).isNotNull();

        raiseFeatureLevel(FreshetVersion.SUPPORTED.newest());
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("fast", bytes("701"))).get();
            producer.send(new ProducerRecord<>("stock", bytes("new"), null)).get();
        }

        assertHasNumbers(clients, "fast", 701);
        assertThat(registry("POST", "/subjects/next/versions", "{\"schema\":\"\\\"int\\\"\"}")
                        .get("id")
                        .asInt())
                .isGreaterThan(4);
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(stock()).isEqualTo(expected));
        assertThat(table("verify", "stock")).contains("Sound: ");
    }

    private JsonNode registry(String method, String path, String json) throws Exception {
        HttpResponse<String> response =
                HttpVisitor.as("ann", "example", server.http()).send(method, "/registry" + path, json);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    /** The topic has each number from 1 to {@code last} once, and each partition is in order. */
    static void assertHasNumbers(Clients clients, String topic, int last) {
        var partitions = readByPartition(clients, topic, "read_uncommitted").values();
        assertThat(partitions)
                .allSatisfy(
                        values -> assertThat(values.stream().map(Long::valueOf)).isSorted());
        assertThat(partitions.stream()
                        .flatMap(List::stream)
                        .map(Long::valueOf)
                        .sorted()
                        .toList())
                .isEqualTo(LongStream.rangeClosed(1, last).boxed().toList());
    }
}
