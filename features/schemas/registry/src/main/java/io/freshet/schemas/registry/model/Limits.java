// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import java.time.Duration;

/** The limits of the registry. {@code docs/reference/limits.md} lists them. */
public final class Limits {
    /** Leaves room for JSON escapes in a request, a commit and a response of 4 MiB each. */
    public static final int SCHEMA_BYTES = 4_000_000;

    /** Of the metadata and rule set of a schema together, and of a configuration. */
    public static final int CONTRACT_LENGTH = 64 << 10;

    public static final int NAME_BYTES = 1_024;
    public static final int CONTEXT_LENGTH = 255;
    public static final int CONTEXTS = 1_000;
    public static final int ALIASES_PER_SUBJECT = 100;
    public static final int VERSIONS_PER_SUBJECT = 10_000;
    public static final int VERSIONS_COMPARED = 1_000;

    /** Direct and indirect ones. */
    public static final int REFERENCES = 1_000;

    public static final int REFERENCE_DEPTH = 50;
    public static final int REFERENCED_LENGTH = 8 << 20;
    public static final int LIST_LENGTH = 16 << 20;

    /** For parsing and comparing the schemas of one request. */
    public static final Duration CHECK_TIME = Duration.ofSeconds(10);

    /** For one call of the store, or of the tables. */
    public static final Duration WAIT_TIME = Duration.ofSeconds(10);

    public static final Duration REQUEST_TIME = Duration.ofSeconds(25);

    private Limits() {}
}
