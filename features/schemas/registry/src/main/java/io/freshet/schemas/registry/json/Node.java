// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The assertions of one schema, in the vocabulary of draft 2020-12 and without annotations. Nodes form a graph that may have cycles, and are
 * compared by identity. A node does not change after the code that creates it has filled it.
 */
final class Node {
    static final Node ANYTHING = new Node("");
    static final Node NOTHING = ofKinds(Set.of());

    /** For messages: a JSON pointer, or the reference that leads here. */
    final String location;

    final Set<Kind> kinds = EnumSet.allOf(Kind.class);

    /** Bounds and {@code multipleOf}, without trailing zeros. */
    final Map<String, BigDecimal> numbers = new LinkedHashMap<>();

    /** Keywords that are only compared for equality. */
    final Map<String, String> opaque = new LinkedHashMap<>();

    /** By keyword, and then by property name, pattern or index; a single subschema has the index 0. */
    final Map<String, Map<String, Node>> children = new LinkedHashMap<>();

    Set<String> required = Set.of();
    boolean hasUniqueItems;

    /** The values of {@code enum} and {@code const}, by their {@link #key}. */
    @Nullable
    Map<String, JsonNode> values;

    /** Set if this node spells out one value with all keywords that describe it. */
    @Nullable
    JsonNode constant;

    Node(String location) {
        this.location = location;
    }

    static Node ofKinds(Set<Kind> kinds) {
        Node node = new Node("");
        node.kinds.retainAll(kinds);
        return node;
    }

    /** Equal exactly for values that JSON Schema regards as equal. */
    static String key(JsonNode value) {
        StringBuilder key = new StringBuilder();
        appendKey(value, key);
        return key.toString();
    }

    private static void appendKey(JsonNode value, StringBuilder key) {
        if (value.isObject()) {
            key.append('{');
            for (Map.Entry<String, JsonNode> entry :
                    value.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
                key.append(entry.getKey().length()).append(':').append(entry.getKey());
                appendKey(entry.getValue(), key);
            }
            key.append('}');
        } else if (value.isArray()) {
            key.append('[');
            for (JsonNode element : value) {
                appendKey(element, key);
            }
            key.append(']');
        } else if (value.isTextual()) {
            key.append('"').append(value.asText().length()).append(':').append(value.asText());
        } else {
            key.append(value.isNumber() ? value.decimalValue().stripTrailingZeros() : value.asText())
                    .append(',');
        }
    }

    static Set<String> names(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Takes over the map, which has each value under its {@link #key}. */
    void allowOnly(Map<String, JsonNode> byKey) {
        if (values != null) {
            byKey.keySet().retainAll(values.keySet());
        }
        values = byKey;
        kinds.retainAll(byKey.values().stream().map(Kind::of).collect(Collectors.toSet()));
    }

    void put(String keyword, String name, Node child) {
        children.computeIfAbsent(keyword, key -> new LinkedHashMap<>(2)).put(name, child);
    }

    void add(String keyword, Node child) {
        put(keyword, Integer.toString(named(keyword).size()), child);
    }

    Map<String, Node> named(String keyword) {
        return children.getOrDefault(keyword, Map.of());
    }

    Collection<Node> all(String keyword) {
        return named(keyword).values();
    }

    /** An absent subschema accepts anything. */
    Node one(String keyword) {
        return named(keyword).getOrDefault("0", ANYTHING);
    }

    boolean has(String keyword) {
        return children.containsKey(keyword);
    }

    /** The schema of the array element at {@code index}. */
    Node item(int index) {
        return named("prefixItems").getOrDefault(Integer.toString(index), one("items"));
    }

    /** The subschemas that apply to the same value as this one. */
    List<Node> inPlace() {
        return children.entrySet().stream()
                .filter(entry -> switch (entry.getKey()) {
                    case "$ref",
                            "allOf",
                            "anyOf",
                            "oneOf",
                            "not",
                            "if",
                            "then",
                            "else",
                            "dependencies",
                            "dependentSchemas" -> true;
                    default -> false;
                })
                .flatMap(entry -> entry.getValue().values().stream())
                .toList();
    }

    boolean acceptsAnything() {
        return children.isEmpty() && hasSameAssertions(ANYTHING);
    }

    /** Disregards subschemas. */
    boolean hasSameAssertions(Node other) {
        return kinds.equals(other.kinds)
                && hasUniqueItems == other.hasUniqueItems
                && numbers.equals(other.numbers)
                && opaque.equals(other.opaque)
                && required.equals(other.required)
                && (values == null
                        ? other.values == null
                        : other.values != null && values.keySet().equals(other.values.keySet()));
    }

    /** The steps that it takes to look at the assertions once. */
    int weight() {
        int weight = 1 + required.size() + (values == null ? 0 : values.size()) / 8;
        for (String text : opaque.values()) {
            weight += text.length() / 1_000;
        }
        return weight;
    }
}
