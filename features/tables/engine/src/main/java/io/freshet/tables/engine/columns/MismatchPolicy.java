// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import org.apache.iceberg.Table;

/** What becomes of a JSON record without a schema if one of its values does not fit its column, or cannot get one. */
public enum MismatchPolicy {
    /** The record is a row, and the value is in the column for {@link ExactValues}. */
    keep,
    /** The record is a bad record. Tables without the property have this policy. */
    reject;

    public static final String SETTING = "table.json.mismatches";
    public static final String PROPERTY = "freshet.json-mismatches";

    public static MismatchPolicy of(Table table) {
        return keep.name().equals(table.properties().get(PROPERTY)) ? keep : reject;
    }
}
