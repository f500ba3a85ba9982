// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.List;
import java.util.Map;
import org.apache.iceberg.types.Type;

/** A coarse type of JSON values. Each has the name of the declared type that holds them. */
public enum ValueKind {
    // The numbers are in the order of their range.
    LONG("long"),
    LARGE_INTEGER("decimal(38,0)"),
    DOUBLE("double"),
    BOOLEAN("boolean"),
    STRING("string"),
    JSON("json");

    private final String typeName;

    ValueKind(String typeName) {
        this.typeName = typeName;
    }

    static ValueKind ofValue(Object value) {
        return value instanceof Map || value instanceof List ? JSON : of(InferredType.typeOf(value));
    }

    public static ValueKind of(Type type) {
        return switch (type.typeId()) {
            case INTEGER, LONG -> LONG;
            case DECIMAL -> type.equals(Widening.LARGE_INTEGER) ? LARGE_INTEGER : DOUBLE;
            case FLOAT, DOUBLE -> DOUBLE;
            case BOOLEAN -> BOOLEAN;
            default -> type.isPrimitiveType() ? STRING : JSON;
        };
    }

    public String typeName() {
        return typeName;
    }

    public boolean isNumber() {
        return compareTo(DOUBLE) <= 0;
    }

    /** The narrowest kind that holds the values of both. */
    public ValueKind and(ValueKind other) {
        ValueKind later = compareTo(other) < 0 ? other : this;
        return later == BOOLEAN && this != other ? STRING : later;
    }
}
