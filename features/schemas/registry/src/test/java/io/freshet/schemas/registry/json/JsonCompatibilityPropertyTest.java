// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.SpecVersion.VersionFlag;
import io.freshet.common.testing.Seeded;
import io.freshet.schemas.registry.format.ParsedSchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Schemas and values share a few names, strings and numbers, so that random values often hit the difference between two schemas. */
class JsonCompatibilityPropertyTest {
    private static final JsonSchemaFactory VALIDATORS = JsonSchemaFactory.getInstance(VersionFlag.V7);
    private static final String[] SCALARS = {
        "null", "true", "false", "-1", "0", "1", "1.5", "2", "3", "4", "''", "'a'", "'ab'", "'x1'"
    };
    private static final List<JsonNode> VALUES = values();

    @Test
    void whatIsJudgedCompatibleValidates() {
        List<String> outcomes = new ArrayList<>();
        Seeded.check(800, random -> {
            long seed = random.nextLong();
            boolean isModern = random.nextBoolean();
            String writerText = new Generator(seed, random, 0, isModern).document();
            String readerText = writerText;
            while (readerText.equals(writerText)) {
                readerText = new Generator(seed, random, 4, isModern).document();
            }
            ParsedSchema parsed = new JsonSchemaFormat().parse(writerText, List.of());
            assertThat(parsed.normalized().problemsReading(parsed))
                    .as(writerText)
                    .isEmpty();

            String verdict = "incompatible";
            if (new JsonSchemaFormat()
                    .parse(readerText, List.of())
                    .problemsReading(parsed)
                    .isEmpty()) {
                JsonSchema writer = VALIDATORS.getSchema(writerText);
                JsonSchema reader = VALIDATORS.getSchema(readerText);
                List<JsonNode> written = VALUES.stream()
                        .filter(value -> writer.validate(value, OutputFormat.BOOLEAN))
                        .toList();
                assertThat(written.stream()
                                .filter(value -> !reader.validate(value, OutputFormat.BOOLEAN))
                                .limit(3))
                        .as("reader %s%nwriter %s", readerText, writerText)
                        .isEmpty();
                verdict = written.isEmpty() ? "no values" : "compatible";
            }
            outcomes.add(verdict);
        });
        Seeded.assertCoverage(outcomes, "compatible", 20);
        Seeded.assertCoverage(outcomes, "incompatible", 20);
    }

    private static List<JsonNode> values() {
        Random random = new Random(1);
        return Stream.concat(Stream.of(SCALARS), Stream.generate(() -> value(random, 1 + random.nextInt(2))))
                .distinct()
                .limit(250)
                .map(text -> {
                    try {
                        return new ObjectMapper().readTree(text.replace('\'', '"'));
                    } catch (JsonProcessingException e) {
                        throw new AssertionError(e);
                    }
                })
                .toList();
    }

    private static String value(Random random, int depth) {
        int kind = depth == 0 ? 0 : random.nextInt(4);
        if (kind == 0) {
            return SCALARS[random.nextInt(SCALARS.length)];
        } else if (kind == 1) {
            return Stream.generate(() -> value(random, depth - 1))
                    .limit(random.nextInt(4))
                    .toList()
                    .toString();
        }
        return Stream.of("a", "b", "x1", "y")
                .filter(name -> random.nextInt(5) < 2)
                .map(name -> "'" + name + "':" + value(random, depth - 1))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** Each decision depends on the seed and its place, so two schemas with one seed differ only in the decisions that deviate. */
    private record Generator(long seed, Random random, int deviationPercent, boolean isModern) {
        int choose(String place, int choices) {
            return random.nextInt(100) < deviationPercent
                    ? random.nextInt(choices)
                    : new SplittableRandom(seed + place.hashCode()).nextInt(choices);
        }

        String pick(String place, String... choices) {
            return choices[choose(place, choices.length)];
        }

        String document() {
            String draft = isModern
                    ? "https://json-schema.org/draft/2020-12/schema"
                    : "http://json-schema.org/draft-07/schema#";
            return ("{'$schema':'" + draft + "','allOf':[" + schema("", 2, false) + "]}").replace('\'', '"');
        }

        /** @param isPart whether the schema is for a property or an item, where it may refer to the root */
        String schema(String place, int depth, boolean isPart) {
            int shape = choose(place + "shape", 12);
            if (shape == 0 && !place.isEmpty()) {
                return pick(place + "simple", "true", "false", isPart ? "{'$ref':'#'}" : "{}");
            }
            Map<String, String> keywords = new LinkedHashMap<>();
            if (depth == 0 || shape < 3) {
                scalar(keywords, place);
            } else if (shape < 7) {
                object(keywords, place, depth - 1);
            } else if (shape < 9) {
                array(keywords, place, depth - 1);
            }
            if (depth > 0 && (shape >= 9 || choose(place + "mixed", 6) == 0)) {
                combinator(keywords, place, depth - 1, isPart);
            }
            return text(keywords);
        }

        private static String text(Map<String, String> entries) {
            return entries.entrySet().stream()
                    .map(entry -> "'" + entry.getKey() + "':" + entry.getValue())
                    .collect(Collectors.joining(",", "{", "}"));
        }

        void maybe(Map<String, String> keywords, String place, String keyword, int oneIn, String... values) {
            if (choose(place + keyword + "?", oneIn) == 0) {
                keywords.put(keyword, pick(place + keyword, values));
            }
        }

        void scalar(Map<String, String> keywords, String place) {
            maybe(
                    keywords,
                    place,
                    "type",
                    1,
                    "'integer'",
                    "'number'",
                    "'string'",
                    "'boolean'",
                    "['null','string']",
                    "['integer','string','object']");
            for (String bound : List.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum")) {
                maybe(keywords, place, bound, 7, "0", "1", "1.5", "3");
            }
            maybe(keywords, place, "multipleOf", 8, "0.5", "1", "2", "4");
            maybe(keywords, place, pick(place + "length", "minLength", "maxLength"), 5, "0", "1", "2");
            maybe(keywords, place, "pattern", 8, "'^a'", "'b$'");
            maybe(keywords, place, "enum", 6, "[1,2]", "['a','ab',2]", "[true,false,null]", "[{},0,'']");
            maybe(keywords, place, "const", 15, SCALARS);
        }

        void object(Map<String, String> keywords, String place, int depth) {
            maybe(keywords, place, "type", 2, "'object'");
            for (List<String> group : List.of(
                    List.of("properties", "a", "b", "x1"), List.of("patternProperties", "^x", "^(?!a)", "^y"))) {
                Map<String, String> properties = new LinkedHashMap<>();
                for (String name : group.subList(1, group.size())) {
                    maybe(properties, place, name, name.startsWith("^") ? 8 : 2, schema(place + name, depth, true));
                }
                keywords.put(group.get(0), text(properties));
            }
            maybe(keywords, place, "additionalProperties", 2, "false", "false", schema(place + "+", depth, true));
            maybe(keywords, place, "required", 3, "['a']", "['b']", "['a','b']");
            maybe(keywords, place, pick(place + "size", "minProperties", "maxProperties"), 8, "1", "2");
            maybe(keywords, place, "propertyNames", 12, "{'maxLength':1}", "{'enum':['a','b']}");
            maybe(
                    keywords,
                    place,
                    isModern ? "dependentRequired" : "dependencies",
                    10,
                    "{'a':['b']}",
                    "{'a':['b','y']}",
                    "{'y':['a']}");
            if (isModern) {
                maybe(keywords, place, "dependentSchemas", 12, "{'b':" + schema(place + "d", depth, false) + "}");
                maybe(keywords, place, "unevaluatedProperties", 10, "false", "{'type':'string'}");
            }
        }

        void array(Map<String, String> keywords, String place, int depth) {
            maybe(keywords, place, "type", 2, "'array'");
            String first = schema(place + "0", depth, true);
            maybe(
                    keywords,
                    place,
                    isModern ? "prefixItems" : "items",
                    2,
                    "[" + first + "]",
                    "[" + first + "," + schema(place + "1", depth, true) + "]");
            maybe(
                    keywords,
                    place + "rest",
                    keywords.containsKey("items") ? "additionalItems" : "items",
                    2,
                    "false",
                    schema(place + "*", depth, true));
            maybe(keywords, place, pick(place + "size", "minItems", "maxItems"), 4, "1", "2");
            // The validator wrongly applies this keyword to objects too.
            if (keywords.containsKey("type")) {
                maybe(keywords, place, "uniqueItems", 4, "true");
            }
            maybe(keywords, place, "contains", 6, schema(place + "c", depth, true));
        }

        void combinator(Map<String, String> keywords, String place, int depth, boolean isPart) {
            String keyword = pick(place + "combinator", "anyOf", "oneOf", "oneOf", "allOf", "not", "if");
            if (keyword.endsWith("Of")) {
                StringJoiner branches = new StringJoiner(",", "[", "]");
                for (int i = choose(place + "branches", 3); i >= 0; i--) {
                    branches.add(schema(place + "|" + i, depth, isPart));
                }
                keywords.put(keyword, branches.toString());
            } else {
                keywords.put(keyword, schema(place + "!", depth, isPart));
                maybe(keywords, place, "then", 2, schema(place + "t", depth, isPart));
                maybe(keywords, place, "else", 2, schema(place + "e", depth, isPart));
            }
        }
    }
}
