// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static io.freshet.tables.engine.CellCheck.equalOrExact;
import static io.freshet.tables.engine.CellCheck.equalTo;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.TimePeriod;
import org.jspecify.annotations.Nullable;

/** Generates Avro schemas and values, each with the documented table contents for it. */
final class RandomAvro {
    private static final Type NULL = new Type(Schema.create(Schema.Type.NULL), () -> new Sample(null, CellCheck.NULL));

    private final Random random;
    private int names;

    record Sample(@Nullable Object datum, CellCheck check) {}

    record Type(Schema schema, Supplier<Sample> samples) {}

    RandomAvro(Random random) {
        this.random = random;
    }

    private String name() {
        names++;
        return "N" + names;
    }

    private Type any(int depth) {
        return switch (random.nextInt(depth == 0 ? 1 : 10)) {
            case 1 -> record(1 + random.nextInt(3), depth - 1);
            case 2 -> array(element(depth - 1));
            case 3 -> map(element(depth - 1));
            case 4, 5 -> union(depth - 1);
            case 6 -> random.nextInt(3) == 0 ? recursive() : simple();
            default -> simple();
        };
    }

    private Type element(int depth) {
        return switch (random.nextInt(8)) {
            case 0 -> NULL;
            case 1 -> empty(name(), "shop");
            default -> any(depth);
        };
    }

    Type record(int width, int depth) {
        Map<String, Type> fields = new LinkedHashMap<>();
        for (int i = 0; i < width; i++) {
            fields.put("f" + i, any(depth));
        }
        List<Schema.Field> declared = new ArrayList<>();
        fields.forEach((name, type) -> declared.add(new Schema.Field(name, type.schema())));
        Schema schema = Schema.createRecord(name(), null, "shop", false, declared);
        return new Type(schema, () -> {
            GenericData.Record datum = new GenericData.Record(schema);
            Map<String, CellCheck> checks = new HashMap<>();
            fields.forEach((name, type) -> {
                Sample sample = type.samples().get();
                datum.put(name, sample.datum());
                checks.put(name, sample.check());
            });
            return new Sample(datum, CellCheck.struct(checks));
        });
    }

    private static Type empty(String name, String namespace) {
        Schema schema = Schema.createRecord(name, null, namespace, false, List.of());
        return new Type(
                schema,
                () -> new Sample(new GenericData.Record(schema), CellCheck.struct(Map.of("_present", equalTo(true)))));
    }

    private Type recursive() {
        Schema schema = Schema.createRecord(name(), null, "shop", false);
        schema.setFields(List.of(
                new Schema.Field("n", Schema.create(Schema.Type.LONG)),
                new Schema.Field("next", Schema.createUnion(NULL.schema(), schema))));
        return new Type(schema, () -> {
            GenericData.Record next = null;
            while (true) {
                GenericData.Record link = new GenericData.Record(schema);
                long number = random.nextLong();
                link.put("n", number);
                link.put("next", next);
                if (random.nextInt(3) == 0) {
                    CellCheck rest = next == null
                            ? CellCheck.NULL
                            : equalTo(next.toString().replace(" ", ""));
                    return new Sample(link, CellCheck.struct(Map.of("n", equalTo(number), "next", rest)));
                }
                next = link;
            }
        });
    }

    private Type array(Type element) {
        return new Type(Schema.createArray(element.schema()), () -> {
            List<Sample> samples =
                    Stream.generate(element.samples()).limit(random.nextInt(5)).toList();
            return new Sample(
                    samples.stream().map(Sample::datum).toList(),
                    CellCheck.list(samples.stream().map(Sample::check).toList()));
        });
    }

    private Type map(Type value) {
        return new Type(Schema.createMap(value.schema()), () -> {
            Map<String, @Nullable Object> datum = new HashMap<>();
            Map<String, CellCheck> checks = new HashMap<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                String key = text();
                Sample sample = value.samples().get();
                datum.put(key, sample.datum());
                checks.put(key, sample.check());
            }
            return new Sample(datum, CellCheck.map(checks));
        });
    }

    private Type union(int depth) {
        Map<String, Type> branches = new LinkedHashMap<>();
        // At most one is simple, because the writer finds the branch of a converted value by its Java class.
        Type first = any(depth);
        if (!first.schema().isUnion()) {
            branches.put(first.schema().getName(), first);
        }
        if (branches.isEmpty() || random.nextBoolean()) {
            Type record = random.nextBoolean() ? record(2, depth) : empty(name(), "shop");
            branches.put(record.schema().getName(), record);
        }
        if (random.nextInt(4) == 0) {
            String shared = name();
            branches.put("a_b_" + shared, empty(shared, "a.b"));
            branches.put("c_" + shared, empty(shared, "c"));
        }
        List<Type> all = new ArrayList<>(random.nextBoolean() ? List.of(NULL) : List.of());
        branches.forEach((name, type) -> all.add(branches.size() == 1 ? type : branch(name, type)));
        Collections.shuffle(all, random);
        return new Type(
                Schema.createUnion(all.stream().map(Type::schema).toList()),
                () -> all.get(random.nextInt(all.size())).samples().get());
    }

    private static Type branch(String name, Type type) {
        return new Type(type.schema(), () -> {
            Sample sample = type.samples().get();
            return new Sample(sample.datum(), CellCheck.struct(Map.of(name, sample.check())));
        });
    }

    private Type simple() {
        return switch (random.nextInt(24)) {
            case 0 -> same(of(Schema.Type.BOOLEAN), random::nextBoolean);
            case 1 -> same(of(Schema.Type.INT), () -> random.nextInt() >> random.nextInt(32));
            case 2 -> same(of(Schema.Type.LONG), () -> random.nextLong() >> random.nextInt(64));
            case 3 -> same(of(Schema.Type.FLOAT), () -> random.nextInt(8) == 0 ? Float.NaN : random.nextFloat());
            case 4 ->
                same(of(Schema.Type.DOUBLE), () -> Math.scalb(random.nextGaussian(), random.nextInt(-1100, 1100)));
            case 5 -> same(of(Schema.Type.STRING), this::text);
            case 6 -> same(of(Schema.Type.BYTES), () -> ByteBuffer.wrap(bytes(random.nextInt(20))));
            case 7 -> {
                Schema schema = fixed(random.nextInt(20));
                yield type(
                        schema,
                        () -> new GenericData.Fixed(schema, bytes(schema.getFixedSize())),
                        value -> equalTo(value.bytes().length == 0 ? ByteBuffer.allocate(0) : value.bytes()));
            }
            case 8 -> {
                Schema schema = Schema.createEnum(name(), null, "shop", List.of("A", "B", "C"));
                yield type(
                        schema,
                        () -> new GenericData.EnumSymbol(
                                schema, schema.getEnumSymbols().get(random.nextInt(3))),
                        symbol -> equalTo(symbol.toString()));
            }
            case 9 -> same(of(Schema.Type.STRING, LogicalTypes.uuid()), this::uuid);
            case 10 -> same(LogicalTypes.uuid().addToSchema(fixed(16)), this::uuid);
            case 11 -> decimal(of(Schema.Type.BYTES), 1 + random.nextInt(38));
            case 12 -> decimal(fixed(30), 1 + random.nextInt(64));
            case 13 -> decimal(of(Schema.Type.BYTES), 64);
            case 14 ->
                type(
                        of(Schema.Type.BYTES, LogicalTypes.bigDecimal()),
                        () -> new BigDecimal(unscaled(50), random.nextInt(-10, 40)),
                        CellCheck::number);
            case 15 ->
                type(
                        LogicalTypes.duration().addToSchema(fixed(12)),
                        () -> TimePeriod.of(
                                random.nextLong(1L << 32), random.nextLong(1L << 32), random.nextLong(1L << 32)),
                        period -> CellCheck.struct(Map.of(
                                "months", equalTo(period.get(ChronoUnit.MONTHS)),
                                "days", equalTo(period.get(ChronoUnit.DAYS)),
                                "milliseconds", equalTo(period.get(ChronoUnit.MILLIS)))));
            default -> temporal();
        };
    }

    private Type temporal() {
        return switch (random.nextInt(9)) {
            case 0 -> same(of(Schema.Type.INT, LogicalTypes.date()), () -> LocalDate.from(local(ChronoUnit.DAYS)));
            case 1 -> time(of(Schema.Type.INT, LogicalTypes.timeMillis()), ChronoUnit.MILLIS);
            case 2 -> time(of(Schema.Type.LONG, LogicalTypes.timeMicros()), ChronoUnit.MICROS);
            case 3 -> instant(LogicalTypes.timestampMillis(), ChronoUnit.MILLIS);
            case 4 -> instant(LogicalTypes.timestampMicros(), ChronoUnit.MICROS);
            case 5 -> same(of(Schema.Type.LONG, LogicalTypes.localTimestampMillis()), () -> local(ChronoUnit.MILLIS));
            case 6 -> same(of(Schema.Type.LONG, LogicalTypes.localTimestampMicros()), () -> local(ChronoUnit.MICROS));
            case 7 ->
                type(
                        of(Schema.Type.LONG, LogicalTypes.timestampNanos()),
                        random::nextLong,
                        nanos -> equalOrExact(
                                Instant.ofEpochSecond(0, nanos).atOffset(ZoneOffset.UTC), OffsetDateTime::parse));
            default ->
                type(
                        of(Schema.Type.LONG, LogicalTypes.localTimestampNanos()),
                        random::nextLong,
                        nanos -> equalOrExact(LocalDate.EPOCH.atStartOfDay().plusNanos(nanos), LocalDateTime::parse));
        };
    }

    private Type time(Schema schema, ChronoUnit unit) {
        return type(schema, () -> local(unit).toLocalTime(), time -> equalOrExact(time, LocalTime::parse));
    }

    private Type instant(LogicalType logical, ChronoUnit unit) {
        return type(
                of(Schema.Type.LONG, logical),
                () -> local(unit).toInstant(ZoneOffset.UTC),
                instant -> equalTo(instant.atOffset(ZoneOffset.UTC)));
    }

    private Type decimal(Schema schema, int precision) {
        int scale = random.nextInt(precision + 1);
        return type(
                LogicalTypes.decimal(precision, scale).addToSchema(schema),
                () -> new BigDecimal(unscaled(precision), scale),
                value -> precision <= 38 ? equalTo(value) : CellCheck.number(value));
    }

    private static <T> Type type(Schema schema, Supplier<T> values, Function<T, CellCheck> check) {
        return new Type(schema, () -> {
            T value = values.get();
            return new Sample(value, check.apply(value));
        });
    }

    private static Type same(Schema schema, Supplier<Object> values) {
        return type(schema, values, CellCheck::equalTo);
    }

    private static Schema of(Schema.Type type) {
        return Schema.create(type);
    }

    private static Schema of(Schema.Type type, LogicalType logical) {
        return logical.addToSchema(Schema.create(type));
    }

    private Schema fixed(int size) {
        return Schema.createFixed(name(), null, "shop", size);
    }

    private BigInteger unscaled(int maxDigits) {
        BigInteger number = new BigInteger(256, random).mod(BigInteger.TEN.pow(1 + random.nextInt(maxDigits)));
        return random.nextBoolean() ? number : number.negate();
    }

    private LocalDateTime local(ChronoUnit unit) {
        long seconds = random.nextLong(-62_000_000_000L, 250_000_000_000L);
        return LocalDateTime.ofEpochSecond(seconds, random.nextInt(1_000_000_000), ZoneOffset.UTC)
                .truncatedTo(unit);
    }

    private UUID uuid() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private String text() {
        int[] characters = "aZ0 .[]\"\\\n\0é\uFFFD🦊".codePoints().toArray();
        int[] chosen = random.ints(random.nextInt(6), 0, characters.length)
                .map(i -> characters[i])
                .toArray();
        return new String(chosen, 0, chosen.length);
    }
}
