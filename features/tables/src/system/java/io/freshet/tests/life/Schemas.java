// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The schema of a shape in the formats of the registry. All fields are optional. */
record Schemas(Shape shape) {
    /** The body of the request that registers it. */
    JsonNode registration(Format format) {
        return Json.of(
                switch (format) {
                    case avro ->
                        Map.of(
                                "schemaType",
                                "AVRO",
                                "schema",
                                Json.of(avro(Field.ROOT)).toString());
                    case protobuf ->
                        Map.of("schemaType", "PROTOBUF", "schema", "syntax = \"proto3\";\n" + message(Field.ROOT));
                    default ->
                        Map.of(
                                "schemaType",
                                "JSON",
                                "schema",
                                Json.of(jsonSchema(Field.ROOT)).toString());
                });
    }

    /** The number of a Protobuf field. */
    static int number(Field struct, Field child) {
        return struct.children().indexOf(child) + 1;
    }

    private Object avro(Field field) {
        return switch (field.kind()) {
            case INT, LONG -> shape.isInt(field) ? "int" : "long";
            case BOOLEAN -> "boolean";
            case LIST -> Map.of("type", "array", "items", avro(field.element()));
            case STRUCT ->
                Map.of(
                        "type",
                        "record",
                        "name",
                        typeName(field),
                        "fields",
                        shape.childrenOf(field).stream()
                                .map(child -> Map.of("name", child.name(), "type", List.of("null", avro(child))))
                                .toList());
            default -> "string";
        };
    }

    private Object jsonSchema(Field field) {
        return switch (field.kind()) {
            case INT, LONG -> Map.of("type", "integer");
            case BOOLEAN -> Map.of("type", "boolean");
            case LIST -> Map.of("type", "array", "items", jsonSchema(field.element()));
            case STRUCT ->
                Map.of(
                        "type",
                        "object",
                        "properties",
                        shape.childrenOf(field).stream().collect(Collectors.toMap(Field::name, this::jsonSchema)));
            default -> Map.of("type", "string");
        };
    }

    private String message(Field struct) {
        StringBuilder text = new StringBuilder("message " + typeName(struct) + " {\n");
        for (Field child : shape.childrenOf(struct)) {
            boolean isList = child.kind() == Field.Kind.LIST;
            Field value = isList ? child.element() : child;
            String type = switch (value.kind()) {
                case INT, LONG -> shape.isInt(value) ? "int32" : "int64";
                case BOOLEAN -> "bool";
                case STRUCT -> typeName(value);
                default -> "string";
            };
            text.append(value.kind() == Field.Kind.STRUCT ? message(value) : "")
                    .append("%s %s %s = %d;\n"
                            .formatted(isList ? "repeated" : "optional", type, child.name(), number(struct, child)));
        }
        return text + "}\n";
    }

    private static String typeName(Field struct) {
        return "Sale" + struct.name();
    }
}
