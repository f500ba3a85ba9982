// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.avro.Schema;

/**
 * Avro data contains no names, so almost any change of a schema can give it another meaning. The exception is the most common change: if fields
 * are added or removed at the end, data of one version is too short or too long for the other.
 *
 * @param parts the name of the record and its fields, in order
 */
record AvroEncoding(List<String> parts, Decoder decoder) implements Encoding {
    static AvroEncoding of(Schema schema, Decoder decoder) {
        if (schema.getType() != Schema.Type.RECORD) {
            return new AvroEncoding(List.of(schema.toString()), decoder);
        }
        List<String> parts = new ArrayList<>(List.of(schema.getFullName()));
        schema.getFields().forEach(field -> parts.add(field.name() + " " + fingerprint(field.schema())));
        return new AvroEncoding(parts, decoder);
    }

    /** Many fields can have the same large type, so its text is not kept. */
    private static UUID fingerprint(Schema type) {
        return UUID.nameUUIDFromBytes(type.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Overlap overlap(Encoding older) {
        List<String> other = ((AvroEncoding) older).parts;
        int shared = Math.min(parts.size(), other.size());
        if (!parts.subList(0, shared).equals(other.subList(0, shared))) {
            return Overlap.UNKNOWN;
        }
        return parts.size() == other.size() ? Overlap.SAME_ROW : Overlap.NONE;
    }

    @Override
    public Reading read(byte[] bytes) {
        return new NamedReading(decoder.decode(bytes));
    }
}
