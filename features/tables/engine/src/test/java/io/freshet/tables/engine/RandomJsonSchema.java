// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static io.freshet.tables.engine.CellCheck.equalTo;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates JSON Schemas and conforming values, each with the documented table contents for it. */
final class RandomJsonSchema {
    private static final String ADDRESS = "https://shop.example/schemas/";
    private static final Sample NULL = new Sample(null, CellCheck.NULL);

    private final Random random;
    private final boolean isDraft7;
    private final String definitionsKeyword;
    private final Map<String, Object> definitions = new LinkedHashMap<>();
    private int names;

    /** @param value maps, lists and simple values, for Jackson */
    record Sample(@Nullable Object value, CellCheck check) {}

    record Type(Map<String, Object> schema, Supplier<Sample> samples) {}

    RandomJsonSchema(Random random, boolean isDraft7) {
        this.random = random;
        this.isDraft7 = isDraft7;
        definitionsKeyword = isDraft7 ? "definitions" : "$defs";
    }

    Type root() {
        Type root = object(30, 3);
        Map<String, Object> schema = new LinkedHashMap<>(root.schema());
        schema.put(
                "$schema",
                isDraft7 ? "http://json-schema.org/draft-07/schema#" : "https://json-schema.org/draft/2020-12/schema");
        schema.put("$id", ADDRESS + "root.json");
        schema.put(definitionsKeyword, definitions);
        return new Type(schema, root.samples());
    }

    private String name() {
        names++;
        return "n" + names;
    }

    private Type any(int depth) {
        Type type = switch (random.nextInt(depth == 0 ? 1 : 14)) {
            case 1, 2 -> object(1 + random.nextInt(3), depth - 1);
            case 3 -> array(any(depth - 1));
            case 4 -> map(any(depth - 1));
            case 5 -> union(depth - 1);
            case 6 -> tuple();
            case 7 -> objectChoice(depth - 1);
            case 8 -> recursive();
            default -> simple(random.nextInt(9));
        };
        Type used = random.nextInt(3) == 0 ? referenced(type) : type;
        return random.nextInt(4) == 0 ? choice(List.of(used, new Type(Map.of("type", "null"), () -> NULL))) : used;
    }

    /** References are absolute or relative to the directory, since the referring schema can have its own ID. */
    private Type referenced(Type type) {
        String name = name();
        Map<String, Object> target = new LinkedHashMap<>(Map.of("allOf", List.of(type.schema(), true)));
        String reference = switch (random.nextInt(3)) {
            case 0 -> "root.json#/" + definitionsKeyword + "/a~1b~0%25%20" + name;
            case 1 -> {
                target.put(isDraft7 ? "$id" : "$anchor", isDraft7 ? "#" + name : name);
                yield ADDRESS + "root.json#" + name;
            }
            default -> {
                target.put("$id", name + ".json");
                yield "../schemas/" + name + ".json";
            }
        };
        definitions.put("a/b~% " + name, target);
        return new Type(Map.of("$ref", reference), type.samples());
    }

    private Type choice(List<Type> branches) {
        return new Type(
                Map.of("anyOf", branches.stream().map(Type::schema).toList()),
                () -> branches.get(random.nextInt(branches.size())).samples().get());
    }

    /** Its properties are spread over the parts of an allOf. */
    private Type object(int width, int depth) {
        Map<String, Type> properties = new LinkedHashMap<>();
        Map<String, Object> own = new LinkedHashMap<>();
        Map<String, Object> inherited = new LinkedHashMap<>();
        for (int i = 0; i < width; i++) {
            String name = name();
            Type type = any(depth);
            properties.put(name, type);
            (random.nextBoolean() ? own : inherited).put(name, type.schema());
        }
        return new Type(
                Map.of("type", "object", "properties", own, "allOf", List.of(Map.of("properties", inherited))), () -> {
                    Map<String, Sample> present = new LinkedHashMap<>();
                    properties.forEach((name, type) -> {
                        if (random.nextInt(5) > 0) {
                            present.put(name, type.samples().get());
                        }
                    });
                    if (random.nextInt(5) == 0) {
                        present.put("undeclared", new Sample("u", equalTo("u")));
                    }
                    return object(present, CellCheck::struct);
                });
    }

    private static Sample object(Map<String, Sample> fields, Function<Map<String, CellCheck>, CellCheck> check) {
        Map<String, @Nullable Object> value = new LinkedHashMap<>();
        Map<String, CellCheck> checks = new HashMap<>();
        fields.forEach((name, sample) -> {
            value.put(name, sample.value());
            checks.put(name, sample.check());
        });
        return new Sample(value, check.apply(checks));
    }

    private Type objectChoice(int depth) {
        return choice(List.of(object(2, depth), object(1, depth)));
    }

    private Type array(Type element) {
        return new Type(
                Map.of("type", "array", "items", element.schema()),
                () -> array(Stream.generate(element.samples())
                        .limit(random.nextInt(4))
                        .toList()));
    }

    private static Sample array(List<Sample> samples) {
        return new Sample(
                samples.stream().map(Sample::value).toList(),
                CellCheck.list(samples.stream().map(Sample::check).toList()));
    }

    private Type tuple() {
        List<Type> items = List.of(branch("integer", simple(1)), branch("string", simple(3)));
        return new Type(
                Map.of(
                        "type",
                        "array",
                        isDraft7 ? "items" : "prefixItems",
                        items.stream().map(Type::schema).toList()),
                () -> array(items.stream().map(item -> item.samples().get()).toList()));
    }

    private Type map(Type value) {
        Map<String, Object> schema = random.nextBoolean()
                ? Map.of("type", "object", "additionalProperties", value.schema())
                : Map.of("type", "object", "patternProperties", Map.of("^k", value.schema()));
        return new Type(schema, () -> {
            Map<String, Sample> entries = new LinkedHashMap<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                entries.put("k" + random.nextInt(100), value.samples().get());
            }
            return object(entries, CellCheck::map);
        });
    }

    private Type union(int depth) {
        List<Type> branches =
                new ArrayList<>(List.of(branch("boolean", simple(0)), branch("string", simple(3 + random.nextInt(5)))));
        branches.add(random.nextBoolean() ? branch("integer", simple(1)) : branch("number", simple(2)));
        branches.add(random.nextBoolean() ? branch("array", array(any(depth))) : branch("object", object(2, depth)));
        branches.remove(random.nextInt(branches.size()));
        return choice(branches);
    }

    private static Type branch(String name, Type type) {
        return new Type(type.schema(), () -> {
            Sample sample = type.samples().get();
            return new Sample(sample.value(), CellCheck.struct(Map.of(name, sample.check())));
        });
    }

    private Type recursive() {
        String name = name();
        Map<String, Object> reference = Map.of("$ref", "root.json#/" + definitionsKeyword + "/" + name);
        definitions.put(
                name,
                Map.of("type", "object", "properties", Map.of("n", Map.of("type", "integer"), "next", reference)));
        return new Type(reference, () -> {
            long number = random.nextLong();
            return new Sample(
                    Map.of("n", 1, "next", Map.of("next", Map.of("n", number))),
                    CellCheck.struct(Map.of("n", equalTo(1L), "next", equalTo("{\"next\":{\"n\":" + number + "}}"))));
        });
    }

    private Type simple(int kind) {
        return switch (kind) {
            case 0 -> same(Map.of("type", "boolean"), random::nextBoolean);
            case 1 -> new Type(Map.of("type", "integer"), this::integer);
            case 2 ->
                new Type(Map.of("type", "number"), () -> {
                    BigDecimal number = new BigDecimal(whole(), random.nextInt(-20, 40));
                    return new Sample(number, CellCheck.number(number));
                });
            case 3 -> same(Map.of("type", "string"), () -> "é\"🦊\n".repeat(random.nextInt(3)));
            case 4 -> new Type(Map.of("type", "string", "format", "date-time"), this::dateTime);
            case 5 ->
                new Type(Map.of("type", "string", "format", "date"), () -> {
                    LocalDate date = LocalDate.ofEpochDay(random.nextInt(-700_000, 2_900_000));
                    return new Sample(date.toString(), equalTo(date));
                });
            case 6 ->
                new Type(Map.of("type", "string", "format", "uuid"), () -> {
                    UUID id = new UUID(random.nextLong(), random.nextLong());
                    return new Sample(random.nextBoolean() ? id : id.toString().toUpperCase(Locale.ROOT), equalTo(id));
                });
            case 7 -> same(Map.of("enum", List.of("a", "b")), () -> random.nextBoolean() ? "a" : "b");
            default -> same(Map.of("const", 2.5), () -> 2.5);
        };
    }

    private static Type same(Map<String, Object> schema, Supplier<Object> values) {
        return new Type(schema, () -> {
            Object value = values.get();
            return new Sample(value, equalTo(value));
        });
    }

    private BigInteger whole() {
        BigInteger number = new BigInteger(random.nextInt(100), random);
        return random.nextBoolean() ? number : number.negate();
    }

    private Sample integer() {
        BigDecimal number = new BigDecimal(whole());
        BigDecimal written = random.nextBoolean() ? number.setScale(random.nextInt(3)) : number.stripTrailingZeros();
        boolean isLong = number.toBigInteger().bitLength() < Long.SIZE;
        return new Sample(written, isLong ? equalTo(number.longValue()) : CellCheck.number(number));
    }

    private Sample dateTime() {
        int unit = (int) Math.pow(10, random.nextInt(10));
        Instant instant = Instant.ofEpochSecond(
                random.nextLong(-62_000_000_000L, 250_000_000_000L),
                (long) random.nextInt(1_000_000_000 / unit) * unit);
        ZoneOffset offset = ZoneOffset.ofTotalSeconds(900 * random.nextInt(-48, 57));
        String text = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(instant.atOffset(offset));
        return new Sample(
                text.replace('T', "Tt ".charAt(random.nextInt(3))),
                CellCheck.equalOrExact(
                        instant,
                        read -> OffsetDateTime.parse(read.replace(' ', 'T')).toInstant()));
    }
}
