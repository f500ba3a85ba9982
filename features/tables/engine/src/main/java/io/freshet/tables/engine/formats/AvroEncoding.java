// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;

/**
 * Avro data contains no names, so almost any change of a schema can give it another meaning. The exception is the most common change: if fields
 * are added or removed at the end, data of one version is too short or too long for the other.
 *
 * @param parts the name of the record and its fields, in order
 * @param aliases of each of the parts
 * @param formerTypes by the name of a type, the types whose values it reads unchanged
 */
record AvroEncoding(
        List<String> parts, List<Set<String>> aliases, Map<String, Set<String>> formerTypes, Decoder decoder)
        implements Encoding {
    static AvroEncoding of(Schema schema, Decoder decoder) {
        Map<String, Set<String>> formerTypes =
                new HashMap<>(Map.of("long", Set.of("int"), "string", Set.of("bytes"), "bytes", Set.of("string")));
        addAliases(schema, formerTypes, new HashSet<>());
        if (schema.getType() != Schema.Type.RECORD) {
            return new AvroEncoding(List.of(schema.toString()), List.of(Set.of()), formerTypes, decoder);
        }
        List<String> parts = new ArrayList<>(List.of(schema.getFullName()));
        List<Set<String>> aliases = new ArrayList<>(List.of(schema.getAliases()));
        for (Schema.Field field : schema.getFields()) {
            parts.add(field.name() + " " + fingerprint(field.schema()));
            aliases.add(field.aliases());
        }
        return new AvroEncoding(parts, aliases, formerTypes, decoder);
    }

    private static void addAliases(Schema type, Map<String, Set<String>> formerTypes, Set<String> seen) {
        switch (type.getType()) {
            case UNION -> type.getTypes().forEach(branch -> addAliases(branch, formerTypes, seen));
            case ARRAY -> addAliases(type.getElementType(), formerTypes, seen);
            case MAP -> addAliases(type.getValueType(), formerTypes, seen);
            case RECORD, ENUM, FIXED -> {
                if (seen.add(type.getFullName())) {
                    formerTypes.putIfAbsent(
                            type.getName(),
                            type.getAliases().stream()
                                    .map(NamedReading::simpleName)
                                    .collect(Collectors.toSet()));
                    if (type.getType() == Schema.Type.RECORD) {
                        type.getFields().forEach(field -> addAliases(field.schema(), formerTypes, seen));
                    }
                }
            }
            default -> {}
        }
    }

    /** Many fields can have the same large type, so its text is not kept. */
    private static UUID fingerprint(Schema type) {
        return UUID.nameUUIDFromBytes(type.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Overlap overlap(Encoding older) {
        AvroEncoding former = (AvroEncoding) older;
        List<String> other = former.parts;
        int shared = Math.min(parts.size(), other.size());
        if (!parts.subList(0, shared).equals(other.subList(0, shared))) {
            return Overlap.UNKNOWN;
        }
        if (parts.size() != other.size()) {
            return Overlap.NONE;
        }
        // An alias that this version has dropped still connects it to the versions before the rename.
        return IntStream.range(0, shared).allMatch(i -> aliases.get(i).containsAll(former.aliases.get(i)))
                ? Overlap.SAME_ROW
                : Overlap.UNKNOWN;
    }

    @Override
    public Reading read(byte[] bytes) {
        return new NamedReading(decoder.decode(bytes), formerTypes);
    }
}
