// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryCaller.Action;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizationTest extends RegistryFixture {
    private final List<String> log = new CopyOnWriteArrayList<>();

    /** May do everything to the subjects that begin with "m", and only REGISTER to "shared". */
    private final RegistryCaller owner = new RegistryCaller() {
        @Override
        public boolean allows(Action action, String subject) {
            return subject.startsWith("m") || (subject.equals("shared") && action == Action.REGISTER);
        }

        @Override
        public void require(Action action, String subject) {
            if (!allows(action, subject)) {
                throw deny(action + " " + subject);
            }
        }

        @Override
        public void requireOperator() {
            throw deny("operator");
        }

        private FreshetException deny(String what) {
            log.add("denied " + what);
            return new FreshetException(ErrorKind.DENIED, "Denied: " + what);
        }

        @Override
        public void audit(String change) {
            log.add(change);
        }
    };

    @ParameterizedTest
    @CsvSource({
        "GET,/schemas/ids/1,READ secret",
        "GET,/schemas/ids/1/schema?subject=mine,READ secret",
        "GET,/schemas/ids/1/subjects,READ secret",
        "GET,/schemas/ids/1/versions,READ secret",
        "GET,/schemas/guids/GUID,READ secret",
        "GET,/schemas/guids/GUID/ids,READ secret",
        "POST,/subjects/secret,READ secret",
        "GET,/subjects/secret/metadata,READ secret",
        "GET,/subjects/secret/versions,READ secret",
        "GET,/subjects/secret/versions/1,READ secret",
        "GET,/subjects/my-alias/versions/1,READ secret",
        "GET,/subjects/absent/versions/1,READ absent",
        "GET,/subjects/secret/versions/latest/schema,READ secret",
        "GET,/subjects/secret/versions/1/referencedby,READ secret",
        "POST,/compatibility/subjects/secret/versions,READ secret",
        "POST,/compatibility/subjects/secret/versions/1,READ secret",
        "GET,/config/secret,READ secret",
        "GET,/mode/secret,READ secret",
        "POST,/subjects/secret/versions,REGISTER secret",
        "POST,/subjects/my-alias/versions,REGISTER secret",
        "DELETE,/subjects/secret,DELETE secret",
        "DELETE,/subjects/secret/versions/1,DELETE secret",
        "PUT,/config/secret,CONFIGURE secret",
        "DELETE,/config/secret,CONFIGURE secret",
        "PUT,/mode/secret,CONFIGURE secret",
        "DELETE,/mode/secret,CONFIGURE secret",
        "POST,/subjects/mine/versions?import=true,operator",
        "PUT,/config,operator",
        "DELETE,/config/:.c:,operator",
        "PUT,/contexts/.c/mode,operator",
        "DELETE,/mode,operator",
        "PUT,/schemas/max-id,operator",
        "DELETE,/contexts/.c,operator"
    })
    void aDenialIsAuditedOnce(String method, String url, String denial) {
        String guid = client.register("secret", "'int'").json().get("guid").asText();
        client.put("/config/my-alias", "{'alias':'secret'}").json();
        String body = method.equals("POST") ? Client.body("'int'", "") : "";

        client.as(owner).start(method, url.replace("GUID", guid), body).join().fails(40301);

        assertThat(log).containsExactly("denied " + denial);
    }

    @Test
    void anIdIsReadableThroughAnyOfItsSubjectsEvenOnALaggingBroker() {
        for (int i = 0; i < 70; i++) {
            client.register("a" + i, "'int'").json();
        }
        assertThat(client.as(owner).get("/schemas/ids/1").message()).doesNotContain("a0");
        log.clear();
        other.register("mine", "'int'").json();

        client.as(owner).get("/schemas/ids/1/schema").is("'int'");
        client.as(owner).get("/schemas/ids/1/subjects").is("['mine']");
        client.as(owner).get("/subjects").is("['mine']");
        assertThat(client.as(owner).get("/schemas").json()).hasSize(1);
        assertThat(log).isEmpty();
    }

    @Test
    void aReferenceNeedsItsTargetAndThenMakesItReadable() {
        client.register("a", record("A", A)).json();
        client.register("b", holder("B", "A"), reference("A", "a", 1)).json();
        client.register("a", record("A", A, OPTIONAL_B)).json();
        client.as(owner)
                .register("mine", holder("C", "B"), reference("B", "b", 1))
                .fails(40301);
        client.as(owner).put("/config/mine", "{'alias':'b'}").fails(40301);

        client.register("mine", holder("C", "B"), reference("B", "b", 1)).json();

        assertThat(client.as(owner).get("/subjects/a/versions/1").id()).isEqualTo(1);
        client.as(owner).get("/subjects/a/versions/2").fails(40301);
    }

    /** Serializers and converters send the references of a schema when they look it up. */
    @Test
    void aReadableSchemaCanBeLookedUpWithItsReferences() {
        client.register("a", record("A", A)).json();
        client.register("a", record("A", A, OPTIONAL_B)).json();
        int id = client.register("mine", holder("B", "A"), reference("A", "a", 1))
                .id();
        Client mine = client.as(owner);

        assertThat(mine.post("/subjects/mine", holder("B", "A"), reference("A", "a", 1))
                        .id())
                .isEqualTo(id);
        assertThat(mine.register("mine", holder("B", "A"), reference("A", "a", 1))
                        .id())
                .isEqualTo(id);
        for (int version : List.of(2, 3, -1)) {
            mine.register("mine", holder("B", "A"), reference("A", "a", version))
                    .fails(40301);
        }
    }

    @Test
    void whoeverMayOnlyCreateASubjectCannotConstrainItsLaterVersions() {
        Client mine = client.as(owner);
        mine.register("shared", "'int'", "'ruleSet':{'domainRules':[{'name':'r'}]}")
                .fails(40301);
        int id = mine.register("shared", "'int'").id();

        assertThat(mine.register("shared", "'int'").id()).isEqualTo(id);
        mine.register("shared", "'long'").fails(40301);
        client.delete("/subjects/shared").json();
        mine.register("shared", "'long'").fails(40301);
    }

    @Test
    void onlyAnOperatorEntersOrLeavesAnImport() {
        client.as(owner).put("/mode/mine", "{'mode':'IMPORT'}").fails(40301);
        client.put("/mode/mine", "{'mode':'IMPORT'}").json();
        client.as(owner).register("mine", "'int'", "'id':9").fails(40301);
        client.as(owner).put("/mode/mine", "{'mode':'READWRITE'}").fails(40301);
        client.as(owner).delete("/mode/mine").fails(40301);
        client.put("/mode", "{'mode':'IMPORT'}").json();
        client.as(owner).put("/mode/my-other", "{'mode':'READWRITE'}").fails(40301);
    }

    @Test
    void eachChangeIsAuditedOnce() {
        Client mine = client.as(owner);
        for (int i = 0; i < 2; i++) {
            mine.register("mine", "'int'").json();
            mine.put("/config/mine", "{'compatibility':'FULL','defaultMetadata':{}}")
                    .json();
            mine.put("/mode/mine", "{'mode':'READWRITE'}").json();
        }
        mine.purge("mine");

        assertThat(log)
                .containsExactly(
                        "registered version 1 of subject 'mine' with ID 1",
                        "configured subject 'mine': compatibilityLevel=\"FULL\", defaultMetadata",
                        "set the mode of subject 'mine' to READWRITE",
                        "soft-deleted 1 of 1 versions of subject 'mine'",
                        "permanently deleted 1 of 1 versions of subject 'mine'");
    }

    @Test
    void aCommitWithAnUnknownOutcomeIsAuditedAndCanBeRetried() {
        node.commitGate = CompletableFuture.failedFuture(new FreshetException(ErrorKind.DENIED, "bucket policy"));

        client.as(owner).register("mine", "'int'").fails(50001, "bucket policy");

        assertThat(log).containsExactly("registered version 1 of subject 'mine' with ID 1 (outcome unknown)");
        assertThat(other.register("mine", "'int'").id()).isEqualTo(1);
    }
}
