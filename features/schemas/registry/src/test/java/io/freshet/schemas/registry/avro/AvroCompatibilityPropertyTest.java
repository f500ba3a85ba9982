// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.avro;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.testing.Seeded;
import io.freshet.schemas.registry.format.ParsedSchema;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AvroCompatibilityPropertyTest {
    @Test
    void whatIsJudgedCompatibleDecodes() {
        List<String> outcomes = new ArrayList<>();
        Seeded.check(1_500, random -> {
            long seed = random.nextLong();
            String writerText = new Generator(seed, random, 0).record("", 3);
            String readerText = new Generator(seed, random, 8).record("", 3);
            ParsedSchema parsed = new AvroFormat().parse(readerText, List.of());
            assertThat(new AvroFormat().parse(parsed.text(), List.of()).identity())
                    .isEqualTo(parsed.identity());
            List<String> problems = parsed.problemsReading(new AvroFormat().parse(writerText, List.of()));
            outcomes.add(readerText.equals(writerText) ? "equal" : problems.isEmpty() ? "compatible" : "incompatible");

            Schema writer = new Schema.Parser().parse(writerText);
            Schema reader = new Schema.Parser().parse(readerText);
            String pair = "reader " + readerText + "\nwriter " + writerText;
            if (problems.isEmpty()) {
                assertThat(isCompatibleForAvro(reader, writer)).as(pair).isTrue();
                for (int i = 0; i < 10; i++) {
                    assertDecodes(reader, writer, value(writer, random, 4), pair);
                }
            } else if (problems.stream().noneMatch(problem -> problem.matches(".*(ALIAS|no branch).*"))) {
                assertThat(isCompatibleForAvro(reader, writer))
                        .as("%s\n%s", pair, problems)
                        .isFalse();
            }
        });
        Seeded.assertCoverage(outcomes, "compatible", 10);
        Seeded.assertCoverage(outcomes, "incompatible", 20);
    }

    private static boolean isCompatibleForAvro(Schema reader, Schema writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                .getResult()
                .getIncompatibilities()
                .isEmpty();
    }

    private static void assertDecodes(Schema reader, Schema writer, @Nullable Object value, String pair)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new GenericDatumWriter<>(writer).write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        // Avro 1.12 checks the remaining bytes against the size of the promoted elements of a collection.
        bytes.write(new byte[256]);
        try {
            Object decoded = new GenericDatumReader<>(writer, reader, new GenericData())
                    .read(null, DecoderFactory.get().binaryDecoder(bytes.toByteArray(), null));
            assertThat(GenericData.get().validate(reader, decoded)).as(pair).isTrue();
        } catch (RuntimeException e) {
            throw new AssertionError(pair + "\nvalue " + value, e);
        }
    }

    private static @Nullable Object value(Schema type, Random random, int depth) {
        return switch (type.getType()) {
            case NULL -> null;
            case BOOLEAN -> random.nextBoolean();
            case INT -> random.nextInt();
            case LONG -> random.nextLong();
            case FLOAT -> random.nextFloat();
            case DOUBLE -> random.nextDouble();
            case STRING -> "text";
            case BYTES -> ByteBuffer.allocate(3);
            case FIXED -> new GenericData.Fixed(type, new byte[type.getFixedSize()]);
            case ENUM ->
                new GenericData.EnumSymbol(
                        type,
                        type.getEnumSymbols()
                                .get(random.nextInt(type.getEnumSymbols().size())));
            case ARRAY -> Collections.singletonList(value(type.getElementType(), random, depth - 1));
            case MAP -> Collections.singletonMap("key", value(type.getValueType(), random, depth - 1));
            case UNION ->
                value(
                        type.getTypes()
                                .get(
                                        depth <= 0
                                                ? 0
                                                : random.nextInt(type.getTypes().size())),
                        random,
                        depth);
            case RECORD -> {
                GenericData.Record record = new GenericData.Record(type);
                type.getFields().forEach(field -> record.put(field.pos(), value(field.schema(), random, depth - 1)));
                yield record;
            }
        };
    }

    /** Each decision depends on the seed and its place, so two schemas with one seed differ only in the decisions that deviate. */
    private record Generator(long seed, Random random, int deviationPercent) {
        int choose(String place, int choices) {
            return random.nextInt(100) < deviationPercent
                    ? random.nextInt(choices)
                    : new SplittableRandom(seed + place.hashCode()).nextInt(choices);
        }

        String pick(String place, String... choices) {
            return choices[choose(place, choices.length)].replace('\'', '"');
        }

        String name(String place) {
            return place.isEmpty()
                    ? "\"name\":\"n.Top\""
                    : pick(
                                    place + "name",
                                    "'name':'n.T%1$s'",
                                    "'name':'n.T%1$s'",
                                    "'name':'m.T%1$s'",
                                    "'name':'n.U%1$s'",
                                    "'name':'n.U%1$s','aliases':['T%1$s']")
                            .formatted(place);
        }

        String record(String place, int depth) {
            StringJoiner fields = new StringJoiner(",");
            for (String field : List.of("a", "b", "c")) {
                String at = place + field;
                if (choose(at + "present", 3) > 0) {
                    String type = type(at, depth - 1);
                    String name = pick(
                                    at + "field", "'name':'%1$s'", "'name':'%1$s'", "'name':'x%1$s','aliases':['%1$s']")
                            .formatted(field);
                    fields.add("{" + name + (choose(at + "default", 4) == 0 ? "" : defaultFor(type)) + ",\"type\":"
                            + type + "}");
                }
            }
            return "{\"type\":\"record\"," + name(place) + ",\"fields\":[" + fields + "]}";
        }

        /** Only valid defaults: Avro's decoder can fail on an invalid one even if both schemas are equal. */
        static String defaultFor(String type) {
            if (type.startsWith("[")) {
                return ",\"default\":null";
            }
            return type.matches("\"(int|long|float|double)\"") ? ",\"default\":1" : "";
        }

        String type(String place, int depth) {
            if (choose(place + "union", 2) == 0) {
                return single(place, depth);
            }
            List<String> branches = new ArrayList<>(List.of("\"null\"", single(place, depth)));
            String extra = pick(place + "extra", "'null'", "'double'", "'string'", "'n.Top'");
            if (!branches.contains(extra)) {
                branches.add(extra);
            }
            return branches.toString();
        }

        String single(String place, int depth) {
            return switch (choose(place + "kind", depth > 0 ? 7 : 4)) {
                case 0, 1 ->
                    pick(
                            place + "primitive",
                            "'boolean'",
                            "'int'",
                            "'long'",
                            "'float'",
                            "'double'",
                            "'string'",
                            "'bytes'");
                case 2 ->
                    "{\"type\":\"enum\"," + name(place)
                            + pick(
                                    place + "symbols",
                                    ",'symbols':['A']}",
                                    ",'symbols':['B','A']}",
                                    ",'symbols':['B'],'default':'B'}");
                case 3 -> "{\"type\":\"fixed\"," + name(place) + ",\"size\":" + (1 + choose(place + "size", 2)) + "}";
                case 4 ->
                    pick(place + "container", "{'type':'array','items':", "{'type':'map','values':")
                            + type(place + "e", depth - 1) + "}";
                default -> record(place, depth);
            };
        }
    }
}
