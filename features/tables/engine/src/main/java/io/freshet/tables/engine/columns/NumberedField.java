// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * A field of a Protobuf message. Its number identifies it only within that message. Decoded values and {@link ColumnAliases} have it as a
 * key such as {@code shop/Order#2 customer:string}, and such a key keeps its column for ever.
 *
 * @param scope the package; may be empty
 * @param message the name within the package
 */
public record NumberedField(String scope, String message, int number, String name) {
    /** The key of a value's message name. It is dropped until the table has {@link #TYPE_COLUMN}. */
    public static final String TYPE_KEY = "#type";

    static final String TYPE_COLUMN = "_type";

    private static final Pattern KEY = Pattern.compile("([^/#]*+)/([^/#]++)#(\\d{1,9}) ([^:]++)(?::.+)?");

    public String key() {
        return scope + "/" + message + "#" + number + " " + name;
    }

    /** The key of the field while it has this type. If it changes to a type that its column cannot hold, it needs another column. */
    public String key(Type type) {
        return key() + ":" + kind(type);
    }

    private static String kind(Type type) {
        return switch (type.typeId()) {
            case INTEGER, LONG, FLOAT, DOUBLE, DECIMAL -> "number";
            case STRUCT -> "struct";
            case LIST -> "list<" + kind(type.asListType().elementType()) + ">";
            case MAP ->
                "map<" + kind(type.asMapType().keyType()) + ","
                        + kind(type.asMapType().valueType()) + ">";
            default -> type.toString();
        };
    }

    /** Null if {@code key} has another form. */
    static @Nullable NumberedField parse(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches()
                ? new NumberedField(parts.group(1), parts.group(2), Integer.parseInt(parts.group(3)), parts.group(4))
                : null;
    }

    /** Adding or removing the package does not make a message another one. Two packages can have unrelated messages of one name. */
    boolean hasSameMessage(NumberedField other) {
        return message.equals(other.message) && (scope.equals(other.scope) || scope.isEmpty() || other.scope.isEmpty());
    }
}
