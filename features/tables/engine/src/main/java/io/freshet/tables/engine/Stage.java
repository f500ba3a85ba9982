// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

/** What a publisher is doing. */
public enum Stage {
    OPENING("loading the table from its catalog and the offsets from the topic"),
    REPAIRING("repairing the columns and files that a rewrite by release 0.5.0 or earlier has damaged"),
    WIDENING("rewriting the table, because an integer column has received a number that needs a wider type"),
    INDEXING("updating the key index from the table's files"),
    READING("reading records from the topic and converting them to rows"),
    WRITING("writing data files to the object store"),
    COMMITTING("committing to the catalog"),

    /** Like {@link #COMMITTING}, for a last commit that needs little memory and CPU. */
    FINISHING("committing to the catalog");

    private final String activity;

    Stage(String activity) {
        this.activity = activity;
    }

    /** Completes the sentence "The publisher is". */
    public String activity() {
        return activity;
    }
}
