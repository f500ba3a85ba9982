// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random documents that Jackson writes come back equal from the Parquet files. The documents are rebuilt by the rules of the guide,
 * without the product's code. The property freshet.seeds raises the number of seeds.
 */
class JsonRoundTripTest {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
    private static final List<String> NAMES = List.of(
            "a",
            "A",
            "b",
            "a.b",
            "a_1",
            "A_1",
            "a_b_1",
            "",
            "_1",
            "a b",
            "a_x20b",
            "element",
            "a.element",
            "a.element.b",
            "_kafka",
            "_key",
            "_KEY",
            "_key_1",
            "_exact",
            "_file",
            "at_day",
            "名前",
            "住所",
            "a[0]",
            "q\"",
            "1st");

    @TempDir
    Path directory;

    private Random random = new Random(0);
    private JsonNode fieldNames = NullNode.instance;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("freshet.seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void documentsComeBackEqual(int seed) throws IOException {
        random = new Random(seed * 7919L);
        PublishedTopic orders = new PublishedTopic("string", "json");
        orders.settings.put("table.column.types", "price:decimal(12,2), raw:json, at:timestamptz");
        orders.settings.put("table.partition.by", "day(at)");
        Supplier<Object> fields = object(0);
        List<String> written = new ArrayList<>();
        try (Warehouse warehouse = Warehouse.create(directory)) {
            if (seed % 3 == 2) {
                orders.table(warehouse)
                        .updateProperties()
                        .set("freshet.column-names", "lowercase")
                        .commit();
            }
            for (int commit = 0; commit < 3; commit++) {
                for (int i = 0; i < 1 + commit * 15; i++) {
                    Map<Object, Object> document = new LinkedHashMap<>((Map<?, ?>) fields.get());
                    document.put("price", fraction());
                    document.put("raw", shape(2).get());
                    Instant at = Instant.ofEpochSecond(random.nextInt(80_000), random.nextInt(5) * 500L);
                    document.put(
                            "at",
                            at.atOffset(ZoneOffset.ofHours(random.nextInt(9) - 4))
                                    .toString());
                    written.add(JSON.writeValueAsString(document));
                    orders.topic.add(0, "k", written.get(written.size() - 1));
                }
                orders.publish(warehouse);
            }
            assertThat(orders.letters(warehouse)).as("seed %d", seed).isEmpty();
            Map<Long, JsonNode> read = read(orders.table(warehouse));
            assertThat(read).as("seed %d", seed).hasSameSizeAs(written);
            for (int i = 0; i < written.size(); i++) {
                assertThat(comparable(read.getOrDefault((long) i, NullNode.instance), ""))
                        .as("seed %d, %s", seed, written.get(i))
                        .isEqualTo(comparable(JSON.readTree(written.get(i)), ""));
            }
            assertThat(orders.check(warehouse).findings()).as("seed %d", seed).isEmpty();
        }
    }

    /** Produces values of one random type. */
    private Supplier<Object> shape(int depth) {
        return switch (random.nextInt(depth < 3 ? 8 : 4)) {
            case 0 ->
                () -> random.nextInt(3) == 0 ? new BigInteger(random.nextInt(120), random) : (Object) random.nextLong();
            case 1 -> this::fraction;
            case 2 -> () -> NAMES.get(random.nextInt(NAMES.size())) + "\0🦊\\" + random.nextInt();
            case 3 -> () -> random.nextBoolean();
            case 4, 5 -> list(shape(depth + 1));
            default -> object(depth + 1);
        };
    }

    /** Always written with a decimal point or an exponent. */
    private Object fraction() {
        return switch (random.nextInt(6)) {
            case 0 -> random.nextDouble();
            case 1 -> random.nextInt(100_000) / 100.0;
            case 2 -> random.nextFloat() * 1e20f;
            case 3 -> new BigDecimal(BigInteger.valueOf(random.nextInt()), 1 + random.nextInt(12));
            case 4 -> new BigDecimal(new BigInteger(100, random).negate(), 1 + random.nextInt(400));
            default -> new BigDecimal(BigInteger.valueOf(random.nextInt(99)), -1 - random.nextInt(400));
        };
    }

    private Supplier<Object> list(Supplier<Object> elements) {
        return () -> IntStream.range(0, random.nextInt(4))
                .mapToObj(i -> random.nextInt(4) == 0 ? NullNode.instance : elements.get())
                .toList();
    }

    private Supplier<Object> object(int depth) {
        Map<String, Supplier<Object>> fields = new LinkedHashMap<>();
        for (int i = depth == 0 ? 30 : 4; i > 0; i--) {
            fields.put(NAMES.get(random.nextInt(random.nextBoolean() ? 4 : NAMES.size())), shape(depth));
        }
        return () -> {
            Map<String, Object> value = new LinkedHashMap<>();
            fields.forEach((name, field) -> {
                if (random.nextBoolean()) {
                    value.put(name, random.nextInt(6) == 0 ? NullNode.instance : field.get());
                }
            });
            return value;
        };
    }

    private Map<Long, JsonNode> read(Table table) throws IOException {
        table.refresh();
        fieldNames = JSON.readTree(table.properties().getOrDefault("freshet.field-names", "{}"));
        Map<Long, JsonNode> documents = new HashMap<>();
        try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
            for (Record row : rows) {
                assertThat(row.getField("_key")).isEqualTo("k");
                ObjectNode document = struct(row, List.of("_kafka", "_key", "_exact"));
                if (document.hasNonNull("raw")) {
                    document.set("raw", JSON.readTree(document.get("raw").asText()));
                }
                if (row.getField("_exact") instanceof Map<?, ?> exact) {
                    for (Map.Entry<?, ?> entry : exact.entrySet()) {
                        String path = entry.getKey().toString();
                        String text = entry.getValue().toString();
                        set(document, path, path.equals("at") ? JSON.valueToTree(text) : JSON.readTree(text));
                    }
                }
                documents.put((Long) ((Record) row.getField("_kafka")).getField("offset"), document);
            }
        }
        return documents;
    }

    private ObjectNode struct(Record row, List<String> ignored) {
        ObjectNode object = JSON.createObjectNode();
        for (NestedField column : row.struct().fields()) {
            if (!ignored.contains(column.name())) {
                String field = fieldNames.path("" + column.fieldId()).asText(column.name());
                assertThat(object.has(field)).as("two columns for %s", field).isFalse();
                object.set(field, node(row.getField(column.name())));
            }
        }
        return object;
    }

    private JsonNode node(@Nullable Object value) {
        if (value instanceof Record row) {
            return struct(row, List.of());
        }
        if (value instanceof List<?> list) {
            return JSON.createArrayNode().addAll(list.stream().map(this::node).toList());
        }
        if (value instanceof Double number) {
            return JSON.getNodeFactory().numberNode(shortest(number));
        }
        return value == null
                ? NullNode.instance
                : JSON.valueToTree(value instanceof OffsetDateTime ? value.toString() : value);
    }

    /** The nearest decimal with the fewest digits that denotes the double. */
    private static BigDecimal shortest(double number) {
        for (int digits = 2; ; digits++) {
            BigDecimal candidate = new BigDecimal(number).round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (Double.parseDouble(candidate.toString()) == number) {
                return candidate;
            }
        }
    }

    private static void set(JsonNode parent, String path, JsonNode value) throws IOException {
        boolean isIndex = path.matches("(?s)\\[\\d.*");
        String step = path.replaceFirst("(?s)^(\\[\\d+]|\\[\"(?:[^\"\\\\]|\\\\.)*\"]|\\.?[^.\\[]+).*", "$1");
        String name = step.startsWith("[")
                ? JSON.readTree(step).get(0).asText()
                : step.substring(step.startsWith(".") ? 1 : 0);
        if (step.length() < path.length()) {
            set(isIndex ? parent.get(Integer.parseInt(name)) : parent.get(name), path.substring(step.length()), value);
        } else if (isIndex) {
            ((ArrayNode) parent).set(Integer.parseInt(name), value);
        } else {
            ((ObjectNode) parent).set(name, value);
        }
    }

    /** Numbers and times compare by value, and a null field equals an absent one. */
    private static Object comparable(JsonNode node, String name) {
        if (node.isObject()) {
            Map<String, Object> fields = new HashMap<>();
            node.properties().stream()
                    .filter(field -> !field.getValue().isNull())
                    .forEach(field -> fields.put(field.getKey(), comparable(field.getValue(), field.getKey())));
            return fields;
        }
        if (node.isArray()) {
            return node.valueStream().map(element -> comparable(element, "")).toList();
        }
        if (name.equals("at")) {
            return OffsetDateTime.parse(node.asText()).toInstant();
        }
        return node.isNumber() ? node.decimalValue().stripTrailingZeros() : node.toString();
    }
}
