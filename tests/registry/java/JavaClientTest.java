// SPDX-License-Identifier: Apache-2.0

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.SchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.RestService;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.Metadata;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SubjectVersion;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.requests.RegisterSchemaRequest;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the registry through Confluent's Java client. Consecutive requests go to different brokers. */
class JavaClientTest {
    private static final String URL = System.getProperty("registry.url");
    private static final String ID = "{'name':'id','type':'int'}";
    private static final String OPTIONAL = "{'name':'note','type':'string','default':''}";
    private static final String REQUIRED = "{'name':'note','type':'string'}";

    private final RestService rest = new RestService(URL);
    private final String name = "T" + UUID.randomUUID().toString().replace("-", "");
    private final String subject = name + "-value";

    /** A new client, so that no result comes from its cache. */
    private static SchemaRegistryClient client() {
        return new CachedSchemaRegistryClient(URL, 100);
    }

    private String text(String... fields) {
        return ("{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}").replace('\'', '"');
    }

    private AvroSchema record(String... fields) {
        return new AvroSchema(text(fields));
    }

    private static String assertError(int status, int code, Executable request) {
        RestClientException error = assertThrows(RestClientException.class, request);
        assertEquals(List.of(status, code), List.of(error.getStatus(), error.getErrorCode()), error.getMessage());
        return error.getMessage();
    }

    @Test
    void aSchemaHasOneIdUnderAllSubjects() throws Exception {
        int id = client().register(subject, record(ID));

        assertEquals(record(ID), client().getSchemaById(id));
        assertEquals(id, client().register(subject, record(ID)));
        assertEquals(id, client().register(name + "-key", record(ID)));
        assertEquals(id, client().getId(subject, record(ID)));
        assertEquals(List.of(1), client().getAllVersions(subject));
        assertEquals(Set.of(subject, name + "-key"), Set.copyOf(client().getAllSubjectsById(id)));
        assertEquals(
                Set.of(new SubjectVersion(subject, 1), new SubjectVersion(name + "-key", 1)),
                Set.copyOf(client().getAllVersionsById(id)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'name':'a','type':{'type':'string'}}",
                "{'name':'a','type':{'type':'string','avro.java.string':'String'},'doc':'Größe ✓','aliases':['b']}",
                "{'name':'a','type':['null',{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}],'default':null}",
                "{'name':'a','type':{'type':'long','connect.version':1,'connect.name':'io.debezium.time.Timestamp'}}",
                "{'name':'a','type':{'type':'enum','name':'E','namespace':'x.y','symbols':['A','B'],'default':'A'}}",
                "{'name':'a','type':'double','default':1.5,'order':'descending'}"
            })
    void storedTextIsWhatTheClientPrints(String field) throws Exception {
        int id = rest.registerSchema(" " + text(field) + "\n", subject);

        assertEquals(record(field).canonicalString(), rest.getId(id).getSchemaString());
        assertEquals(id, client().getId(subject, record(field)));
    }

    @Test
    void versionsAreListedAndRead() throws Exception {
        int first = client().register(subject, record(ID));
        int second = client().register(subject, record(ID, OPTIONAL));

        assertEquals(second, client().getLatestSchemaMetadata(subject).getId());
        assertEquals(second, rest.getVersion(subject, -1).getId());
        assertEquals(first, client().getSchemaMetadata(subject, 1).getId());
        assertEquals(2, client().getVersion(subject, record(ID, OPTIONAL)));
        assertEquals(record(ID), new AvroSchema(rest.getVersionSchemaOnly(subject, 1)));
        assertEquals(record(ID), new AvroSchema(rest.getOnlySchemaById(first)));
        assertEquals(List.of(subject), List.copyOf(client().getAllSubjectsByPrefix(name)));
        assertEquals(2, client().getSchemas(name, false, false).size());
        assertEquals(1, client().getSchemas(name, false, true).size());
        assertEquals(Set.of("AVRO", "JSON", "PROTOBUF"), Set.copyOf(rest.getSchemaTypes()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b.proto", "a b", "a+b", "a:b", "a?b#c"})
    void subjectsMayContainReservedCharacters(String suffix) throws Exception {
        client().register(name + suffix, record(ID));

        assertEquals(name + suffix, rest.getLatestVersion(name + suffix).getSubject());
    }

    /** This client encodes such characters in ISO 8859-1. Decoded as UTF-8, different names would become one subject. */
    @Test
    void aSubjectThatIsNotEncodedInUtf8IsRejected() {
        assertError(400, 400, () -> client().register(name + "größe", record(ID)));
    }

    @Test
    void errorsHaveTheirCodes() throws Exception {
        assertError(404, 40401, () -> rest.getLatestVersion(subject));
        client().register(subject, record(ID));

        assertError(404, 40402, () -> rest.getVersion(subject, 2));
        assertError(404, 40403, () -> rest.getId(Integer.MAX_VALUE));
        assertError(404, 40403, () -> client().getId(subject, record(ID, OPTIONAL)));
        assertError(404, 40408, () -> rest.getConfig(subject));
        assertError(404, 40409, () -> rest.getMode(subject));
        assertError(422, 42201, () -> rest.registerSchema("{", subject));
        assertError(422, 42202, () -> rest.getVersion(subject, 0));
        assertError(422, 42203, () -> rest.updateCompatibility("SIDEWAYS", subject));
        assertError(422, 42204, () -> rest.setMode("SIDEWAYS", subject));
        String message = assertError(409, 409, () -> client().register(subject, record(ID, REQUIRED)));
        assertTrue(message.contains("note"), message);
    }

    @ParameterizedTest
    @CsvSource({"NONE,true,true", "BACKWARD,false,true", "FORWARD,true,false", "FULL,false,false"})
    void theLevelDecides(String level, boolean mayAddRequired, boolean mayRemoveRequired) throws Exception {
        client().register(subject, record(ID));
        assertEquals(level, client().updateCompatibility(subject, level));

        assertEquals(level, client().getCompatibility(subject));
        assertTrue(client().testCompatibility(subject, record(ID, OPTIONAL)));
        assertEquals(mayAddRequired, client().testCompatibility(subject, record(ID, REQUIRED)));
        assertEquals(mayRemoveRequired, client().testCompatibility(subject, record(OPTIONAL)));
        assertEquals(
                mayAddRequired,
                client().testCompatibilityVerbose(subject, record(ID, REQUIRED)).isEmpty());
        client().deleteCompatibility(subject);
        assertError(404, 40408, () -> rest.getConfig(subject));
    }

    @Test
    void aTransitiveLevelChecksAllVersions() throws Exception {
        client().register(subject, record(ID));
        client().register(subject, record(ID, OPTIONAL));

        client().updateCompatibility(subject, "BACKWARD_TRANSITIVE");
        assertError(409, 409, () -> client().register(subject, record(ID, REQUIRED)));
        client().updateCompatibility(subject, "BACKWARD");
        client().register(subject, record(ID, REQUIRED));
        assertEquals(List.of(1, 2, 3), client().getAllVersions(subject));
    }

    @Test
    void normalizationIgnoresTheOrderOfProperties() throws Exception {
        int id = client().register(subject, record("{'name':'id','type':'int','y':'1','x':'2'}"), true);

        assertEquals(id, client().register(subject, record("{'name':'id','type':'int','x':'2','y':'1'}"), true));
        assertEquals(List.of(1), client().getAllVersions(subject));
    }

    @Test
    void aSoftDeleteKeepsTheIdAndAHardDeleteRetiresIt() throws Exception {
        int id = client().register(subject, record(ID));
        assertError(404, 40405, () -> client().deleteSubject(subject, true));
        assertError(404, 40407, () -> client().deleteSchemaVersion(subject, "1", true));

        assertEquals(List.of(1), client().deleteSubject(subject));
        assertError(404, 40404, () -> client().deleteSubject(subject));
        assertFalse(client().getAllSubjects().contains(subject));
        assertTrue(client().getAllSubjects(true).contains(subject));
        assertEquals(List.of(subject), rest.getDeletedOnlySubjects(name));
        assertEquals(record(ID), client().getSchemaById(id));
        assertEquals(id, rest.getVersion(subject, 1, true).getId());

        assertEquals(List.of(1), client().deleteSubject(subject, true));
        assertFalse(client().getAllSubjects(true).contains(subject));
        assertTrue(client().register(subject, record(ID, REQUIRED)) > id);
    }

    @Test
    void aReferenceResolvesAndProtectsItsTarget() throws Exception {
        client().register(subject, record(ID));
        AvroSchema outer = new AvroSchema(
                "{\"type\":\"record\",\"name\":\"Outer\",\"fields\":[{\"name\":\"inner\",\"type\":\"" + name + "\"}]}",
                List.of(new SchemaReference(name, subject, 1)),
                Map.of(name, text(ID)),
                null);
        int id = client().register(name + "-outer", outer);

        assertEquals(outer.rawSchema(), client().getSchemaById(id).rawSchema());
        assertEquals(id, client().getId(name + "-outer", outer));
        assertEquals(List.of(id), rest.getReferencedBy(subject, 1));
        assertError(422, 42206, () -> client().deleteSchemaVersion(subject, "1"));
    }

    @Test
    void readOnlyModeRejectsChanges() throws Exception {
        client().register(subject, record(ID));
        assertEquals("READONLY", client().setMode("READONLY", subject));

        assertError(422, 42205, () -> client().register(subject, record(ID, OPTIONAL)));
        assertError(422, 42205, () -> client().deleteSubject(subject));
        client().deleteMode(subject);
        assertEquals("READWRITE", client().getMode());
        client().register(subject, record(ID, OPTIONAL));
    }

    @Test
    void importModeKeepsIdsAndVersions() throws Exception {
        int imported = client().register(name + "-key", record(ID)) + 1000;
        client().setMode("IMPORT", subject);

        assertEquals(imported, client().register(subject, record(REQUIRED), 7, imported));
        assertEquals(7, client().getLatestSchemaMetadata(subject).getVersion());
        assertError(422, 42205, () -> client().register(subject, record(OPTIONAL), 8, imported));
        assertEquals(record(REQUIRED), client().getSchemaById(imported));
        assertTrue(client().register(name + "-key", record(ID, OPTIONAL)) > imported);
    }

    @Test
    void anIdIsFoundInItsContext() throws Exception {
        String qualified = ":." + name + ":orders";
        int id = client().register(qualified, record(ID));

        assertEquals(record(ID), client().getSchemaBySubjectAndId(qualified, id));
        assertTrue(rest.getAllContexts().contains("." + name));
        assertEquals(record(ID), new CachedSchemaRegistryClient(URL + "/contexts/." + name, 100).getSchemaById(id));
    }

    @Test
    void metadataAndRulesAreStored() throws Exception {
        Metadata metadata = new Metadata(Map.of("id", Set.of("PII")), Map.of("owner", "sales"), Set.of());
        RegisterSchemaRequest request = RegisterSchemaRequest.fromJson(
                "{'ruleSet':{'domainRules':[{'name':'positive','kind':'CONDITION','mode':'WRITE','type':'CEL','expr':'message.id > 0'}]}}"
                        .replace('\'', '"'));
        request.setSchema(text(ID));
        request.setMetadata(metadata);
        int id = rest.registerSchema(request, subject, false).getId();

        assertEquals(metadata, client().getSchemaById(id).metadata());
        assertEquals(request.getRuleSet(), rest.getLatestVersion(subject).getRuleSet());
        assertEquals(
                id,
                client().getLatestWithMetadata(subject, Map.of("owner", "sales"), false)
                        .getId());
        assertNotEquals(id, client().register(name + "-key", record(ID)));
    }

    @Test
    void protobufTextSurvivesARoundTrip() throws Exception {
        String proto = "syntax = \"proto3\"; message " + name + " { int32 id = 1; }";
        int id = rest.registerSchema(proto, "PROTOBUF", List.of(), subject).getId();
        String stored = rest.getId(id).getSchemaString();

        assertEquals("PROTOBUF", rest.getId(id).getSchemaType());
        assertEquals(
                id,
                rest.lookUpSubjectVersion(stored, "PROTOBUF", List.of(), subject, false)
                        .getId());
    }

    @Test
    void concurrentRegistrationsGetOneIdAndVersionPerSchema() throws Exception {
        client().updateCompatibility(subject, "NONE");
        int schemas = 20;
        List<Callable<Integer>> registrations = new ArrayList<>();
        for (int i = 0; i < 3 * schemas; i++) {
            AvroSchema schema = record("{'name':'f" + i / 3 + "','type':'int'}");
            registrations.add(() -> {
                int id = client().register(subject, schema);
                assertEquals(schema, client().getSchemaById(id));
                return id;
            });
        }
        Set<Integer> ids = new HashSet<>();
        ExecutorService threads = Executors.newFixedThreadPool(12);
        try {
            for (Future<Integer> id : threads.invokeAll(registrations)) {
                ids.add(id.get());
            }
        } finally {
            threads.shutdownNow();
        }

        assertEquals(schemas, ids.size());
        assertEquals(schemas, client().getAllVersions(subject).size());
    }
}
