// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The metadata and the rule set of a schema. Clients interpret them; the registry stores, merges and compares them. Never modified. */
public record Contract(
        @Nullable JsonNode metadata, @Nullable JsonNode ruleSet) {
    public static final Contract NONE = new Contract(null, null);

    public static Contract of(JsonNode schema) {
        return of(schema, "metadata", "ruleSet");
    }

    public static Contract of(JsonNode json, String metadataField, String ruleSetField) {
        return new Contract(
                Json.field(json, metadataField, JsonNode::isObject, "an object"),
                Json.field(json, ruleSetField, JsonNode::isObject, "an object"));
    }

    public void write(ObjectNode schema) {
        if (metadata != null) {
            schema.set("metadata", metadata);
        }
        if (ruleSet != null) {
            schema.set("ruleSet", ruleSet);
        }
    }

    public @Nullable String property(String name) {
        return metadata == null ? null : metadata.path("properties").path(name).asText(null);
    }

    /** Takes each of the two parts from {@code previous} if it is absent here. */
    public Contract inheriting(Contract previous) {
        return new Contract(
                metadata == null ? previous.metadata : metadata, ruleSet == null ? previous.ruleSet : ruleSet);
    }

    /** Properties of {@code later} replace those of the same name, as do its rules. Other lists are united. */
    public Contract mergedWith(Contract later) {
        return new Contract(merge(metadata, later.metadata), merge(ruleSet, later.ruleSet));
    }

    /** Equal for contracts that differ only in the order of keys, or in the null, false and empty fields that some clients send. */
    public String canonical() {
        ObjectNode json = Json.object();
        write(json);
        JsonNode canonical = canonical(json);
        return canonical.isEmpty() ? "" : Json.write(canonical);
    }

    private static JsonNode canonical(JsonNode json) {
        if (json.isArray()) {
            return Json.object()
                    .arrayNode()
                    .addAll(json.valueStream().map(Contract::canonical).toList());
        }
        if (!json.isObject()) {
            return json;
        }
        Map<String, JsonNode> fields = new TreeMap<>();
        json.forEachEntry((name, field) -> {
            JsonNode value = canonical(field);
            boolean isDefault = value.isNull()
                    || (value.isBoolean() && !value.booleanValue())
                    || (value.isContainerNode() && value.isEmpty());
            if (!isDefault) {
                fields.put(name, value);
            }
        });
        return Json.object().setAll(fields);
    }

    private static @Nullable JsonNode merge(@Nullable JsonNode earlier, @Nullable JsonNode later) {
        if (earlier == null || later == null || later.isNull()) {
            return earlier == null ? later : earlier;
        }
        if (earlier instanceof ObjectNode fields && later.isObject()) {
            ObjectNode merged = Json.object().setAll(fields);
            later.forEachEntry((name, value) -> merged.set(name, merge(fields.get(name), value)));
            return merged;
        }
        if (earlier.isArray() && later.isArray()) {
            Set<JsonNode> replaced = later.valueStream().map(Contract::key).collect(Collectors.toSet());
            ArrayNode merged = Json.object().arrayNode();
            earlier.valueStream().filter(item -> !replaced.contains(key(item))).forEach(merged::add);
            later.forEach(merged::add);
            return merged;
        }
        return later;
    }

    private static JsonNode key(JsonNode item) {
        return item.has("name") ? item.get("name") : item;
    }
}
