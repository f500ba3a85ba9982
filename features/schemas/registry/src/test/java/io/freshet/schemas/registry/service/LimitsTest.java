// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.schemas.registry.avro.AvroFormat;
import io.freshet.schemas.registry.format.SchemaFormat;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.operation.Parsers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitsTest extends RegistryFixture {
    private static String documented(String name, String doc) {
        return "{'type':'record','name':'" + name + "','doc':'" + doc + "','fields':[]}";
    }

    @Test
    void largeInputIsRejected() {
        client.register("s", documented("R", "x".repeat(Limits.SCHEMA_BYTES))).fails(42209);
        client.register("s", "'int'", "'metadata':{'k':'" + "x".repeat(Limits.CONTRACT_LENGTH) + "'}")
                .fails(42209);
        client.register("é".repeat(513), "'int'").fails(42208);
        client.start("POST", "/subjects/s/versions", "[".repeat(100_000)).join().fails(400);

        assertThat(node.commits).hasValue(0);
    }

    @Test
    void aSchemaAtTheLimitFitsIntoACommit() {
        String doc = "é".repeat(10_000) + "x".repeat(Limits.SCHEMA_BYTES - 20_200);

        client.register("é".repeat(512), documented("R", doc)).json();

        assertThat(other.get("/schemas/ids/1/schema").json().get("doc").asText())
                .isEqualTo(doc);
    }

    @Test
    void aSchemaWhoseEscapesExceedACommitIsRejected() {
        String body = "{\"schemaType\":\"PROTOBUF\",\"schema\":\"message M {} //" + "é".repeat(750_000) + "\"}";

        client.start("POST", "/subjects/s/versions", body).join().fails(42209);

        assertThat(node.commits).hasValue(0);
    }

    @Test
    void aLargeListMustBeReadInPages() {
        String schema = documented("R", "é".repeat(500_000));
        for (int i = 0; i < 6; i++) {
            client.importSchema("s", schema, "'id':1,'version':" + (i + 1)).json();
        }

        client.get("/schemas").fails(42209, "offset");
        assertThat(client.get("/schemas?offset=4&limit=5").json().findValuesAsText("version"))
                .containsExactly("5", "6");
    }

    @Test
    void referencesHaveAMaximumDepth() {
        client.register("s0", record("R0")).json();
        for (int i = 1; i <= Limits.REFERENCE_DEPTH; i++) {
            client.register("s" + i, record("R" + i), reference("R" + (i - 1), "s" + (i - 1), 1))
                    .json();
        }

        client.register("deep", record("R"), reference("R50", "s50", 1)).fails(42209, "50 levels");
    }

    @Test
    void aCheckStopsAfterItsTime() {
        client.put("/config", "{'compatibility':'BACKWARD_TRANSITIVE'}").json();
        for (String type : List.of("'int'", "'long'", "'float'")) {
            client.register("s", type).json();
        }
        SchemaFormat slow = (text, references) -> {
            nanos.addAndGet(Duration.ofSeconds(6).toNanos());
            return new AvroFormat().parse(text, references);
        };
        Client slowClient =
                open(new Dispatcher(host(node), new Parsers(type -> slow), Limits.WAIT_TIME, Limits.REQUEST_TIME));

        slowClient.register("s", "'double'").fails(50002, "more than 10 s. Retry");
    }

    @Test
    void theCacheKeepsRecentSchemasAndEvictsOthers() {
        AtomicInteger parsed = new AtomicInteger();
        SchemaFormat counting = (text, references) -> {
            parsed.incrementAndGet();
            return new AvroFormat().parse(text, references);
        };
        Client counted =
                open(new Dispatcher(host(node), new Parsers(type -> counting), Limits.WAIT_TIME, Limits.REQUEST_TIME));
        counted.register("s", "'int'").json();
        counted.register("s", "'int'").json();
        assertThat(parsed).hasValue(1);

        for (int i = 0; i < 3; i++) {
            counted.register("large" + i, documented("R" + i, "x".repeat(800_000)))
                    .json();
        }
        counted.register("s", "'int'").json();

        assertThat(parsed).hasValue(5);
    }

    @Test
    void theCostOfARequestDoesNotGrowWithTheRegistry() {
        client.put("/config", "{'compatibility':'NONE'}").json();
        IntStream.range(0, 600)
                .mapToObj(i -> client.start(
                        "POST",
                        "/subjects/s" + i % 2 * i + "/versions",
                        Client.body(i % 2 == 0 ? record("R" + i) : "'int'", "")))
                .toList()
                .forEach(reply -> reply.join().json());
        int shared = client.post("/subjects/s1", "'int'", "").id();

        assertThat(reads(() -> client.get("/schemas/ids/" + shared))).isLessThan(10);
        assertThat(reads(() -> client.get("/subjects/s0/versions/latest"))).isLessThan(10);
        assertThat(reads(() -> client.get("/subjects?limit=1"))).isLessThan(10);
        assertThat(reads(() -> client.register("s0", "'int'"))).isLessThan(100);
    }

    private int reads(Supplier<Client.Reply> request) {
        store.entriesRead.set(0);
        request.get().json();
        return store.entriesRead.get();
    }
}
