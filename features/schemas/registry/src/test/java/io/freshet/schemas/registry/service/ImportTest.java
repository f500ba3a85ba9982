// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ImportTest extends RegistryFixture {
    private static final String GUID = "00112233-4455-6677-8899-aabbccddeeff";

    @Test
    void importModeKeepsTextIdVersionAndGuid() {
        String text = " { 'type' : 'string' } ";
        String fields = "'id':70,'version':5,'guid':'" + GUID + "'";
        client.register("s", text, fields).fails(42205, "not in import mode");
        client.put("/mode", "{'mode':'IMPORT'}").is("{'mode':'IMPORT'}");

        client.register("s", text, fields).is("{" + fields + "}");
        client.register("s", text, fields).is("{" + fields + "}");
        client.register("s", "'int'", "'id':3,'version':2,'deleted':true").json();

        assertThat(node.commits).hasValue(3);
        assertThat(other.get("/schemas/guids/" + GUID).json().get("schema").asText())
                .isEqualTo(text.replace('\'', '"'));
        other.get("/subjects/s/versions?deleted_only=True").is("[2]");
        assertThat(other.register("s", "'string'").id()).isEqualTo(70);
        other.register("t", "'long'").fails(42205, "import mode");
        other.delete("/mode").json();
        assertThat(other.register("t", "'long'").id()).isEqualTo(71);
        other.register("s", "'string'", "'id':9").fails(42207);
    }

    @Test
    void anIdVersionOrGuidWithAnotherMeaningIsRejected() {
        client.importSchema("s", "'int'", "'id':1,'version':1,'guid':'" + GUID + "'")
                .json();

        client.importSchema("t", "'long'", "'id':1")
                .fails(42205, "subject 's', which differs. An ID is never reassigned, so keep the topics");
        client.importSchema("t", "'int'", "'id':1,'metadata':{'properties':{'k':'v'}}")
                .fails(42205);
        client.importSchema("t", "'int'", "'id':1,'guid':'" + GUID.replace('0', '1') + "'")
                .fails(42205, "GUID");
        client.importSchema("s", "'int'", "'id':2,'version':1")
                .fails(42205, "which has ID 1. If no record needs that version, delete it permanently");
        client.importSchema(":.c:t", "'long'", "'id':2,'guid':'" + GUID + "'").fails(42205, "GUID");
        client.purge("s");
        client.importSchema("s", "'long'", "'id':1").fails(42205, "deleted permanently");
        client.importSchema("s", "'long'", "'id':2,'guid':'" + GUID + "'").fails(42205, "GUID");
        client.importSchema("s", "'int'", "'id':1").is("{'id':1,'version':1,'guid':'" + GUID + "'}");
    }

    @Test
    void equivalentTextsKeepTheirOwnIds() {
        client.importSchema("s", "'int'", "'id':1").json();
        client.importSchema("s", "{'type':'int'}", "'id':2").json();

        assertThat(client.post("/subjects/s", "'int'", "").id()).isEqualTo(1);
        client.get("/schemas/ids/2/schema").is("{'type':'int'}");
    }

    @Test
    void reservedIdsAreSkippedAndOutliveTheirContext() {
        client.put("/contexts/.c/schemas/max-id", "{'maxId':500}").is("{'maxId':500}");
        client.put("/contexts/.c/schemas/max-id", "{'maxId':7}").is("{'maxId':500}");
        assertThat(client.register(":.c:s", "'int'").id()).isEqualTo(501);
        client.delete("/contexts/.c").fails(42205);
        client.purge(":.c:s");
        client.delete("/contexts/.c").json();

        client.get("/contexts").is("['.']");
        assertThat(client.register(":.c:s", "'long'").id()).isEqualTo(502);
        assertThat(other.get("/contexts/.c/schemas/ids/502?fetchMaxId=true")
                        .json()
                        .get("maxId")
                        .asInt())
                .isEqualTo(502);
        client.put("/schemas/max-id", "{'maxId':2147483647}").json();
        client.register("s", "'int'").fails(42205, "used or reserved");
    }

    @Test
    void modesGuardChanges() {
        client.register("s", "'int'").json();
        client.get("/mode/s").fails(40409);
        client.put("/mode", "{'mode':'IMPORT'}").fails(42205, "force=true");
        client.put("/mode/s?force=true", "{'mode':'IMPORT'}").json();
        client.put("/mode/s", "{'mode':'READONLY'}").json();

        assertThat(client.register("s", "'int'").id()).isEqualTo(1);
        client.register("s", "'long'").fails(42205, "read-only");
        client.importSchema("s", "'long'", "'id':5").fails(42205, "read-only");
        client.delete("/subjects/s").fails(42205);
        client.put("/config/s", "{'compatibility':'NONE'}").fails(42205);
        client.put("/mode/s", "{'mode':'READWRITE'}").json();
        client.put("/mode", "{'mode':'READONLY_OVERRIDE'}").json();
        client.get("/mode/s?defaultToGlobal=true").is("{'mode':'READONLY_OVERRIDE'}");
        client.register("s", "'long'").fails(42205);
    }

    @Test
    void anAvroSchemaWithInvalidNamesIsImportedAndEvolves() {
        String field = "{'name':'user-id','type':'long'}";
        client.importSchema("s", " " + record("R", field), "'id':7").json();

        assertThat(other.register("s", record("R", field)).id()).isEqualTo(7);
        other.register("t", record("R", field)).fails(42201, "user-id");
        other.register("t", holder("H", "R"), reference("R", "s", 1)).json();
        other.register("s", "{").fails(42201);
        other.register("s", record("R", field, REQUIRED_B)).fails(409);
        other.register("s", record("R", field, OPTIONAL_B)).json();
        other.register("s", record("R", OPTIONAL_B)).json();
        assertThat(other.post("/subjects/s", record("R", field), "").id()).isEqualTo(7);
    }

    @Test
    void aProtobufSchemaWithUndefinedOptionsIsImportedAndEvolves() {
        String type = "'schemaType':'PROTOBUF'";
        String text = "syntax = 'proto3'; import 'acme.proto'; import 'google/protobuf/timestamp.proto'; message V {"
                + " string url = 1 [(acme.sensitive) = true]; google.protobuf.Timestamp at = 2; optional int32 n = 3;"
                + " map<string, int32> m = 4; oneof o { E e = 5; } enum E { Z = 0; } }";
        client.importSchema("s", text, type + ",'id':7").json();

        assertThat(other.register("s", text, type).id()).isEqualTo(7);
        assertThat(other.post("/subjects/s", text.replace("; ", ";\n"), type).id())
                .isEqualTo(7);
        assertThat(other.get("/schemas/ids/7/schema?format=serialized").body()).matches("[A-Za-z0-9+/=]+");
        other.register("s", text.replace("string url", "int32 url"), type).fails(409, "cannot read");
        assertThat(other.register("s", text.replace("true", "false"), type).id())
                .isEqualTo(8);
        other.register("s", text.replace("import 'acme.proto';", "").replace("[(acme.sensitive) = true]", ""), type)
                .json();
    }

    @Test
    void aSchemaThatCannotBeParsedIsImportedButNotCompared() {
        String type = "'schemaType':'JSON'";
        String text = "{'anyOf':[{'$ref':'#'}]}";
        client.importSchema("s", text, type + ",'id':7").json();

        other.get("/schemas/ids/7/schema?format=resolved").is(text);
        assertThat(other.register("s", text, type).id()).isEqualTo(7);
        other.register("s", "{}", type).fails(409, "level to NONE", "cycle");
        other.put("/config/s", "{'compatibility':'NONE'}").json();
        other.register("s", text.replace("anyOf", "oneOf"), type).json();
        other.register("s", "{}", type).json();
    }
}
