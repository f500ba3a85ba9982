// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ColumnLimits;
import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** A schema that Kafka Connect's JsonConverter embeds in a record: its columns, and the conversion of payloads. Defaults are ignored. */
final class ConnectSchema {
    /** The column of a struct without fields. */
    private static final String PRESENT = "_present";

    private final Node root;
    private final ValueSchema columns;
    private int lastId;

    /** INVALID if {@code schema} is not a Connect schema. */
    ConnectSchema(Map<?, ?> schema) {
        root = node(schema, "", 0);
        columns = new ValueSchema(root.type(), Map.of());
    }

    /** INVALID if the payload does not match. */
    DecodedValue decode(Object payload) {
        return DecodedValue.withSchema(root.read(payload), columns);
    }

    /** @param name of the type in the schema */
    private record Node(Type type, String name, String path, Function<Object, @Nullable Object> reader) {
        @Nullable
        Object read(@Nullable Object value) {
            try {
                return value == null ? null : reader.apply(value);
            } catch (ClassCastException | IllegalArgumentException | ArithmeticException e) {
                throw RecordErrors.because(
                        "The data does not match its schema: " + describe(path) + " is not a valid " + name);
            }
        }
    }

    private static String describe(String path) {
        return path.isEmpty() ? "the payload" : "the field " + path;
    }

    private static FreshetException invalid(String path, String problem) {
        return RecordErrors.because(
                "The embedded schema is not a valid Connect schema: " + describe(path) + " " + problem);
    }

    private int nextId() {
        lastId++;
        return lastId;
    }

    private Node node(@Nullable Object json, String path, int depth) {
        // An envelope adds a level that the row does not have.
        ColumnLimits.requireDepth(depth - 1, path);
        if (!(json instanceof Map<?, ?> schema) || !(schema.get("type") instanceof String type)) {
            throw invalid(path, "has no type");
        }
        Node physical = physical(schema, type, path, depth);
        if (!(schema.get("name") instanceof String name)) {
            return physical;
        }
        Map<String, String> parameters = new HashMap<>();
        if (schema.get("parameters") instanceof Map<?, ?> given) {
            given.forEach((key, value) -> parameters.put(String.valueOf(key), String.valueOf(value)));
        }
        boolean isDecimal = name.equals(ConnectTypes.DECIMAL);
        return ConnectTypes.find(name, parameters, physical.type())
                .map(logical -> new Node(logical.type(), name, path, value -> {
                    // With decimal.format=NUMERIC, a decimal is a number instead of Base64.
                    Object read = isDecimal && value instanceof Number
                            ? new BigDecimal(value.toString())
                            : physical.reader().apply(value);
                    return read == null ? null : logical.convert(read);
                }))
                .orElse(physical);
    }

    private Node physical(Map<?, ?> schema, String type, String path, int depth) {
        return switch (type) {
            case "boolean" -> new Node(Types.BooleanType.get(), type, path, Boolean.class::cast);
            case "int8", "int16", "int32" ->
                new Node(Types.IntegerType.get(), type, path, value -> Math.toIntExact((Long) value));
            case "int64" -> new Node(Types.LongType.get(), type, path, Long.class::cast);
            case "float", "float32" -> new Node(Types.FloatType.get(), type, path, ConnectSchema::toFloat);
            case "double", "float64" -> new Node(Types.DoubleType.get(), type, path, ConnectSchema::toDouble);
            case "string" -> new Node(Types.StringType.get(), type, path, String.class::cast);
            case "bytes" ->
                new Node(
                        Types.BinaryType.get(),
                        type,
                        path,
                        value -> ByteBuffer.wrap(Base64.getDecoder().decode((String) value)));
            case "array" -> array(node(schema.get("items"), path, depth + 1), path);
            case "map" ->
                map(node(schema.get("keys"), path, depth + 1), node(schema.get("values"), path, depth + 1), path);
            case "struct" -> struct(schema.get("fields") instanceof List<?> fields ? fields : List.of(), path, depth);
            default -> throw invalid(path, "has an unknown type");
        };
    }

    private static float toFloat(Object value) {
        if (value instanceof String) {
            return (float) toDouble(value);
        }
        float number = Float.parseFloat(((Number) value).toString());
        if (Float.isInfinite(number)) {
            throw new ArithmeticException("out of range");
        }
        return number;
    }

    /** JSON has no numbers for the special values, so they are strings. */
    private static double toDouble(Object value) {
        double number = value instanceof String text ? Double.parseDouble(text) : ((Number) value).doubleValue();
        if (value instanceof String == Double.isFinite(number)) {
            throw new ArithmeticException("out of range");
        }
        return number;
    }

    private Node array(Node items, String path) {
        return new Node(Types.ListType.ofOptional(nextId(), items.type()), "array", path, value -> {
            List<@Nullable Object> read = new ArrayList<>(((List<?>) value).size());
            ((List<?>) value).forEach(item -> read.add(items.read(item)));
            return read;
        });
    }

    /** A map is an object if its keys are strings, and otherwise an array of pairs. */
    private Node map(Node keys, Node values, String path) {
        Type type = Types.MapType.ofOptional(nextId(), nextId(), keys.type(), values.type());
        return new Node(type, "map", path, value -> {
            Map<@Nullable Object, @Nullable Object> read = new LinkedHashMap<>();
            if (value instanceof Map<?, ?> object) {
                object.forEach((key, one) -> read.put(keys.read(key), values.read(one)));
                return read;
            }
            for (Object entry : (List<?>) value) {
                if (!(entry instanceof List<?> pair) || pair.size() != 2) {
                    throw new IllegalArgumentException("not a pair");
                }
                read.put(keys.read(pair.get(0)), values.read(pair.get(1)));
            }
            // A map column cannot hold a null key, or a key twice.
            return read.containsKey(null) || read.size() < ((List<?>) value).size() ? asText(value) : read;
        });
    }

    private Node struct(List<?> schemas, String path, int depth) {
        Map<String, Node> nodes = new HashMap<>();
        List<NestedField> fields = new ArrayList<>();
        for (Object schema : schemas) {
            if (!(schema instanceof Map<?, ?> object) || !(object.get("field") instanceof String name)) {
                throw invalid(path, "has a field without a name");
            }
            Node node = node(object, path.isEmpty() ? name : path + "." + name, depth + 1);
            if (nodes.put(name, node) != null) {
                throw invalid(node.path(), "is declared twice");
            }
            fields.add(NestedField.optional(nextId(), name, node.type()));
        }
        if (nodes.isEmpty()) {
            fields.add(NestedField.optional(nextId(), PRESENT, Types.BooleanType.get()));
        }
        return new Node(StructType.of(fields), "struct", path, value -> fields((Map<?, ?>) value, nodes));
    }

    @SuppressWarnings("unchecked") // The payload was parsed for this call, so it is converted in place.
    private static Map<String, @Nullable Object> fields(Map<?, ?> object, Map<String, Node> nodes) {
        Map<String, @Nullable Object> fields = (Map<String, @Nullable Object>) object;
        fields.replaceAll((name, value) -> {
            Node node = nodes.get(name);
            return node != null ? node.read(value) : value == null ? null : asText(value);
        });
        if (nodes.isEmpty()) {
            fields.putIfAbsent(PRESENT, true);
        }
        return fields;
    }

    /** For a part of the payload that has no column. */
    private static InexactValue asText(Object value) {
        return new InexactValue(null, JsonText.of(value));
    }
}
