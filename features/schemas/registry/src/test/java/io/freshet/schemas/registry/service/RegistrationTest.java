// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistrationTest extends RegistryFixture {
    @Test
    void aSchemaHasOneIdUnderAllSubjectsAndOneVersionInEach() {
        JsonNode first = client.register("s", record("R", A)).json();

        assertThat(other.register("s", " " + record("R", A) + "\n", "'references':[],'metadata':{},'id':-1")
                        .json())
                .isEqualTo(first);
        assertThat(client.register("t", record("R", A)).id()).isEqualTo(1);
        assertThat(client.register("s", record("R", A, OPTIONAL_B)).id()).isEqualTo(2);
        other.get("/subjects/s/versions").is("[1,2]");
        other.get("/schemas/ids/1/subjects").is("['s','t']");
        other.get("/schemas/ids/1/versions").is("[{'subject':'s','version':1},{'subject':'t','version':1}]");
        other.get("/schemas/ids/1/schema").is(record("R", A));
        other.get("/subjects/s/versions/-1/schema").is(record("R", A, OPTIONAL_B));
        assertThat(other.get("/schemas/guids/" + first.get("guid").asText()).json())
                .isEqualTo(other.get("/schemas/ids/1").json());
        other.get("/schemas/guids/" + first.get("guid").asText() + "/ids").is("[{'context':'.','id':1}]");
        assertThat(other.post("/subjects/t", record("R", A), "").id()).isEqualTo(1);
    }

    @Test
    void errorsHaveTheCodesAndMessagesThatClientsMatch() {
        assertThat(client.get("/subjects/s/versions/latest").message()).isEqualTo("Subject 's' not found.");
        client.post("/subjects/s", "'int'", "").fails(40401);
        client.register("s", record("R", A)).json();

        assertThat(client.post("/subjects/s", "'int'", "").message()).isEqualTo("Schema not found");
        client.get("/schemas/ids/99").fails(40403, "Schema 99 not found");
        client.get("/schemas/guids/x").fails(40403);
        client.get("/subjects/s/versions/3").fails(40402, "Version 3 not found");
        client.get("/subjects/s/versions/a").fails(42202, "is not a valid version id");
        client.get("/subjects/s/versions/0").fails(42202);
        client.register("s", "{").fails(42201, "Invalid schema");
        client.post("/subjects/s", "{", "").fails(42201, "Invalid schema");
        client.register("s", "'int'", "'schemaType':'XML'").fails(42201);
        client.register("s\t1", "'int'").fails(42208);
        client.register("s", "'int'", "'references':3").fails(422, "references");
        client.start("POST", "/subjects/s/versions", "{").join().fails(400);
        client.put("/config", "{'compatibility':'UP'}").fails(42203, "Invalid compatibility level");
        client.put("/mode", "{}").fails(42204);
        client.put("/subjects", "{}").fails(405);
        client.get("/associations/resources/-/t").fails(404);
        client.get("/exporters").fails(42205, "does not support");
        client.put("/config", "{'validateFields':true}").fails(42205, "validateFields");
        client.register("s", "'int'", "'schemaTagsToAdd':[{}]").fails(42205, "tags");
    }

    @Test
    void normalizationAppliesByParameterOrConfigurationAndAsAFallbackOfLookups() {
        String yx = record("R", "{'name':'a','type':'int','y':1,'x':2}");
        String xy = record("R", "{'name':'a','type':'int','x':2,'y':1}");
        client.register("s", yx).json();

        assertThat(client.post("/subjects/s", xy, "").id()).isEqualTo(1);
        assertThat(client.post("/subjects/s/versions?normalize=True", xy, "").id())
                .isEqualTo(1);
        assertThat(client.register("s", xy).id()).isEqualTo(2);
        assertThat(client.post("/subjects/s", yx, "").id()).isEqualTo(1);
        client.put("/config", "{'normalize':true}").json();
        assertThat(client.register("t", yx).id()).isEqualTo(2);
    }

    @Test
    void protobufTextAndDescriptorHaveOneId() {
        client.register("p", "syntax = 'proto3'; message M { int32 a = 1; }", "'schemaType':'PROTOBUF'")
                .json();
        JsonNode serialized = other.get("/schemas/ids/1?format=serialized").json();

        assertThat(serialized.get("schemaType").asText()).isEqualTo("PROTOBUF");
        assertThat(serialized.get("schema").asText()).doesNotContain("message");
        assertThat(client.register("q", serialized.get("schema").asText(), "'schemaType':'PROTOBUF'")
                        .id())
                .isEqualTo(1);
        client.register("p", "{'type':'object'}", "'schemaType':'JSON'").fails(409, "of type JSON");
    }

    @ParameterizedTest
    @CsvSource({"NONE,true,true", "BACKWARD,false,true", "FORWARD,true,false", "FULL,false,false"})
    void theLevelDecides(String level, boolean mayAdd, boolean mayRemove) {
        client.put("/config/s", "{'compatibility':'" + level + "'}").is("{'compatibility':'" + level + "'}");
        client.register("s", record("R", A)).json();

        other.post("/compatibility/subjects/s/versions/1", record("R"), "").is("{'is_compatible':" + mayRemove + "}");
        other.post("/compatibility/subjects/s/versions", record("R", A, REQUIRED_B), "")
                .is("{'is_compatible':" + mayAdd + "}");
        assertThat(other.register("s", record("R", A, REQUIRED_B)).status()).isEqualTo(mayAdd ? 200 : 409);
    }

    @Test
    void aTransitiveLevelComparesAllLiveVersions() {
        client.put("/config", "{'compatibility':'BACKWARD_TRANSITIVE'}").json();
        client.register("s", record("R", A)).json();
        client.register("s", record("R", A, OPTIONAL_B)).json();

        client.register("s", record("R", A, REQUIRED_B))
                .fails(409, "Schema being registered is incompatible with an earlier schema", "version 1");
        client.post("/compatibility/subjects/s/versions/latest?verbose=true", record("R", A, REQUIRED_B), "")
                .is("{'is_compatible':true,'messages':[]}");
        client.delete("/subjects/s/versions/1").is("1");
        assertThat(client.register("s", record("R", A, REQUIRED_B)).id()).isEqualTo(3);
    }

    @Test
    void aTableRejectsANewVersionButNotAKnownOne() {
        client.register("s", record("R", A)).json();
        client.put("/config/orders-value", "{'alias':'s'}").json();
        tables.objection = subject -> subject.equals("orders-value") ? Optional.of("column b") : Optional.empty();

        client.register("s", record("R", A, OPTIONAL_B)).fails(409, "column b");
        client.post("/compatibility/subjects/s/versions?verbose=true", record("R", A, OPTIONAL_B), "")
                .is("{'is_compatible':false,'messages':['column b']}");
        assertThat(client.register("orders-value", record("R", A)).id()).isEqualTo(1);
    }

    @Test
    void referencesResolveTransitively() {
        client.register("a", record("A", A)).json();
        client.register("b", holder("B", "A"), reference("A", "a", -1)).json();
        client.register("c", holder("C", "B"), reference("B", "b", 1)).json();

        assertThat(tables.references.keySet()).containsExactly("A", "B");
        assertThat(client.get("/schemas/ids/2")
                        .json()
                        .at("/references/0/version")
                        .asInt())
                .isEqualTo(1);
        client.get("/subjects/a/versions/1/referencedby").is("[2]");
        client.register("d", holder("D", "A"), reference("A", "a", 2)).fails(42201, "does not exist");
        client.register("d", "{}", "'schemaType':'JSON'," + reference("A", "a", 1))
                .fails(42201, "of type AVRO");
    }

    @Test
    void anAliasCannotChangeWhatAReferenceMeans() {
        client.register("a", record("A", A)).json();
        client.register("b", holder("B", "A"), reference("A", "a", 1)).json();
        client.put("/config/alias", "{'alias':'a'}").json();

        client.put("/config/a", "{'alias':'b'}").fails(42206);
        client.register("c", holder("B", "A"), reference("A", "alias", 1)).fails(42201, "alias");
    }

    @Test
    void contractsArePartOfTheIdentityAndAreInheritedAndMerged() {
        String rules = "'ruleSet':{'domainRules':[{'name':'r','type':'CEL'}]}";
        client.register("plain", record("R", A)).json();
        assertThat(client.register("s", record("R", A), rules + ",'metadata':{'properties':{'k':'1','l':'2'}}")
                        .id())
                .isEqualTo(2);
        client.put(
                        "/config/s",
                        "{'defaultMetadata':{'properties':{'k':'0','m':'3'}},'overrideMetadata':{'properties':{'l':'9'}}}")
                .json();

        JsonNode next = client.register("s", record("R", A, OPTIONAL_B)).json();

        assertThat(next.at("/ruleSet/domainRules/0/name").asText()).isEqualTo("r");
        assertThat(next.at("/metadata/properties")).isEqualTo(Client.parse("{\"k\":\"1\",\"l\":\"9\",\"m\":\"3\"}"));
        assertThat(client.register("s", record("R", A, OPTIONAL_B)).json()).isEqualTo(next);
        assertThat(client.post("/subjects/s", record("R", A), "").id()).isEqualTo(2);
        assertThat(client.get("/subjects/s/metadata?key=k&value=1").id()).isEqualTo(3);
        assertThat(client.get("/subjects/s/metadata?key=k&key=l&value=1&value=2")
                        .id())
                .isEqualTo(2);
        JsonNode retagged =
                client.register("s", "", "'metadata':{'properties':{'k':'7'}}").json();
        assertThat(retagged.get("version").asInt()).isEqualTo(3);
        assertThat(retagged.get("schema")).isEqualTo(next.get("schema"));
    }

    @Test
    void onlyVersionsOfOneCompatibilityGroupAreCompared() {
        client.put("/config/s", "{'compatibilityGroup':'major'}").json();
        client.register("s", "'int'", "'metadata':{'properties':{'major':'1'}}").json();

        client.register("s", "'string'", "'metadata':{'properties':{'major':'2'}}")
                .json();
        client.register("s", "'string'", "'metadata':{'properties':{'major':'1'}}")
                .fails(409, "version 1");
    }

    @Test
    void oneNameCannotStandForTwoVersions() {
        client.register("m", record("M", A)).json();
        client.register("m", record("M", A, OPTIONAL_B)).json();
        client.register("p", holder("P", "M"), reference("M", "m", 1)).json();
        client.register("q", holder("Q", "M"), reference("M", "m", 2)).json();
        client.register("r", holder("Q", "M"), reference("m.avsc", "m", 2)).json();
        String both = "'references':[{'name':'P','subject':'p','version':1},{'name':'Q','subject':'q','version':1}]";

        client.register("s", "['P','Q']", both).fails(42201, "version 1 of subject 'm' and version 2");
        client.register("s", "['P','Q']", both.replace("'q'", "'r'")).fails(42201);
        client.post("/compatibility/subjects/s/versions", "['P','Q']", both).fails(42201);
        client.importSchema("s", "['P','Q']", both + ",'id':70").json();
        assertThat(client.register("s", "['P','Q']", both).id()).isEqualTo(70);
    }

    @Test
    void aLaterVersionOfAProtobufImportMayReplaceAnEarlierOne() {
        String type = "'schemaType':'PROTOBUF'";
        client.register("m", "message M {}", type).json();
        client.register("m", "message M { optional int32 a = 1; }", type).json();
        client.register("p", "import 'm'; message P {}", type + "," + reference("m", "m", 1))
                .json();
        String later = "{'name':'m','subject':'m','version':2}";
        String earlier = "{'name':'p','subject':'p','version':1}";
        String text = "import 'm'; import 'p'; message S {}";

        client.register("s", text, type + ",'references':[" + earlier + "," + later + "]")
                .fails(42201, "for both");
        client.register("s", text, type + ",'references':[" + later + "," + earlier + "]")
                .json();
    }

    @Test
    void aSubjectIsNotServedTheCommentsOfAnother() {
        String type = "'schemaType':'PROTOBUF'";
        List<String> texts = List.of("message M {} // first", "message M {} /* second */", "message M {}");
        for (String text : texts) {
            int id = client.register("s" + texts.indexOf(text), text, type).id();
            assertThat(client.get("/schemas/ids/" + id + "/schema").body()).isEqualTo(text);
            assertThat(client.register("copy" + id, text, type).id()).isEqualTo(id);
            assertThat(client.register("s0", text, type).id()).isEqualTo(1);
        }
    }

    @Test
    void anUnusedJsonDefinitionNeedNotBeASchema() {
        client.register("s", "{'$defs':{'note':'text'}}", "'schemaType':'JSON'").json();
        client.register("t", "{'$defs':{'note':'text'},'$ref':'#/$defs/note'}", "'schemaType':'JSON'")
                .fails(42201, "must be a schema");
    }
}
