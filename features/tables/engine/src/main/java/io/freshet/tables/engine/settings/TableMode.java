// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

/** What a new record does to the table. */
public enum TableMode {
    /** Each record is a row. */
    append,
    /** A record replaces the row that has its key. */
    upsert
}
