// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.SchemaJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * JSON contains its names and values. Only the types of Kafka Connect change the meaning of a value, as with the unit of a timestamp or the
 * scale of a decimal.
 *
 * @param connectTypes the keywords of those types, by the path of each declared property
 */
record JsonSchemaEncoding(Map<String, Set<String>> connectTypes, Decoder decoder) implements Encoding {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();
    private static final Set<String> NAMED_SCHEMAS = Set.of("properties", "definitions", "$defs");

    static JsonSchemaEncoding of(RegisteredSchema schema, Decoder decoder) {
        Map<String, Set<String>> types = new HashMap<>();
        collect(parse(schema.text()), "", types);
        schema.references().forEach(used -> collect(parse(used.text()), used.name() + "#", types));
        return new JsonSchemaEncoding(types, decoder);
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw SchemaJson.notJson(e);
        }
    }

    private static void collect(JsonNode schema, String path, Map<String, Set<String>> types) {
        Set<String> keywords = types.computeIfAbsent(path, ignored -> new HashSet<>());
        if (schema.isArray()) {
            schema.forEach(branch -> collect(branch, path, types));
        }
        for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
            String name = keyword.getKey();
            JsonNode value = keyword.getValue();
            if (NAMED_SCHEMAS.contains(name)) {
                value.properties().forEach(one -> collect(one.getValue(), path + "/" + one.getKey(), types));
            } else if (selectsType(name, value.asText())) {
                keywords.add(name + value);
            } else if (value.isContainerNode()) {
                collect(value, path, types);
            }
        }
    }

    private static boolean selectsType(String keyword, String value) {
        return switch (keyword) {
            case "$ref", "connect.parameters" -> true;
            case "connect.type" -> value.equals("bytes");
            case "title" -> value.startsWith("org.apache.kafka.connect.") || value.startsWith("io.debezium.");
            default -> false;
        };
    }

    @Override
    public Overlap overlap(Encoding older) {
        Map<String, Set<String>> other = ((JsonSchemaEncoding) older).connectTypes;
        if (other.values().stream().flatMap(Set::stream).allMatch(keyword -> keyword.startsWith("$ref"))) {
            return Overlap.SAME_ROW; // its values have no meaning beyond their JSON
        }
        boolean isSame = connectTypes.entrySet().stream()
                .allMatch(own -> own.getValue().equals(other.getOrDefault(own.getKey(), own.getValue())));
        return isSame ? Overlap.SAME_ROW : Overlap.UNKNOWN;
    }

    @Override
    public Reading read(byte[] bytes) {
        return new NamedReading(decoder.decode(bytes), Map.of());
    }
}
