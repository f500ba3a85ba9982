// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param acknowledged the record batches and commands that were acknowledged to clients
 * @param consumed the record batches that consumers have read
 */
public record Outcome(
        long seed,
        long traceHash,
        long events,
        long acknowledged,
        long consumed,
        FaultCounts counts,
        @Nullable String violation) {}
