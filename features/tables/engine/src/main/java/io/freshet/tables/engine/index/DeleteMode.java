// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import org.apache.iceberg.Table;

/** How an upsert table removes replaced rows. */
public enum DeleteMode {
    /** Equality deletes. */
    keys,
    /** Position deletes in format version 2, deletion vectors in format version 3. */
    positions;

    /** The table property; a table without it uses {@link #keys}. */
    public static final String PROPERTY = "freshet.deletes";

    public static DeleteMode of(Table table) {
        return positions.name().equals(table.properties().get(PROPERTY)) ? positions : keys;
    }
}
