// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

/** What becomes of a record that does not fit into the table. */
public enum BadRecords {
    /** Publishing stops at the record and reports the reason. */
    halt,
    /** It is counted and left out. */
    skip,
    /** It goes to the table's dead letters. */
    table
}
