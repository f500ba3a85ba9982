// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.json.JsonSchemas;
import io.freshet.schemas.formats.json.JsonShape;
import io.freshet.schemas.formats.json.JsonShape.Kind;
import io.freshet.schemas.formats.json.JsonShape.Part;
import io.freshet.schemas.formats.json.JsonShapes;
import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.UnionBranch;
import io.freshet.tables.engine.columns.ValueSchema.Declaration;
import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Derives the columns of one JSON Schema. A value that can have several types is a struct with a field for each, as in Avro. */
final class JsonSchemaColumns {
    private static final String UNION = "union";

    private final JsonShapes shapes;
    private final Map<Integer, Source> sources;
    private final SchemaBudget budget = new SchemaBudget();
    private final Set<Set<JsonNode>> enclosing = new HashSet<>();

    /** @param typeName the JSON Schema type, or {@link #UNION} */
    private record Typed(JsonSchemaColumn column, String typeName) {}

    /** @param sources receives the sources of the fields */
    JsonSchemaColumns(JsonSchemas schemas, Map<Integer, Source> sources) {
        shapes = new JsonShapes(schemas);
        this.sources = sources;
    }

    JsonSchemaColumn root() {
        JsonShape shape = shapes.root();
        if (!shape.kinds().contains(Kind.OBJECT)) {
            return typed(shape, false).column();
        }
        enclosing.add(shape.origins());
        return object(shape, shape.isPartial());
    }

    private int declare(String name, String typeName) {
        int id = sources.size() + 1;
        sources.put(id, new Source(name, Set.of(), new Declaration(typeName, typeName.equals(UNION))));
        return id;
    }

    /** @param isInPartial whether an enclosing shape allows values that it does not describe */
    private Typed typed(JsonShape shape, boolean isInPartial) {
        budget.count(enclosing.size());
        List<String> types = typeNames(shape);
        if (types.isEmpty()) {
            return new Typed(JsonSchemaColumn.OPEN, "");
        }
        if (!shape.origins().isEmpty() && !enclosing.add(shape.origins())) {
            return new Typed(JsonSchemaColumn.JSON_TEXT, "");
        }
        boolean isPartial = isInPartial || shape.isPartial();
        Typed typed;
        if (types.size() > 1) {
            typed = new Typed(union(shape, types, isPartial), UNION);
        } else {
            String type = types.get(0);
            JsonSchemaColumn column = column(shape, type, isPartial);
            typed = new Typed(isPartial ? guarded(column, type) : column, type);
        }
        enclosing.remove(shape.origins());
        return typed;
    }

    private static List<String> typeNames(JsonShape shape) {
        List<String> names = new ArrayList<>();
        for (Kind kind : shape.isOpen() ? Set.<Kind>of() : shape.kinds()) {
            switch (kind) {
                case BOOLEAN -> names.add("boolean");
                case INTEGER -> names.add(shape.kinds().contains(Kind.FRACTION) ? "number" : "integer");
                case FRACTION -> names.add("number");
                case STRING -> names.add("string");
                case ARRAY -> names.add("array");
                case OBJECT -> names.add("object");
                case NULL -> {}
            }
        }
        return names.stream().distinct().toList();
    }

    private static boolean hasType(Object value, String type) {
        return switch (type) {
            case "boolean" -> value instanceof Boolean;
            case "integer" -> value instanceof Number number && number.doubleValue() == Math.rint(number.doubleValue());
            case "number" -> value instanceof Number;
            case "string" -> value instanceof String;
            case "array" -> value instanceof List;
            default -> value instanceof Map;
        };
    }

    private static JsonSchemaColumn guarded(JsonSchemaColumn column, String type) {
        return column.type() == null
                ? column
                : new JsonSchemaColumn(
                        column.type(), value -> hasType(value, type) ? column.convert(value) : withoutColumn(value));
    }

    private static InexactValue withoutColumn(Object value) {
        return new InexactValue(null, JsonText.of(value));
    }

    private JsonSchemaColumn column(JsonShape shape, String type, boolean isPartial) {
        JsonSchemaColumn column = switch (type) {
            case "boolean" -> JsonSchemaColumn.BOOLEAN;
            case "integer" -> JsonSchemaColumn.INTEGER;
            case "number" -> JsonSchemaColumn.NUMBER;
            case "string" -> JsonSchemaColumn.string(shape.format());
            case "array" -> array(shape.items(), isPartial);
            default -> object(shape, isPartial);
        };
        return ConnectJsonSchema.column(shape, column);
    }

    private JsonSchemaColumn array(@Nullable Part items, boolean isPartial) {
        if (items == null) {
            return JsonSchemaColumn.OPEN;
        }
        Typed element = typed(shapes.of(items), isPartial);
        return JsonSchemaColumn.list(element.column(), declare("element", element.typeName()));
    }

    private JsonSchemaColumn object(JsonShape shape, boolean isPartial) {
        Part others = shape.others();
        if (shape.properties().isEmpty() && others != null) {
            Typed value = typed(shapes.of(others), isPartial);
            return JsonSchemaColumn.map(value.column(), declare("value", value.typeName()));
        }
        Map<String, JsonSchemaColumn> columns = new LinkedHashMap<>();
        Map<String, String> typeNames = new HashMap<>();
        shape.properties().forEach((name, part) -> {
            Typed property = typed(shapes.of(part), isPartial);
            columns.put(name, property.column());
            typeNames.put(name, property.typeName());
        });
        return JsonSchemaColumn.struct(columns, name -> declare(name, typeNames.getOrDefault(name, "")));
    }

    /** A branch for arrays or objects whose parts are open is JSON text, which also distinguishes an empty one from null. */
    private JsonSchemaColumn union(JsonShape shape, List<String> types, boolean isPartial) {
        Map<String, JsonSchemaColumn> branches = new LinkedHashMap<>();
        List<NestedField> fields = new ArrayList<>();
        for (String type : types) {
            JsonSchemaColumn column = column(shape, type, isPartial);
            JsonSchemaColumn branch = column.type() == null ? JsonSchemaColumn.JSON_TEXT : column;
            branches.put(type, branch);
            fields.add(NestedField.optional(declare(type, type), type, Objects.requireNonNull(branch.type())));
        }
        return new JsonSchemaColumn(Types.StructType.of(fields), value -> {
            for (Map.Entry<String, JsonSchemaColumn> branch : branches.entrySet()) {
                if (hasType(value, branch.getKey())) {
                    return new UnionBranch(branch.getKey(), branch.getValue().convert(value));
                }
            }
            return withoutColumn(value);
        });
    }
}
