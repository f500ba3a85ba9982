// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.FreshetException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Collects the type that the values at one place of a record need, in time linear in their size. It checks the limits as it goes.
 * Null, and objects and arrays that contain nothing else, need no type. A lenient one never fails: the first kind of value at a place
 * decides, and values beyond a limit need no type.
 */
final class InferredType {
    private final @Nullable InferredType parent;
    private final InferredType root;

    /** Null for the root, an element and a map value. */
    private final @Nullable String name;

    private final int depth;
    private final DeclaredTypes declared;
    private final boolean isLenient;
    private final Map<String, InferredType> fields = new LinkedHashMap<>();
    private @Nullable InferredType element;
    private @Nullable InferredType mapValue;
    private @Nullable Type leaf;
    private int leafCount;

    /** The type of a row. */
    InferredType(DeclaredTypes declared, boolean isLenient) {
        this(null, null, declared, isLenient);
    }

    private InferredType(
            @Nullable InferredType parent, @Nullable String name, DeclaredTypes declared, boolean isLenient) {
        this.isLenient = isLenient;
        this.parent = parent;
        this.name = name;
        this.declared = declared;
        root = parent == null ? this : parent.root;
        depth = parent == null ? 0 : parent.depth + 1;
    }

    /** Whether the value contains anything but null, objects and arrays. */
    static boolean hasType(@Nullable Object value) {
        return needsColumn(value, DeclaredTypes.NONE);
    }

    /** The same, but a declared field needs its column for every value other than null. */
    static boolean needsColumn(@Nullable Object value, DeclaredTypes declared) {
        if (value == null || declared.type() != null) {
            return value != null;
        }
        if (value instanceof Map<?, ?> object) {
            for (Map.Entry<?, ?> field : object.entrySet()) {
                if (needsColumn(field.getValue(), declared.at(String.valueOf(field.getKey())))) {
                    return true;
                }
            }
            return false;
        }
        if (value instanceof List<?> list) {
            for (Object one : list) {
                if (needsColumn(one, declared)) {
                    return true;
                }
            }
            return false;
        }
        return !(value instanceof InexactValue inexact) || needsColumn(inexact.nearest(), declared);
    }

    InferredType field(String field) {
        return fields.computeIfAbsent(field, key -> new InferredType(this, key, declared.at(key), isLenient));
    }

    InferredType element() {
        if (element == null) {
            element = new InferredType(this, null, declared, isLenient);
        }
        return element;
    }

    InferredType mapValue() {
        if (mapValue == null) {
            mapValue = new InferredType(this, null, declared, isLenient);
        }
        return mapValue;
    }

    /** Adds a field of an object at this place. */
    void addField(String field, @Nullable Object value) {
        if (isLenient && (field.length() > ColumnLimits.MAX_NAME_LENGTH || !Text.isWhole(field))) {
            return;
        }
        if (needsColumn(value, declared.at(field))) {
            field(field).add(value);
        }
    }

    /** Adds a value at this place. */
    void add(@Nullable Object value) {
        if (value == null || (isLenient && !accepts(value))) {
            return;
        }
        if (depth > ColumnLimits.MAX_DEPTH) {
            ColumnLimits.requireDepth(depth, path());
        }
        DeclaredType own = declared.type();
        if (own != null) {
            setLeaf(own.type());
        } else if (value instanceof InexactValue inexact) {
            add(inexact.nearest());
        } else if (value instanceof Map<?, ?> object) {
            addObject(object);
        } else if (value instanceof List<?> list) {
            list.forEach(element()::add);
        } else {
            Type type = typeOf(value);
            Type both = leaf == null || leaf.equals(type) ? type : Widening.ofNew(leaf, type);
            if (both != null) {
                setLeaf(both);
            } else if (!isLenient) {
                throw mixed();
            }
        }
    }

    private void addObject(Map<?, ?> object) {
        if (isLenient && fields.isEmpty() && (mapValue != null || DataKeys.isMap(object))) {
            object.values().forEach(mapValue()::add);
        } else {
            object.forEach((key, field) -> addField(key.toString(), field));
        }
    }

    /** Whether the value needs a type, is within the limits, and is of the same kind as the earlier values at this place. */
    private boolean accepts(Object value) {
        if (depth > ColumnLimits.MAX_DEPTH || !needsColumn(value, declared)) {
            return false;
        }
        if (declared.type() != null || value instanceof InexactValue) {
            return true;
        }
        boolean isObject = !fields.isEmpty() || mapValue != null;
        if (leaf == null && element == null && !isObject) {
            return root.leafCount < ColumnLimits.MAX_COLUMNS;
        }
        return value instanceof Map ? isObject : value instanceof List ? element != null : leaf != null;
    }

    private void setLeaf(Type type) {
        if (leaf == null) {
            root.leafCount++;
            if (!isLenient) {
                ColumnLimits.requireColumns(root.leafCount);
            }
        }
        leaf = type;
    }

    /** The columns of a row or an object. Their ids mean nothing. */
    StructType struct() {
        List<NestedField> columns = new ArrayList<>();
        fields.forEach((field, inferred) -> {
            Type type = inferred.type();
            if (type != null) {
                columns.add(NestedField.optional(0, field, type));
            }
        });
        return StructType.of(columns);
    }

    /** Null if no value needs one. */
    @Nullable
    Type type() {
        Type ofElement = element == null ? null : element.type();
        Type ofMapValue = mapValue == null ? null : mapValue.type();
        StructType struct = struct();
        if ((leaf == null ? 0 : 1)
                        + (ofElement == null ? 0 : 1)
                        + (struct.fields().isEmpty() ? 0 : 1)
                > 1) {
            throw mixed();
        }
        if (ofElement != null) {
            return Types.ListType.ofOptional(0, ofElement);
        }
        if (ofMapValue != null) {
            return Types.MapType.ofOptional(0, 0, Types.StringType.get(), ofMapValue);
        }
        return struct.fields().isEmpty() ? leaf : struct;
    }

    private FreshetException mixed() {
        return RecordErrors.field(
                path(), "has values of different types; declare it as json in " + DeclaredTypes.SETTING);
    }

    private String path() {
        String above = parent == null ? "" : parent.path();
        return name == null ? above : RecordErrors.path(above, name);
    }

    /** The type of a value, for a message. */
    static String nameOf(Object value) {
        return value instanceof Map
                ? "object"
                : value instanceof List ? "array" : typeOf(value).toString();
    }

    static Type typeOf(Object value) {
        if (value instanceof String) {
            return Types.StringType.get();
        }
        if (value instanceof Number number) {
            return typeOfNumber(number);
        }
        if (value instanceof Boolean) {
            return Types.BooleanType.get();
        }
        if (value instanceof OffsetDateTime || value instanceof LocalDateTime) {
            return value instanceof OffsetDateTime ? Types.TimestampType.withZone() : Types.TimestampType.withoutZone();
        }
        if (value instanceof LocalDate || value instanceof LocalTime) {
            return value instanceof LocalDate ? Types.DateType.get() : Types.TimeType.get();
        }
        if (value instanceof UUID) {
            return Types.UUIDType.get();
        }
        return value instanceof ByteBuffer ? Types.BinaryType.get() : Types.StringType.get();
    }

    private static Type typeOfNumber(Number number) {
        if (number instanceof Long
                || number instanceof Integer
                || (number instanceof JsonNumber written && written.isShort() && written.isInteger())) {
            return Types.LongType.get();
        }
        return number instanceof BigInteger large && new BigDecimal(large).precision() <= Widening.MAX_DECIMAL_DIGITS
                ? Widening.LARGE_INTEGER
                : Types.DoubleType.get();
    }
}
