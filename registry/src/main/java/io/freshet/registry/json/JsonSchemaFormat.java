// SPDX-License-Identifier: Apache-2.0
package io.freshet.registry.json;

import io.freshet.registry.format.JsonTrees;
import io.freshet.registry.format.ParsedSchema;
import io.freshet.registry.format.SchemaFormat;
import io.freshet.schema.RegisteredSchema;
import io.freshet.schema.RegisteredSchema.Reference;
import io.freshet.schema.json.JsonSchemas;
import java.util.List;

/** Text and identity are the schema without white space. */
public final class JsonSchemaFormat implements SchemaFormat {
    @Override
    public ParsedSchema parse(String text, List<Reference> references) {
        JsonSchemas schemas = JsonSchemas.parse(new RegisteredSchema("JSON", text, references));
        return new Parsed(schemas, schemas.root().toString(), references);
    }

    private record Parsed(JsonSchemas schemas, String text, List<Reference> references) implements ParsedSchema {
        @Override
        public String identity() {
            return text;
        }

        @Override
        public ParsedSchema normalized() {
            return new JsonSchemaFormat().parse(JsonTrees.sorted(schemas.root()).toString(), references);
        }

        @Override
        public String text(String format) {
            return text;
        }

        @Override
        public List<String> problemsReading(ParsedSchema writer) {
            return normalized().text().equals(writer.normalized().text()) ? List.of() : List.of("The schemas differ");
        }
    }
}
