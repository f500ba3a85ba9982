// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.protobuf;

import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.protobuf.ProtobufDefinition;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.format.SchemaFormat;
import java.util.List;

/** Protobuf schemas, as the text of a .proto file or as its descriptor in Base64. */
public final class ProtobufFormat implements SchemaFormat {
    @Override
    public ParsedSchema parse(String text, List<Reference> references) {
        return new Parsed(ProtobufDefinition.parse(text, references));
    }

    private record Parsed(ProtobufDefinition definition) implements ParsedSchema {
        @Override
        public String text() {
            return definition.text();
        }

        @Override
        public String text(String format) {
            return format.equalsIgnoreCase("serialized") ? definition.serialized() : text();
        }

        @Override
        public String identity() {
            return definition.identity();
        }

        /** Serializers look up their descriptor, and must find the text from which it was compiled. */
        @Override
        public String lookupKey() {
            return definition.declarations();
        }

        @Override
        public ParsedSchema normalized() {
            return new Parsed(definition.normalized());
        }

        @Override
        public List<String> problemsReading(ParsedSchema writer) {
            return ProtobufCompatibility.problems(definition, ((Parsed) writer).definition);
        }
    }
}
