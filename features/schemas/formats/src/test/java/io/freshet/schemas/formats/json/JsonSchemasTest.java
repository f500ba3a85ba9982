// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.json.JsonShape.Kind;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemasTest {
    private static final List<Reference> REFERENCES = List.of(
            reference("types/flag.json", "{'$id': 'https://other.example/flag', 'type': 'boolean'}"),
            reference("types/all.json", "{'$defs': {'f': {'$anchor': 'f', '$ref': 'flag.json'}}}"),
            reference("not a URI", "{'type': 'boolean'}"));

    private static Reference reference(String name, String text) {
        return new Reference(name, text.replace('\'', '"'));
    }

    private static Set<Kind> kinds(String schema) {
        RegisteredSchema registered = new RegisteredSchema("JSON", schema.replace('\'', '"'), REFERENCES);
        return new JsonShapes(JsonSchemas.parse(registered)).root().kinds();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'$ref': 'types/flag.json'}",
                "{'$ref': './types/../types/flag.json#'}",
                "{'$ref': 'https://other.example/flag'}",
                "{'$ref': 'types/all.json#f'}",
                "{'$ref': 'not a URI'}",
                "{'$id': 'https://shop.example', '$ref': 'https://shop.example/types/all.json#/$defs/f'}",
                "{'$dynamicRef': '#f', '$defs': {'a': {'$dynamicAnchor': 'f', 'type': 'boolean'}}}",
                "{'$ref': '#/$defs/a+b%22', '$defs': {'a+b\\'': {'type': 'boolean'}}}",
                "{'$ref': '#f', 'examples': [{'$id': '#f'}], 'components': {'a': {'$id': '#f', 'type': 'boolean'}}}",
                "{'$ref': 'a.json', '$defs': {'f': {'type': 'null'},"
                        + " 'a': {'$id': 'a.json', 'allOf': [{'$ref': '#/$defs/f'}], '$defs': {'f': {'type': 'boolean'}}}}}",
                "{'$ref': 'a.json', '$defs': {'f': {'type': 'boolean'}, 'a': {'$id': 'a.json', 'allOf': [{'$ref': '#/$defs/f'}]}}}",
                "{'allOf': [{'$id': 'https://ignored.example/', '$ref': './types/flag.json'}]}"
            })
    void aReferenceFindsItsTarget(String schema) {
        assertThat(kinds(schema)).containsExactly(Kind.BOOLEAN);
    }

    @Test
    void keywordsBesideAReferenceApplyFromDraft2019() {
        String keywords = "'$ref': '#/$defs/n', 'type': 'integer', '$defs': {'n': {'type': 'number'}}}";

        assertThat(kinds("{" + keywords)).containsExactly(Kind.INTEGER, Kind.FRACTION);
        assertThat(kinds("{'$schema': 'https://json-schema.org/draft/2019-09/schema', " + keywords))
                .containsExactly(Kind.INTEGER);
    }
}
