// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.json.JsonShape.Kind;
import io.freshet.schemas.formats.json.JsonShape.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link JsonShape}s of one schema. Each subschema is resolved once, and the total work is bounded. Conditions
 * ({@code if}, {@code not}, {@code dependentSchemas}) only narrow what is allowed, and are ignored. Not thread-safe.
 */
public final class JsonShapes {
    private static final int MAX_STEPS = 500_000;
    private static final int MAX_DEPTH = 200;
    private static final JsonShape OPEN =
            new JsonShape(EnumSet.allOf(Kind.class), "", Map.of(), null, null, Map.of(), Set.of(), false);

    private final JsonSchemas schemas;
    private final Map<Object, JsonShape> known = new IdentityHashMap<>();
    private long steps;
    private int depth;

    record Single(JsonNode schema) implements Part {}

    /** @param isChoice whether a value matches any of the parts instead of all */
    record Combination(List<Part> parts, boolean isChoice, boolean isPartial) implements Part {}

    public JsonShapes(JsonSchemas schemas) {
        this.schemas = schemas;
    }

    public JsonShape root() {
        return of(new Single(schemas.root()));
    }

    /** Fails with INVALID if a referenced document is unknown or the schema is too complex. */
    public JsonShape of(Part part) {
        Object key = part instanceof Single single ? single.schema() : part;
        // While it is being resolved, a schema that refers to itself without an object or array in between adds
        // nothing.
        JsonShape shape = known.putIfAbsent(key, OPEN);
        if (shape != null) {
            return shape;
        }
        depth++;
        spend(1);
        shape = part instanceof Combination combination ? combined(combination) : resolve((JsonNode) key);
        depth--;
        known.put(key, shape);
        return shape;
    }

    private void spend(int work) {
        steps += work;
        if (steps > MAX_STEPS || depth > MAX_DEPTH) {
            throw SchemaErrors.because("The schema is too complex: its references and combinations take more than "
                    + MAX_STEPS + " steps or " + MAX_DEPTH + " levels to resolve");
        }
    }

    private JsonShape resolve(JsonNode schema) {
        List<JsonShape> all = new ArrayList<>();
        for (String keyword : List.of("$ref", "$dynamicRef", "$recursiveRef")) {
            if (schema.path(keyword).isTextual()) {
                Part target =
                        new Single(schemas.resolve(schema, schema.get(keyword).asText()));
                // A dynamic reference may lead to a schema that allows more than its static target.
                all.add(combined(new Combination(List.of(target), false, !keyword.equals("$ref"))));
            }
        }
        if (schema.path("$ref").isTextual() && !schemas.appliesSiblings(schema)) {
            return all.get(0);
        }
        all.add(own(schema));
        parts(schema.path("allOf")).forEach(part -> all.add(of(part)));
        for (String keyword : List.of("oneOf", "anyOf")) {
            if (schema.path(keyword).isArray()) {
                all.add(combined(new Combination(parts(schema.get(keyword)), true, false)));
            }
        }
        return merged(all, false, false);
    }

    private static List<Part> parts(JsonNode schemas) {
        List<Part> parts = new ArrayList<>();
        schemas.forEach(schema -> parts.add(new Single(schema)));
        return parts;
    }

    /** The shape of a schema's own keywords. */
    private static JsonShape own(JsonNode schema) {
        Map<String, Part> properties = new LinkedHashMap<>();
        schema.path("properties").properties().forEach(one -> properties.put(one.getKey(), new Single(one.getValue())));
        Part others = choice(parts(schema.path("patternProperties")), schema.path("additionalProperties"));
        Part items = schema.path("items").isArray()
                ? choice(parts(schema.get("items")), schema.path("additionalItems"))
                : choice(parts(schema.path("prefixItems")), schema.path("items"));
        Set<Kind> kinds = JsonKinds.of(schema);
        // Authors often leave the type out where the keywords imply it.
        boolean isImplied = kinds.size() == Kind.values().length && (!properties.isEmpty() || items != null);
        if (isImplied) {
            kinds = EnumSet.of(Kind.NULL, properties.isEmpty() ? Kind.ARRAY : Kind.OBJECT);
        }
        Map<String, JsonNode> annotations = new HashMap<>();
        for (String keyword : List.of("title", "connect.type", "connect.parameters")) {
            if (schema.has(keyword)) {
                annotations.put(keyword, schema.get(keyword));
            }
        }
        Set<JsonNode> origins = Collections.newSetFromMap(new IdentityHashMap<>(1));
        if (!properties.isEmpty() || others != null || items != null) {
            origins.add(schema);
        }
        return new JsonShape(
                kinds, schema.path("format").asText(), properties, others, items, annotations, origins, isImplied);
    }

    /** The values of a tuple or of pattern properties, and the rest. Null if the schema constrains none of them. */
    private static @Nullable Part choice(List<Part> listed, JsonNode rest) {
        boolean isRestOpen = !rest.isObject() ? rest.asBoolean(true) : rest.isEmpty();
        if (listed.isEmpty()) {
            return isRestOpen ? null : new Single(rest);
        }
        if (!isRestOpen) {
            listed.add(new Single(rest));
        }
        return new Combination(listed, true, isRestOpen);
    }

    private JsonShape combined(Combination combination) {
        List<JsonShape> shapes = new ArrayList<>();
        for (Part part : combination.parts()) {
            shapes.add(of(part));
        }
        return merged(shapes, combination.isChoice(), combination.isPartial());
    }

    private JsonShape merged(List<JsonShape> shapes, boolean isChoice, boolean isPartial) {
        if (shapes.size() == 1 && !isPartial) {
            return shapes.get(0);
        }
        Set<Kind> kinds = isChoice ? EnumSet.noneOf(Kind.class) : EnumSet.allOf(Kind.class);
        Set<JsonNode> origins = Collections.newSetFromMap(new IdentityHashMap<>(1));
        for (JsonShape shape : shapes) {
            spend(1 + shape.origins().size() + shape.properties().size());
            origins.addAll(shape.origins());
            if (isChoice) {
                kinds.addAll(shape.kinds());
            } else {
                kinds.retainAll(shape.kinds());
            }
        }
        List<JsonShape> objects = allowing(shapes, Kind.OBJECT);
        return new JsonShape(
                kinds,
                format(allowing(shapes, Kind.STRING), isChoice),
                properties(objects, isChoice),
                part(objects, JsonShape::others, isChoice),
                part(allowing(shapes, Kind.ARRAY), JsonShape::items, isChoice),
                annotations(shapes, isChoice),
                origins,
                isPartial || shapes.stream().anyMatch(JsonShape::isPartial));
    }

    private static List<JsonShape> allowing(List<JsonShape> shapes, Kind kind) {
        return shapes.stream().filter(shape -> shape.kinds().contains(kind)).toList();
    }

    private static String format(List<JsonShape> strings, boolean isChoice) {
        List<String> formats = strings.stream()
                .map(JsonShape::format)
                .filter(format -> isChoice || !format.isEmpty())
                .distinct()
                .toList();
        return formats.size() == 1 ? formats.get(0) : "";
    }

    /** Those of a choice apply only if it is between one type and null. The innermost schema takes precedence. */
    private static Map<String, JsonNode> annotations(List<JsonShape> shapes, boolean isChoice) {
        List<JsonShape> valued = shapes.stream()
                .filter(shape -> !shape.kinds().equals(Set.of(Kind.NULL)))
                .toList();
        Map<String, JsonNode> annotations = new HashMap<>();
        if (!isChoice || valued.size() == 1) {
            valued.forEach(shape -> annotations.putAll(shape.annotations()));
        }
        return annotations;
    }

    private static Map<String, Part> properties(List<JsonShape> objects, boolean isChoice) {
        Map<String, List<Part>> declared = new LinkedHashMap<>();
        for (JsonShape object : objects) {
            object.properties()
                    .forEach((name, part) -> declared.computeIfAbsent(name, key -> new ArrayList<>())
                            .add(part));
        }
        Map<String, Part> properties = new LinkedHashMap<>();
        declared.forEach((name, parts) -> properties.put(name, combination(parts, isChoice, objects.size())));
        return properties;
    }

    private static @Nullable Part part(
            List<JsonShape> shapes, Function<JsonShape, @Nullable Part> part, boolean isChoice) {
        List<Part> parts = shapes.stream().map(part).filter(Objects::nonNull).toList();
        return parts.isEmpty() ? null : combination(parts, isChoice, shapes.size());
    }

    /** A branch of a choice that does not describe a part allows any value for it. */
    private static Part combination(List<Part> parts, boolean isChoice, int branches) {
        boolean isPartial = isChoice && parts.size() < branches;
        return parts.size() == 1 && !isPartial ? parts.get(0) : new Combination(parts, isChoice, isPartial);
    }
}
