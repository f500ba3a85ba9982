// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.freshet.schemas.registry.format.Steps;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Splits what a writer may write into cases. It returns the same node for the same case, so that recursion is recognized. Not thread-safe. */
final class Cases {
    private final Steps steps;
    private final Map<Kind, Node> kinds = new EnumMap<>(Kind.class);
    private final Map<JsonNode, Node> constants = new IdentityHashMap<>();
    private final Map<List<Node>, Node> unions = new HashMap<>();

    Cases(Steps steps) {
        this.steps = steps;
    }

    /** The branches of the first union of which no branch is chosen; empty if there is none. */
    Collection<Node> undecidedUnion(WriterConstraints written) {
        for (Node node : written.nodes) {
            for (String keyword : List.of("anyOf", "oneOf")) {
                steps.take(node.all(keyword).size() / 8);
                if (node.has(keyword) && node.all(keyword).stream().noneMatch(written.nodes::contains)) {
                    return node.all(keyword);
                }
            }
        }
        return List.of();
    }

    /** The branches of an undecided union, or else the values of an undecided enumeration; empty if there is neither. */
    Collection<Node> alternatives(WriterConstraints written) {
        Collection<Node> branches = undecidedUnion(written);
        if (!branches.isEmpty() || written.constant != null) {
            return branches;
        }
        for (Node node : written.nodes) {
            if (node.values != null) {
                steps.take(node.values.size());
                return node.values.values().stream().map(this::constant).toList();
            }
        }
        return List.of();
    }

    /** One case for each kind, or for each value of a kind with few values; empty if the value cannot be narrowed down that way. */
    List<Node> byKind(WriterConstraints written) {
        if (written.kinds.size() > 1) {
            return written.kinds.stream().map(this::kind).toList();
        } else if (written.constant == null && written.kinds.contains(Kind.BOOLEAN)) {
            return List.of(constant(BooleanNode.TRUE), constant(BooleanNode.FALSE));
        } else if (written.constant == null && written.kinds.contains(Kind.NULL)) {
            return List.of(constant(NullNode.getInstance()));
        }
        return List.of();
    }

    Node kind(Kind kind) {
        return kinds.computeIfAbsent(kind, key -> Node.ofKinds(Set.of(key)));
    }

    Node union(List<Node> branches) {
        return branches.size() == 1
                ? branches.get(0)
                : unions.computeIfAbsent(branches, key -> {
                    Node union = new Node("");
                    key.forEach(branch -> union.add("anyOf", branch));
                    return union;
                });
    }

    private Node constant(JsonNode value) {
        return constants.computeIfAbsent(value, this::describe);
    }

    private Node describe(JsonNode value) {
        Node node = enumeration(value);
        node.constant = value;
        if (value.isNumber()) {
            List.of("minimum", "maximum", "multipleOf")
                    .forEach(keyword ->
                            node.numbers.put(keyword, value.decimalValue().stripTrailingZeros()));
        } else if (value.isTextual()) {
            setSize(
                    node,
                    "Length",
                    value.asText().codePointCount(0, value.asText().length()));
        } else if (value.isArray()) {
            setSize(node, "Items", value.size());
            value.forEach(element -> node.add("prefixItems", enumeration(element)));
            node.hasUniqueItems = value.valueStream().map(Node::key).distinct().count() == value.size();
        } else if (value.isObject()) {
            value.forEachEntry((name, property) -> node.put("properties", name, enumeration(property)));
            node.required = node.named("properties").keySet();
            node.add("additionalProperties", Node.NOTHING);
        }
        return node;
    }

    private Node enumeration(JsonNode value) {
        steps.take(10 + value.toString().length() / 4);
        Node node = new Node("");
        node.allowOnly(new HashMap<>(Map.of(Node.key(value), value)));
        return node;
    }

    private static void setSize(Node node, String unit, int size) {
        node.numbers.put("min" + unit, BigDecimal.valueOf(size));
        node.numbers.put("max" + unit, BigDecimal.valueOf(size));
    }
}
