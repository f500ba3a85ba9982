// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

/**
 * By how much a correction changes what is counted for one partition; numbers may be below 0.
 *
 * @param withdrawn dead letters that are none any more
 */
public record ProgressChange(
        long rows, long digest, long lost, long deadLetters, long deadLetterDigest, long skipped, long withdrawn) {
    public static final ProgressChange NONE = new ProgressChange(0, 0, 0, 0, 0, 0, 0);

    /** What came between {@code from} and {@code to}. */
    public static ProgressChange between(PartitionProgress from, PartitionProgress to) {
        return new ProgressChange(
                to.rows() - from.rows(),
                to.digest() - from.digest(),
                to.lost() - from.lost(),
                to.deadLetters() - from.deadLetters(),
                to.deadLetterDigest() - from.deadLetterDigest(),
                to.skipped() - from.skipped(),
                to.withdrawn() - from.withdrawn());
    }

    public ProgressChange plus(ProgressChange other) {
        return new ProgressChange(
                rows + other.rows,
                digest + other.digest,
                lost + other.lost,
                deadLetters + other.deadLetters,
                deadLetterDigest + other.deadLetterDigest,
                skipped + other.skipped,
                withdrawn + other.withdrawn);
    }

    /** Offsets that it accounts for as records. Not a getter, or it would be in the JSON. */
    public long countRecords() {
        return rows + deadLetters + skipped;
    }
}
