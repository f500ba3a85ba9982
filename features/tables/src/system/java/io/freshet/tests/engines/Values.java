// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/** Record values in several versions. Each version adds a column, and some widen a type or add a nested column. Thread-safe. */
final class Values {
    static final int LAST_VERSION = 8;

    /** Neither Avro nor JSON. */
    static final String BAD = "oops";

    private static final int LONG_FROM = 2;
    private static final int NESTED_FROM = 4;
    private static final int DOUBLE_FROM = 6;
    private static final int HEADER_BYTES = 5;
    private static final List<String> REGIONS = List.of("north", "south", "east");
    private static final List<String> CITIES = List.of("Köln", "東京", "a/b='c'", "");

    private final List<Schema> schemas = new ArrayList<>();
    private final List<Integer> ids = new ArrayList<>();

    /** Registers the schemas. */
    Values(String http) throws IOException, InterruptedException {
        HttpClient client = HttpClient.newHttpClient();
        ObjectMapper json = new ObjectMapper();
        for (int version = 0; version <= LAST_VERSION; version++) {
            Schema schema = schema(version);
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create("http://" + http + "/registry/subjects/values/versions"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(
                                    json.writeValueAsString(Map.of("schema", schema.toString()))))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            schemas.add(schema);
            ids.add(json.readTree(response.body()).get("id").asInt());
        }
    }

    private static Schema schema(int version) {
        var place = SchemaBuilder.record("Place").fields().requiredString("city");
        if (version >= NESTED_FROM) {
            place.optionalLong("zip");
        }
        var fields = SchemaBuilder.record("Value").fields().requiredString("region");
        fields.name("amount").type(version >= LONG_FROM ? "long" : "int").noDefault();
        fields.name("score").type(version >= DOUBLE_FROM ? "double" : "float").noDefault();
        fields.name("place").type(place.endRecord()).noDefault();
        for (int added = 1; added <= version; added++) {
            fields.optionalString("added_" + added);
        }
        return fields.endRecord();
    }

    /** The widened fields have values that the narrow types cannot hold. */
    byte[] create(Topic topic, int version, Random random) throws IOException {
        Schema schema = schemas.get(version);
        GenericRecord place = new GenericData.Record(schema.getField("place").schema());
        place.put("city", CITIES.get(random.nextInt(CITIES.size())));
        if (version >= NESTED_FROM) {
            place.put("zip", random.nextLong(100_000));
        }
        GenericRecord value = new GenericData.Record(schema);
        value.put("region", REGIONS.get(random.nextInt(REGIONS.size())));
        value.put("amount", version >= LONG_FROM ? (Object) random.nextLong() : (Object) random.nextInt());
        float exact = random.nextInt(1_000) + 0.25f;
        value.put("score", version >= DOUBLE_FROM ? (Object) (exact + 0.1) : (Object) exact);
        value.put("place", place);
        for (int added = 1; added <= version; added++) {
            value.put("added_" + added, random.nextInt(4) == 0 ? null : "text " + random.nextInt(100));
        }
        if (!topic.isAvro) {
            return value.toString().getBytes(UTF_8);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(
                ByteBuffer.allocate(HEADER_BYTES).putInt(1, ids.get(version)).array());
        new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    String toJson(Topic topic, byte[] value) throws IOException {
        if (!topic.isAvro) {
            return new String(value, UTF_8);
        }
        Schema schema = schemas.get(ids.indexOf(ByteBuffer.wrap(value).getInt(1)));
        return new GenericDatumReader<>(schema)
                .read(null, DecoderFactory.get().binaryDecoder(value, HEADER_BYTES, value.length - HEADER_BYTES, null))
                .toString();
    }
}
