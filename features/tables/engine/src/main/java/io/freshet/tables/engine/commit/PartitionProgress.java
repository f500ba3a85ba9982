// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.rows.PartitionRows;

/**
 * How far one partition is in a table. Every offset from the first to the next one is a row, a dead letter, skipped, lost, or a gap:
 * a transaction's marker, an aborted record, or one that compaction has removed.
 *
 * @param start the first offset that counts
 * @param next the first offset that is not in the table yet
 * @param lost offsets whose records the topic had deleted before they were published
 * @param digest of all rows, see PartitionRows
 * @param deadLetters records that did not fit and are in the table of dead letters, with their digest
 * @param skipped records that did not fit and were left out
 * @param withdrawn dead letters so far that became rows, or were read again; they are not among {@code deadLetters}
 */
public record PartitionProgress(
        long start,
        long next,
        long rows,
        long lost,
        long digest,
        @JsonInclude(Include.NON_DEFAULT) long deadLetters,
        @JsonInclude(Include.NON_DEFAULT) long deadLetterDigest,
        @JsonInclude(Include.NON_DEFAULT) long skipped,
        @JsonInclude(Include.NON_DEFAULT) long withdrawn) {
    public PartitionProgress {
        boolean isNegative = start < 0 || rows < 0 || lost < 0 || deadLetters < 0 || skipped < 0;
        if (isNegative || next - start < rows + lost + deadLetters + skipped) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    rows + " rows, " + lost + " lost, " + deadLetters + " rejected and " + skipped
                            + " skipped records are inconsistent with the offset range [" + start + ", " + next
                            + ")");
        }
    }

    /** Nothing is published; {@code start} is the topic's first offset. */
    public static PartitionProgress at(long start) {
        return new PartitionProgress(start, start, 0, 0, 0, 0, 0, 0, 0);
    }

    /** What was published from {@code earlier} up to here. */
    public PartitionProgress since(PartitionProgress earlier) {
        return at(earlier.next).plus(next, 0, 0).plus(ProgressChange.between(earlier, this));
    }

    /** Offsets without a committed record. */
    public long gaps() {
        return next - start - rows - lost - deadLetters - skipped;
    }

    /** After {@code newRows} more, up to {@code newNext}. */
    public PartitionProgress plus(long newNext, long newRows, long newDigest) {
        return new PartitionProgress(
                start,
                newNext,
                rows + newRows,
                lost,
                digest + newDigest,
                deadLetters,
                deadLetterDigest,
                skipped,
                withdrawn);
    }

    /** With more records among the same offsets that did not fit. */
    public PartitionProgress plusUnfit(long newDeadLetters, long newDigest, long newSkipped) {
        return new PartitionProgress(
                start,
                next,
                rows,
                lost,
                digest,
                deadLetters + newDeadLetters,
                deadLetterDigest + newDigest,
                skipped + newSkipped,
                withdrawn);
    }

    /** The same partition as the table of dead letters sees it. */
    PartitionProgress ofDeadLetters() {
        return new PartitionProgress(start, next, deadLetters, 0, deadLetterDigest, 0, 0, 0, withdrawn);
    }

    /** After the topic has deleted all up to {@code newNext}. */
    public PartitionProgress withLostUpTo(long newNext) {
        return new PartitionProgress(
                start, newNext, rows, lost + newNext - next, digest, deadLetters, deadLetterDigest, skipped, withdrawn);
    }

    /** After a correction among the same offsets. */
    public PartitionProgress plus(ProgressChange change) {
        return new PartitionProgress(
                start,
                next,
                rows + change.rows(),
                lost + change.lost(),
                digest + change.digest(),
                deadLetters + change.deadLetters(),
                deadLetterDigest + change.deadLetterDigest(),
                skipped + change.skipped(),
                withdrawn + change.withdrawn());
    }

    /** The same up to {@code newNext}, with all offsets between left out on purpose. */
    public PartitionProgress skippingTo(long newNext) {
        return new PartitionProgress(
                start, newNext, rows, lost, digest, deadLetters, deadLetterDigest, skipped + newNext - next, withdrawn);
    }

    /** Whether {@code found} are exactly the rows that were published. */
    public boolean isExactly(PartitionRows found) {
        return found.count() == rows
                && found.digest() == digest
                && found.duplicates() == 0
                && found.isWithin(start, next);
    }
}
