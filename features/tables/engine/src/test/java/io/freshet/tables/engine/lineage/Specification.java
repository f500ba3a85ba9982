// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion;
import io.openlineage.client.OpenLineage.RunEvent;
import io.openlineage.client.OpenLineageClientUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads events with OpenLineage's library. Its jar has no JSON schemas: to validate events against them too, set
 * {@code -Dfreshet.openlineage.spec} to the directory {@code spec} of OpenLineage's repository.
 */
final class Specification {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Specification() {}

    static RunEvent read(Event event) {
        String text = new String(event.json(), StandardCharsets.UTF_8);
        RunEvent parsed = OpenLineageClientUtils.runEventFromJson(text);
        try {
            JsonNode written = JSON.readTree(text);
            // The library ignores unknown fields, and writes the URLs of the schemas that it implements.
            assertContains(JSON.readTree(OpenLineageClientUtils.toJson(parsed)), written, "");
            String directory = System.getProperty("freshet.openlineage.spec");
            if (directory != null) {
                validate(written, Path.of(directory));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return parsed;
    }

    private static void assertContains(JsonNode read, JsonNode written, String path) {
        if (written.isObject()) {
            written.properties().stream()
                    .filter(field -> !field.getKey().equals("eventTime"))
                    .forEach(field ->
                            assertContains(read.path(field.getKey()), field.getValue(), path + "/" + field.getKey()));
        } else if (written.isArray()) {
            for (int i = 0; i < written.size(); i++) {
                assertContains(read.path(i), written.get(i), path + "/" + i);
            }
        } else {
            assertThat(read.asText()).as(path).isEqualTo(written.asText());
        }
    }

    private static void validate(JsonNode event, Path directory) throws IOException {
        Map<String, byte[]> byId = new HashMap<>();
        try (Stream<Path> facets = Files.list(directory.resolve("facets"))) {
            for (Path file : Stream.concat(facets, Stream.of(directory.resolve("OpenLineage.json")))
                    .filter(path -> path.toString().endsWith(".json"))
                    .toList()) {
                byId.put(JSON.readTree(file.toFile()).path("$id").asText(), Files.readAllBytes(file));
            }
        }
        // An unknown schema fails instead of being downloaded.
        JsonSchemaFactory factory = JsonSchemaFactory.getInstance(
                SpecVersion.VersionFlag.V202012,
                builder -> builder.schemaLoaders(loaders -> loaders.add(iri -> () ->
                        new ByteArrayInputStream(Objects.requireNonNull(byId.get(iri.toString()), iri.toString())))));
        validate(factory, event, "schemaURL");
        event.findParents("_schemaURL").forEach(facet -> validate(factory, facet, "_schemaURL"));
    }

    private static void validate(JsonSchemaFactory factory, JsonNode node, String urlField) {
        String url = node.get(urlField).asText();
        SchemaValidatorsConfig config =
                SchemaValidatorsConfig.builder().formatAssertionsEnabled(true).build();
        assertThat(factory.getSchema(SchemaLocation.of(url), config).validate(node))
                .as(url)
                .isEmpty();
    }
}
