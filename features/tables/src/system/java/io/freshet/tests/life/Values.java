// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws the values of records, as JSON trees. Not thread-safe. */
final class Values {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<JsonNode> ODD = Stream.of(
                    "1776", "0.25", "\"n/a\"", "true", "{\"odd\": {\"n\": 1}}", "[1, \"two\"]")
            .map(Json::parse)
            .toList();
    private static final long NO_DOUBLE = (1L << 53) + 1;

    private final Plan plan;
    private final RandomGenerator random;

    /** By partition, the fields that have had a value of their usual kind, which is therefore the kind of their column. */
    private final Map<Integer, Set<Field>> established = new HashMap<>();

    Values(Plan plan, RandomGenerator random) {
        this.plan = plan;
        this.random = random;
    }

    /** @param isPublished false if the table will skip the record */
    JsonNode draw(Shape shape, int partition, boolean isPublished) {
        if (!plan.format().hasFields()) {
            return text();
        }
        if (!plan.hasKeyColumn()
                && established.containsKey(partition)
                && random.nextInt(200) < plan.mismatchPercent()) {
            return oddFor(Field.ROOT);
        }
        Set<Field> known = established.getOrDefault(partition, Set.of());
        Set<Field> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.addAll(known);
        JsonNode value = usual(Field.ROOT, shape, seen);
        if (isPublished) {
            established.put(partition, seen);
        }
        return value;
    }

    private JsonNode any(Field field, Shape shape, Set<Field> seen) {
        boolean isJson = plan.format() == Format.json;
        if (field.path().startsWith(Field.WIDE) || Shape.FIXED.contains(field.path())) {
            return usual(field, shape, seen);
        }
        if (isJson && !field.children().isEmpty() && random.nextInt(10) == 0) {
            return field.kind() == Field.Kind.LIST ? NODES.arrayNode() : NODES.objectNode();
        }
        if (seen.contains(field) && random.nextInt(100) < plan.mismatchPercent()) {
            return oddFor(field);
        }
        return usual(field, shape, seen);
    }

    private JsonNode usual(Field field, Shape shape, Set<Field> seen) {
        JsonNode value = switch (field.kind()) {
            case INT, LONG -> number(field, shape);
            case STRING -> text();
            case BOOLEAN -> NODES.booleanNode(random.nextBoolean());
            case ANY -> ODD.get(random.nextInt(ODD.size()));
            case STRUCT -> struct(field, shape, seen);
            case LIST -> NODES.arrayNode().addAll(few(() -> any(field.element(), shape, seen)));
            case MAP -> map(few(() -> any(field.element(), shape, seen)));
        };
        if (Json.hasScalar(value)) {
            seen.add(field);
        }
        return value;
    }

    private JsonNode struct(Field field, Shape shape, Set<Field> seen) {
        ObjectNode object = NODES.objectNode();
        for (Field child : shape.childrenOf(field)) {
            // Protobuf cannot distinguish a missing list from an empty one.
            boolean isRequired = child.name().equals("name")
                    || child.kind() == Field.Kind.LIST
                    || child.path().startsWith(Field.WIDE);
            if (isRequired || random.nextInt(8) > 0) {
                object.set(child.name(), any(child, shape, seen));
            } else if (plan.format() == Format.json && random.nextBoolean()) {
                object.putNull(child.name());
            }
        }
        return object;
    }

    private JsonNode map(List<JsonNode> values) {
        ObjectNode object = NODES.objectNode();
        values.forEach(value -> object.set("" + (100_000 * object.size() + random.nextInt(10_000, 100_000)), value));
        return object;
    }

    private List<JsonNode> few(Supplier<JsonNode> value) {
        return Stream.generate(value).limit(random.nextInt(1, 4)).toList();
    }

    private JsonNode number(Field field, Shape shape) {
        boolean isWidened = shape.widened().contains(field.path()) && random.nextBoolean();
        if (isWidened && plan.format() == Format.json) {
            return DecimalNode.valueOf(BigDecimal.valueOf(10L * random.nextInt(1_000) + random.nextInt(1, 10), 2));
        }
        if (field.path().equals("customer.score") && random.nextInt(10) == 0) {
            return NODES.numberNode(NO_DOUBLE);
        }
        return NODES.numberNode(random.nextInt(-5, 100) + (isWidened ? 1L << 32 : 0));
    }

    private JsonNode text() {
        return NODES.textNode(List.of("Ann", "Zoë", "a \"b\"", "東京").get(random.nextInt(4)) + random.nextInt(100));
    }

    private JsonNode oddFor(Field field) {
        JsonNodeType usual = switch (field.kind()) {
            case INT, LONG -> JsonNodeType.NUMBER;
            case STRING, ANY -> JsonNodeType.STRING;
            case BOOLEAN -> JsonNodeType.BOOLEAN;
            case STRUCT, MAP -> JsonNodeType.OBJECT;
            case LIST -> JsonNodeType.ARRAY;
        };
        List<JsonNode> others =
                ODD.stream().filter(value -> value.getNodeType() != usual).toList();
        return others.get(random.nextInt(others.size()));
    }
}
