// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One version of a subject, with all that an import keeps.
 *
 * @param fields by the names of the API, without those that are null or empty
 */
record SchemaVersion(Key key, int id, ObjectNode fields) {
    private static final String TYPE = "schemaType";
    private static final String GUID = "guid";
    private static final String REFERENCES = "references";
    private static final List<String> KEPT = List.of("schema", TYPE, GUID, REFERENCES, "metadata", "ruleSet");

    /** @param subject with its context */
    record Key(String subject, int version) {
        @Override
        public String toString() {
            return "Version " + version + " of subject " + subject;
        }
    }

    /** Empty unless the response has an ID and a schema. */
    static Optional<SchemaVersion> of(Key key, JsonNode response) {
        if (!response.path("id").isInt() || !response.path("schema").isTextual()) {
            return Optional.empty();
        }
        ObjectNode fields = select(response, KEPT);
        fields.putIfAbsent(TYPE, fields.textNode("AVRO"));
        return Optional.of(new SchemaVersion(key, response.path("id").asInt(), fields));
    }

    /** Registries differ in whether they omit a field or return it null or empty. */
    static ObjectNode select(JsonNode object, Collection<String> names) {
        ObjectNode selected = JsonNodeFactory.instance.objectNode();
        for (String name : names) {
            JsonNode value = object.path(name);
            if (!isAbsent(value)) {
                selected.set(name, value);
            }
        }
        return selected;
    }

    private static boolean isAbsent(JsonNode value) {
        return value.isMissingNode()
                || value.isNull()
                || (value.isContainerNode() && value.valueStream().allMatch(SchemaVersion::isAbsent));
    }

    /** Whether two values are equal but for absent fields. */
    static boolean isSame(JsonNode one, JsonNode other) {
        if (isAbsent(one) || isAbsent(other)) {
            return isAbsent(one) && isAbsent(other);
        }
        if (one.isObject() && other.isObject()) {
            return Stream.concat(one.propertyStream(), other.propertyStream())
                    .map(Map.Entry::getKey)
                    .distinct()
                    .allMatch(name -> isSame(one.path(name), other.path(name)));
        }
        return (one.isArray() && other.isArray())
                ? one.size() == other.size()
                        && IntStream.range(0, one.size()).allMatch(i -> isSame(one.get(i), other.get(i)))
                : one.equals(other);
    }

    /** The prefix {@code :.name:} of a subject, or empty for the default context. */
    static String contextOf(String subject) {
        return subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 2) + 1) : "";
    }

    /** A reference without a context is in that of the schema. */
    List<Key> references() {
        return fields.path(REFERENCES)
                .valueStream()
                .map(reference -> {
                    String subject = reference.path("subject").asText();
                    String qualified = contextOf(subject).isEmpty() ? contextOf(key.subject) + subject : subject;
                    return new Key(
                            qualified.startsWith(":.:") ? qualified.substring(":.:".length()) : qualified,
                            reference.path("version").asInt());
                })
                .toList();
    }

    /** The names of the fields that {@code copy} does not have as they are here. A copy may add a GUID. */
    List<String> differences(SchemaVersion copy) {
        return KEPT.stream()
                .filter(name -> !name.equals(GUID) || fields.has(GUID))
                .filter(name -> !isSame(fields.path(name), copy.fields.path(name)))
                .toList();
    }

    String toImport(boolean isDeleted) {
        return fields.deepCopy()
                .put("id", id)
                .put("version", key.version)
                .put("deleted", isDeleted)
                .toString();
    }
}
