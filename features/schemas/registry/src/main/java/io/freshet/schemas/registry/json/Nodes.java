// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.json.JsonSchemas;
import io.freshet.schemas.registry.format.JsonTrees;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Validates the schemas that the root can reach, and translates them from their drafts to {@link Node}s. */
final class Nodes {
    /** A $ref can point into a constant, so nested constants can be copied once for each level. */
    private static final int MAX_CONSTANTS_LENGTH = 16 << 20;

    private final JsonSchemas schemas;
    private final String digest;
    private final Syntax syntax = new Syntax();
    private final Map<JsonNode, Node> byJson = new IdentityHashMap<>();
    private final Map<JsonNode, Draft> drafts = new IdentityHashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Deque<Runnable> pending = new ArrayDeque<>();

    private long constantsLength;

    private Nodes(JsonSchemas schemas, String digest) {
        this.schemas = schemas;
        this.digest = digest;
    }

    /**
     * Returns the root. Fails with INVALID.
     *
     * @param digest of all documents, because the meaning of a dynamic reference depends on all of them
     */
    static Node of(JsonSchemas schemas, String digest) {
        Nodes builder = new Nodes(schemas, digest);
        Node root = builder.node(schemas.root(), "#");
        while (!builder.pending.isEmpty()) {
            builder.pending.remove().run();
        }
        builder.requireNoEndlessReference();
        return root;
    }

    private Node node(JsonNode json, String location) {
        Node known = byJson.get(json);
        if (known != null) {
            return known;
        }
        Draft draft = drafts.computeIfAbsent(schemas.documentOf(json), Draft::of);
        syntax.requireSchema(json, location, draft);
        Node node = new Node(location);
        nodes.add(node);
        if (json.isObject()) {
            byJson.put(json, node);
            pending.add(() -> fill(node, json, draft));
        } else if (!json.asBoolean()) {
            node.kinds.clear();
        }
        return node;
    }

    private void fill(Node node, JsonNode json, Draft draft) {
        if (json.has("$ref")) {
            follow(node, json);
            if (!schemas.appliesSiblings(json)) {
                return;
            }
        }
        for (Map.Entry<String, JsonNode> keyword : json.properties()) {
            if (draft.has(keyword.getKey())) {
                translate(node, json, keyword.getKey(), keyword.getValue());
            } else {
                // Validators disagree on whether it applies.
                node.opaque.put(keyword.getKey(), key(keyword.getValue()));
            }
        }
        if (node.inPlace().isEmpty() && !json.has("$ref") && !json.has("$dynamicRef") && !json.has("$recursiveRef")) {
            simplify(node, "unevaluatedProperties", "additionalProperties");
            if (!node.has("contains")) {
                simplify(node, "unevaluatedItems", "items");
            }
        }
    }

    /** Without other schemas for the same value, the two keywords mean the same. */
    private static void simplify(Node node, String unevaluated, String additional) {
        Map<String, Node> rest = node.children.remove(unevaluated);
        if (rest != null) {
            node.children.putIfAbsent(additional, rest);
        }
    }

    private void follow(Node node, JsonNode json) {
        String reference = json.get("$ref").asText();
        JsonNode target = schemas.resolve(json, reference);
        if (!target.isMissingNode()) {
            node.add("$ref", node(target, JsonTrees.abbreviate(reference.contains("#") ? reference : reference + "#")));
        } else if (reference.startsWith("http://json-schema.org/")
                || reference.startsWith("https://json-schema.org/")) {
            node.opaque.put("$ref", reference);
        } else {
            throw SchemaErrors.because("The $ref at " + node.location + " points to " + JsonTrees.abbreviate(reference)
                    + ", which does not exist");
        }
    }

    private void translate(Node node, JsonNode json, String keyword, JsonNode value) {
        String at = Syntax.child(node.location, keyword);
        switch (keyword) {
            case "type" ->
                node.kinds.retainAll((value.isArray() ? value.valueStream().toList() : List.of(value))
                        .stream()
                                .flatMap(type -> Kind.named(type.asText()).stream())
                                .distinct()
                                .toList());
            case "enum" -> node.allowOnly(byKey(value));
            case "const" -> node.allowOnly(byKey(List.of(value)));
            case "required" -> node.required = Node.names(value);
            case "uniqueItems" -> node.hasUniqueItems = value.asBoolean();
            case "pattern", "format" -> node.opaque.put(keyword, value.asText());
            case "$dynamicRef", "$recursiveRef" -> node.opaque.put(keyword, value.asText() + " " + digest);
            case "minimum", "maximum" -> {
                String exclusive = keyword.equals("minimum") ? "exclusiveMinimum" : "exclusiveMaximum";
                node.numbers.put(json.path(exclusive).booleanValue() ? exclusive : keyword, number(value));
            }
            case "exclusiveMinimum",
                    "exclusiveMaximum",
                    "multipleOf",
                    "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "minContains",
                    "maxContains" -> {
                if (value.isNumber()) {
                    node.numbers.put(keyword, number(value));
                }
            }
            case "not",
                    "if",
                    "then",
                    "else",
                    "contains",
                    "propertyNames",
                    "additionalProperties",
                    "unevaluatedProperties",
                    "unevaluatedItems" -> node.add(keyword, node(value, at));
            case "allOf", "anyOf", "oneOf", "prefixItems" -> addAll(node, keyword, value, at);
            case "items" -> {
                if (!value.isArray()) {
                    node.add(keyword, node(value, at));
                } else if (json.has("prefixItems")) {
                    throw SchemaErrors.because(
                            "The schema at " + node.location + " has both prefixItems and a list of items; remove one");
                } else {
                    addAll(node, "prefixItems", value, at);
                }
            }
            case "additionalItems" -> {
                if (json.path("items").isArray()) {
                    node.add("items", node(value, at));
                }
            }
            case "properties", "patternProperties", "dependencies", "dependentSchemas", "dependentRequired" -> {
                for (Map.Entry<String, JsonNode> entry : value.properties()) {
                    String location = Syntax.child(at, entry.getKey());
                    node.put(
                            keyword,
                            entry.getKey(),
                            entry.getValue().isArray()
                                    ? requiring(entry.getValue(), location)
                                    : node(entry.getValue(), location));
                }
            }
            default -> {}
        }
    }

    private Map<String, JsonNode> byKey(Iterable<JsonNode> values) {
        Map<String, JsonNode> byKey = new LinkedHashMap<>();
        values.forEach(value -> byKey.put(key(value), value));
        return byKey;
    }

    private String key(JsonNode constant) {
        String key = Node.key(constant);
        constantsLength += key.length();
        if (constantsLength > MAX_CONSTANTS_LENGTH) {
            throw SchemaErrors.because("The constants of the schema have more than " + MAX_CONSTANTS_LENGTH
                    + " characters in total; remove each $ref that points into a const or an enum");
        }
        return key;
    }

    private void addAll(Node node, String keyword, JsonNode list, String at) {
        for (int i = 0; i < list.size(); i++) {
            node.add(keyword, node(list.get(i), Syntax.child(at, Integer.toString(i))));
        }
    }

    private static Node requiring(JsonNode names, String location) {
        Node node = new Node(location);
        node.required = Node.names(names);
        return node;
    }

    private static BigDecimal number(JsonNode value) {
        return value.decimalValue().stripTrailingZeros();
    }

    /** Removes the nodes that nothing applies in place until none or only cycles, and what they lead to, are left. */
    private void requireNoEndlessReference() {
        Map<Node, Integer> uses = new HashMap<>();
        nodes.forEach(node -> node.inPlace().forEach(child -> uses.merge(child, 1, Integer::sum)));
        Deque<Node> unused = new ArrayDeque<>(
                nodes.stream().filter(node -> !uses.containsKey(node)).toList());
        while (!unused.isEmpty()) {
            for (Node child : unused.remove().inPlace()) {
                if (uses.merge(child, -1, Integer::sum) == 0) {
                    unused.add(child);
                }
            }
        }
        for (Node node : nodes) {
            if (uses.getOrDefault(node, 0) > 0 && node.has("$ref")) {
                throw SchemaErrors.because("The $ref at " + node.location
                        + " is part of a cycle that never enters a property or an item, so validation would not end");
            }
        }
    }
}
