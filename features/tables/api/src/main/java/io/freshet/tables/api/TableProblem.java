// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Why a table does not advance.
 *
 * @param isPaused whether an operator has to act; otherwise the table is stalled, and the broker keeps retrying
 * @param reason the cause, and since when
 */
public record TableProblem(boolean isPaused, String reason) {
    private static final int MAX_CAUSE_LENGTH = 2_000;

    /** Stored like a stall, so that brokers of earlier releases show the reason too. */
    private static final String INDEXING = "The key index is being ";

    public static TableProblem paused(String cause, long sinceMs) {
        return new TableProblem(true, reason(cause, sinceMs));
    }

    public static TableProblem stalled(String cause, long sinceMs) {
        return new TableProblem(false, reason(cause, sinceMs));
    }

    /** @param activity completes the sentence "The key index is being" */
    public static TableProblem indexing(String activity, long sinceMs) {
        return stalled(INDEXING + activity + ". Publishing continues afterward", sinceMs);
    }

    /** Whether an upsert table only waits for its key index, which makes progress. */
    public boolean waitsForIndex() {
        return !isPaused && reason.startsWith(INDEXING);
    }

    /** A reason is stored as UTF-8 and compared, so it must not contain half of a surrogate pair. */
    private static String reason(String cause, long sinceMs) {
        StringBuilder text = new StringBuilder();
        cause.codePoints()
                .limit(MAX_CAUSE_LENGTH)
                .map(point -> Character.getType(point) == Character.SURROGATE ? '?' : point)
                .forEach(text::appendCodePoint);
        return text + " (since " + Instant.ofEpochMilli(sinceMs).truncatedTo(ChronoUnit.SECONDS) + ")";
    }

    /** The value of {@link TableState#status}. */
    public String status() {
        return isPaused ? "paused" : waitsForIndex() ? "indexing" : "stalled";
    }
}
