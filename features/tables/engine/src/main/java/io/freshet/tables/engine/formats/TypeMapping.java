// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.util.Map;
import org.apache.iceberg.Table;

/** The rules that map the types of schemas to column types. A table keeps the version that it was created with. */
public enum TypeMapping {
    /** Of tables without the property. It ignores the logical types of Kafka Connect, for example. */
    V1,
    V2;

    private static final String PROPERTY = "freshet.type-mapping";

    public static TypeMapping of(Table table) {
        return table.properties().containsKey(PROPERTY) ? V2 : V1;
    }

    /** What {@link #of} reads. */
    public Map<String, String> properties() {
        return this == V1 ? Map.of() : Map.of(PROPERTY, "2");
    }
}
