// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.format;

import io.freshet.schemas.formats.SchemaErrors;

/** Limits the work of comparing two schemas. It counts steps instead of time, so all brokers reach the same result. Not thread-safe. */
public final class Steps {
    private static final long MAX = 2_000_000;

    private long taken;

    /** Fails with INVALID past the limit. */
    public void take(long steps) {
        taken += steps;
        if (taken > MAX) {
            throw SchemaErrors.because("The schemas are too complex to compare: the check takes more than " + MAX
                    + " steps. Simplify the schema, or set the subject's compatibility level to NONE");
        }
    }
}
