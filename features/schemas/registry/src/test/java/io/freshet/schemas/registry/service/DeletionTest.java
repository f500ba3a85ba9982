// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.registry.model.Limits;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeletionTest extends RegistryFixture {
    @Test
    void aSoftDeleteKeepsTheIdAndAPermanentOneRetiresIt() {
        String guid = client.register("s", "'int'").json().get("guid").asText();
        client.put("/config/s", "{'compatibility':'FULL'}").json();
        client.delete("/subjects/s?permanent=true").fails(40405);
        client.delete("/subjects/s/versions/1?permanent=true").fails(40407);

        client.delete("/subjects/s").is("[1]");
        client.delete("/subjects/s").fails(40404);
        client.delete("/subjects/s/versions/1").fails(40406);
        client.get("/config/s").fails(40408);
        client.get("/subjects").is("[]");
        client.get("/subjects?deletedOnly=true").is("['s']");
        client.get("/subjects/s/versions/1").fails(40401);
        assertThat(client.get("/subjects/s/versions/1?deleted=true").id()).isEqualTo(1);
        assertThat(client.post("/subjects/s?deleted=true", "'int'", "").id()).isEqualTo(1);
        client.get("/schemas/ids/1/schema").is("'int'");

        client.delete("/subjects/s?permanent=true").is("[1]");
        client.get("/schemas/ids/1").fails(40403);
        client.get("/schemas/guids/" + guid).fails(40403);
        other.register("s", "'int'").is("{'id':2,'version':1,'guid':'" + guid + "'}");
    }

    @Test
    void aVersionNumberIsNotReusedWhileItsSubjectExists() {
        client.register("s", "'int'").json();
        client.register("s", "'long'").json();
        client.register("t", "'long'").json();
        client.delete("/subjects/s/versions/latest").is("2");
        client.delete("/subjects/s/versions/2?permanent=true").is("2");

        assertThat(client.register("s", "'long'").id()).isEqualTo(2);
        client.get("/subjects/s/versions?deleted=true").is("[1,3]");
    }

    @Test
    void referencesProtectTheirTargets() {
        client.register("a", record("A", A)).json();
        client.register("b", holder("B", "A"), reference("A", "a", 1)).json();

        client.delete("/subjects/a").fails(42206, "[2]");
        client.delete("/subjects/b").json();
        client.delete("/subjects/a").json();
        client.register("c", holder("B", "A"), reference("A", "a", 1)).fails(42201, "deleted");
        client.delete("/subjects/a?permanent=true").fails(42206);
        client.delete("/subjects/b?permanent=true").json();
        client.delete("/subjects/a?permanent=true").is("[1]");
    }

    @Test
    void aSubjectThatReferencesItselfCanBeDeleted() {
        client.importSchema("s", record("A", A), "'id':1,'version':2").json();
        client.importSchema("s", holder("B", "A"), "'id':2,'version':1," + reference("A", "s", 2))
                .json();

        client.purge("s");

        assertThat(store.latest().entries().keySet().stream().map(key -> key.substring(0, key.indexOf('\t'))))
                .containsOnly("layout", "max-id", "id", "guid");
    }

    @Test
    void aSchemaWhoseReferenceWasRecreatedGetsAnotherIdAndGuid() {
        client.register("a", record("A", A)).json();
        JsonNode before =
                client.register("b", holder("B", "A"), reference("A", "a", 1)).json();
        client.purge("b");
        client.purge("a");
        client.register("a", record("A", REQUIRED_B)).json();

        client.importSchema("b", holder("B", "A"), "'id':2," + reference("A", "a", 1))
                .fails(42205);
        JsonNode after =
                client.register("b", holder("B", "A"), reference("A", "a", 1)).json();
        assertThat(after.get("id").asInt()).isEqualTo(4);
        assertThat(after.get("guid")).isNotEqualTo(before.get("guid"));
    }

    @Test
    void aTablePreventsOnlyAPermanentDelete() {
        client.register("s", "'int'").json();
        tables.objection = subject -> Optional.of("table t reads it");

        client.delete("/subjects/s").json();
        client.delete("/subjects/s?permanent=true").fails(42206, "table t reads it");
        client.delete("/subjects/s/versions/1?permanent=true").fails(42206, "table t reads it");
        client.get("/schemas/ids/1/schema").is("'int'");
    }

    @Test
    void aSubjectAtTheLimitOfComparisonsIsDeletedInSeveralCommits() {
        String subject = "s".repeat(1_000);
        int count = Limits.VERSIONS_COMPARED + 1;
        client.importSchema(subject, "'int'", "'id':1,'version':1").json();
        IntStream.rangeClosed(2, count)
                .mapToObj(i -> client.start(
                        "POST",
                        "/subjects/" + subject + "/versions?import=true",
                        Client.body("'int'", "'id':1,'version':" + i)))
                .toList()
                .forEach(reply -> reply.join().json());
        client.put("/config", "{'compatibility':'FULL_TRANSITIVE'}").json();
        client.register(subject, "'long'").fails(42209, "versions to compare");
        int commits = node.commits.get();

        assertThat(client.delete("/subjects/" + subject).json()).hasSize(count);
        assertThat(client.delete("/subjects/" + subject + "?permanent=true").json())
                .hasSize(count);

        assertThat(node.commits.get() - commits).isGreaterThan(2);
        client.get("/subjects?deleted=true").is("[]");
        client.get("/schemas/ids/1").fails(40403);
    }
}
