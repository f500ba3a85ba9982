// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Optional;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * How far the {@link Erasure} of a table's deleted rows is. Only maintenance writes it, and an outdated value only repeats work.
 *
 * @param checkedSequenceNumber of the newest snapshot that was searched for deletions
 * @param checkedMs the timestamp of that snapshot
 * @param inFilesSinceMs the earliest deletion whose rows may be in the current files
 * @param inHistorySinceMs the earliest deletion whose rows are only in the snapshots before {@code cleanSequenceNumber}
 * @param obstacle why rows that are due cannot be erased; otherwise empty
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record ErasureState(
        long checkedSequenceNumber,
        long checkedMs,
        @Nullable Long inFilesSinceMs,
        @Nullable Long inHistorySinceMs,
        long cleanSequenceNumber,
        String obstacle) {
    static final String PROPERTY = "freshet.erasure-deadline";
    static final ErasureState NONE = new ErasureState(0, 0, null, null, 0, "");

    private static final ObjectMapper JSON = new ObjectMapper();

    static Optional<ErasureState> of(Table table) {
        String text = table.properties().get(PROPERTY);
        try {
            return text == null ? Optional.empty() : Optional.ofNullable(JSON.readValue(text, ErasureState.class));
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The property " + PROPERTY + " of the table " + table.name() + " cannot be read; remove it",
                    e);
        }
    }

    String json() {
        try {
            return JSON.writeValueAsString(this);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write an erasure as JSON: " + e.getMessage(), e);
        }
    }

    ErasureState checked(Snapshot snapshot) {
        return new ErasureState(
                snapshot.sequenceNumber(),
                snapshot.timestampMillis(),
                inFilesSinceMs,
                inHistorySinceMs,
                cleanSequenceNumber,
                obstacle);
    }

    ErasureState deletedAt(long timeMs) {
        return new ErasureState(
                checkedSequenceNumber,
                checkedMs,
                earlier(inFilesSinceMs, timeMs),
                inHistorySinceMs,
                cleanSequenceNumber,
                obstacle);
    }

    /** No file of {@code clean} has a row that was deleted up to the checked snapshot. */
    ErasureState rewritten(Snapshot clean) {
        return new ErasureState(checkedSequenceNumber, checkedMs, null, sinceMs(), clean.sequenceNumber(), obstacle);
    }

    /** A rollback to before the clean snapshot makes the old files current again. */
    ErasureState rolledBackTo(Snapshot target) {
        return target.sequenceNumber() < cleanSequenceNumber
                ? new ErasureState(checkedSequenceNumber, checkedMs, sinceMs(), null, 0, obstacle)
                : this;
    }

    ErasureState expired() {
        return new ErasureState(checkedSequenceNumber, checkedMs, inFilesSinceMs, null, 0, "");
    }

    ErasureState blockedBy(String reason) {
        return new ErasureState(
                checkedSequenceNumber, checkedMs, inFilesSinceMs, inHistorySinceMs, cleanSequenceNumber, reason);
    }

    /** The earliest deletion whose rows may be in any file. */
    @Nullable
    Long sinceMs() {
        return inFilesSinceMs == null ? inHistorySinceMs : Long.valueOf(earlier(inHistorySinceMs, inFilesSinceMs));
    }

    private static long earlier(@Nullable Long knownMs, long timeMs) {
        return knownMs == null ? timeMs : Math.min(knownMs, timeMs);
    }
}
