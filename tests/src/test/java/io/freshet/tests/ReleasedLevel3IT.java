// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The sample of release 0.2.0, whose tables have equality deletes and the earlier column types. */
@Slow.Storage
class ReleasedLevel3IT extends ReleasedDataContract {
    ReleasedLevel3IT() {
        super("e6ab8356", "wCX4usBrQ8aSUEBFb97prg");
    }

    @Test
    @Order(AFTER_READS + 1)
    void theUpsertTableIsConvertedWhileItIsPublished() throws Exception {
        Map<Object, Object> expected = stock();

        assertThat(table("convert", "stock")).contains("now deletes rows by position");

        assertThat(stock()).isEqualTo(expected);
        assertThat(expected.remove("k2")).isNotNull();
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("stock", bytes("k2"), null)).get();
        }
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(stock()).isEqualTo(expected));
        assertThat(table("convert", "stock")).contains("already deletes rows by position");
        assertThat(table("verify", "stock")).contains("Sound: ");
        assertThat(table("convert", "stock", "--deletes", "keys")).contains("deletes rows by key");
    }

    /** A broker of the release would write wrong rows to a table with the new column types. */
    @Test
    @Order(AFTER_READS + 2)
    void tablesGetTheNewColumnTypesOnlyAfterTheFeatureLevelIsRaised() throws Exception {
        String event = """
                {"schema":{"type":"struct","fields":[{"type":"string","field":"op"},{"type":"struct","field":"after","fields":
                [{"type":"int32","name":"io.debezium.time.Date","field":"born"}]}]},"payload":{"op":"c","after":{"born":1}}}""";
        clients.createTopic(
                "people",
                1,
                Map.of(
                        "table.enable",
                        "true",
                        "table.value.format",
                        "json",
                        "table.envelope",
                        "debezium",
                        "table.lag.ms",
                        "200"));
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("people", bytes(event))).get();
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(table("info", "people"))
                        .containsPattern("born +long +date")
                        .contains("freshet table rewrite --topic people"));
        assertThat(table("info", "people", "--output", "json")).contains("wrongColumns", "rightType");
        assertThat(table("rewrite", "people")).contains("requires freshet.version 4");
        await().atMost(TIMEOUT).until(() -> !rows("people").isEmpty());
        assertThat(rows("people").get(0).getField("born")).isEqualTo(1L);
        String totals = tableTotals();

        raiseFeatureLevel(4);

        for (String topic : List.of("people", "sales", "stock")) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(table("rewrite", topic)).contains("Rewrote topics." + topic));
            assertThat(table("verify", topic)).contains("Sound: ");
        }
        assertThat(rows("people").get(0).getField("born")).isEqualTo(LocalDate.ofEpochDay(1));
        assertThat(table("info", "people")).doesNotContain("rewrite");
        assertThat(tableTotals()).isEqualTo(totals);
    }
}
