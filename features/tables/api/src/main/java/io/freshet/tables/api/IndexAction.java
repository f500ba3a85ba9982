// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

/** What a user can request for the key index of an upsert table. */
public enum IndexAction {
    /** Reads all entries and summarizes them. */
    SCAN,
    /** Deletes the index, so that the next commit rebuilds it from the table. */
    DISCARD
}
