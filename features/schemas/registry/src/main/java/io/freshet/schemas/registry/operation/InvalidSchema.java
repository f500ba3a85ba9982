// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.registry.avro.AvroFormat;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.SchemaType;
import io.freshet.schemas.registry.protobuf.LenientProtobuf;
import java.util.List;
import java.util.Optional;

/** A schema that its format rejects. Other registries store such schemas, so they can be imported, looked up and evolved. */
record InvalidSchema(SchemaType type, String text, List<Reference> references, String reason) implements ParsedSchema {
    static InvalidSchema of(Definition definition, List<Reference> references, String reason) {
        InvalidSchema given = new InvalidSchema(definition.type(), definition.text(), references, reason);
        // Only Avro's lenient form omits nothing, so only it can be the canonical text.
        return given.type != SchemaType.AVRO
                ? given
                : given.lenient()
                        .map(avro -> new InvalidSchema(given.type, avro.text(), references, reason))
                        .orElse(given);
    }

    /** The form in which a valid or invalid schema is compared; empty if it cannot be parsed even leniently. */
    static Optional<ParsedSchema> comparable(ParsedSchema schema) {
        return schema instanceof InvalidSchema invalid ? invalid.lenient() : Optional.of(schema);
    }

    private Optional<ParsedSchema> lenient() {
        try {
            return switch (type) {
                case AVRO -> Optional.of(AvroFormat.parseLeniently(text, references));
                case PROTOBUF -> Optional.of(LenientProtobuf.parse(text, references));
                case JSON -> Optional.empty();
            };
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public String identity() {
        return text;
    }

    /** The source registry may have reformatted the text that a serializer looks up. */
    @Override
    public String lookupKey() {
        return text.replaceAll("\\s", "");
    }

    @Override
    public ParsedSchema normalized() {
        return this;
    }

    @Override
    public String text(String format) {
        return lenient()
                .flatMap(schema ->
                        Optional.of(schema.text(format)).filter(converted -> !converted.equals(schema.text())))
                .orElse(text);
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer) {
        throw SchemaErrors.because(reason);
    }
}
