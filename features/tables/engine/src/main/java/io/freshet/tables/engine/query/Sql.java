// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.DecimalType;
import org.apache.iceberg.types.Types.TimestampNanoType;
import org.apache.iceberg.types.Types.TimestampType;

/** Builds SQL fragments in DuckDB's dialect. */
final class Sql {
    private Sql() {}

    static String name(String name) {
        return "\"" + name.replace("\"", "\"\"") + "\"";
    }

    static String name(List<String> path) {
        return path.stream().map(Sql::name).collect(Collectors.joining("."));
    }

    static String text(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** What a type of Iceberg is called. */
    static String type(Type type) {
        return switch (type.typeId()) {
            case BOOLEAN -> "BOOLEAN";
            case INTEGER -> "INTEGER";
            case LONG -> "BIGINT";
            case FLOAT -> "FLOAT";
            case DOUBLE -> "DOUBLE";
            case DATE -> "DATE";
            case TIME -> "TIME";
            case TIMESTAMP -> ((TimestampType) type).shouldAdjustToUTC() ? "TIMESTAMP WITH TIME ZONE" : "TIMESTAMP";
            case TIMESTAMP_NANO ->
                ((TimestampNanoType) type).shouldAdjustToUTC() ? "TIMESTAMP WITH TIME ZONE" : "TIMESTAMP_NS";
            case STRING -> "VARCHAR";
            case VARIANT -> "VARIANT";
            case UUID -> "UUID";
            case DECIMAL -> "DECIMAL(" + ((DecimalType) type).precision() + "," + ((DecimalType) type).scale() + ")";
            case STRUCT ->
                type.asStructType().fields().stream()
                        .map(field -> name(field.name()) + " " + type(field.type()))
                        .collect(Collectors.joining(", ", "STRUCT(", ")"));
            case LIST -> type(type.asListType().elementType()) + "[]";
            case MAP ->
                "MAP(" + type(type.asMapType().keyType()) + ", "
                        + type(type.asMapType().valueType()) + ")";
            default -> "BLOB";
        };
    }
}
