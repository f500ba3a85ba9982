// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/**
 * The dead letters and counts of an {@link UpsertRepair}. An upsert table counts each record that it has applied as a row, even if a later
 * one has replaced it, so a repair only moves dead letters and skipped records to that count. Used by one thread.
 */
final class UpsertCounts {
    private static final String UNAPPLIED_TRUNCATE =
            "The table has rows from before a TRUNCATE. Use freshet table rewrite to remove them";
    /** Reasons quote values, so there can be as many as records. */
    private static final int MAX_REASONS = 100;

    private final DeadLetters letters;
    private final Map<RowPlace, Long> digests = new HashMap<>();
    private final Set<RowPlace> selectedLetters = new HashSet<>();
    private final Map<RowPlace, String> unfitLetters = new HashMap<>();
    /** The records in the ranges of a backfill that are not dead letters: those that convert, and those that do not. */
    private final RecordSet converted = new RecordSet();

    private final RecordSet unconverted = new RecordSet();
    private final Map<Integer, Count> counts = new HashMap<>();
    private final Map<String, Long> keptRows = new HashMap<>();
    private Map<Integer, Replacement.Counted> ranges = Map.of();
    private StreamHead head;
    private boolean hasTruncatedRows;

    /**
     * @param withdrawn the dead letters that were applied or superseded
     * @param stay how many records were left as they are, by the reason
     */
    record Result(
            Map<Integer, Correction.Range> corrections,
            Set<RowPlace> withdrawn,
            long appliedLetters,
            long keptLetters,
            long rows,
            long replacedRows,
            Map<String, Long> stay) {}

    private static final class Count {
        /** Records in the range of a backfill that convert, and rows in it whose records do not, or are gone. */
        long applied;

        long letters;
        long unfit;
        long lastUnfitOffset = -1;
        String lastUnfitReason = "";
    }

    UpsertCounts(DeadLetters letters, StreamHead head) {
        this.letters = letters;
        this.head = head;
        readLetters();
    }

    void advance(StreamHead later) {
        boolean hasNewLetters = sum(later) != sum(head);
        head = later;
        if (hasNewLetters) {
            readLetters();
        }
    }

    private static long sum(StreamHead head) {
        return head.partitions().values().stream()
                .mapToLong(PartitionProgress::deadLetters)
                .sum();
    }

    private void readLetters() {
        letters.table().ifPresent(found -> {
            found.refresh();
            DeadLetterFilter.ALL.read(found, "", letter -> {
                RowPlace place = letter.place();
                if (place.offset() < progress(place.partition()).next()
                        && digests.put(place, letter.digest()) == null) {
                    count(place.partition()).letters++;
                }
            });
        });
    }

    private PartitionProgress progress(int partition) {
        return head.partitions().getOrDefault(partition, PartitionProgress.at(0));
    }

    private Count count(int partition) {
        return counts.computeIfAbsent(partition, ignored -> new Count());
    }

    void backfill(Map<Integer, Replacement.Counted> selected) {
        ranges = selected;
    }

    boolean isLetter(RowPlace place) {
        return digests.containsKey(place);
    }

    /** Whether a selected dead letter converts. */
    boolean hasSelected() {
        return !selectedLetters.isEmpty();
    }

    /** @param reason why the record does not convert; empty if it does */
    void selected(RowPlace place, String reason) {
        if (isLetter(place) && reason.isEmpty()) {
            selectedLetters.add(place);
        } else if (isLetter(place)) {
            unfitLetters.put(place, reason);
        } else if (reason.isEmpty()) {
            converted.add(place);
            count(place.partition()).applied++;
        } else {
            unconverted.add(place);
            unfit(place, reason);
        }
    }

    /** Notes a record that does not convert, and is not a dead letter. */
    void unfit(RowPlace place, String reason) {
        Count count = count(place.partition());
        count.unfit++;
        count.lastUnfitOffset = place.offset();
        count.lastUnfitReason = reason;
    }

    /** Reports the last such record of each partition that has more of them than were skipped or deleted from the dead letters. */
    void forEachUnreadable(BiConsumer<RowPlace, String> listener) {
        counts.forEach((partition, count) -> {
            PartitionProgress progress = progress(partition);
            if (count.unfit > progress.skipped() + Math.max(0, progress.deadLetters() - count.letters)) {
                listener.accept(new RowPlace(partition, count.lastUnfitOffset), count.lastUnfitReason);
            }
        });
    }

    /** Notes a row of the table. */
    void found(Origin origin, boolean isTruncated) {
        hasTruncatedRows |= isTruncated;
        RowPlace place = new RowPlace(origin.partition(), origin.offset());
        Replacement.Counted range = ranges.get(place.partition());
        if (range == null || !range.contains(place.offset())) {
            return;
        }
        Count count = count(place.partition());
        count.applied += converted.contains(place) ? 0 : 1;
        if (isTruncated) {
            keptRows.merge(UNAPPLIED_TRUNCATE, 1L, Long::sum);
        } else if (unconverted.contains(place)) {
            keptRows.merge(
                    "The row was kept, because its record can no longer be converted. For example: "
                            + count.lastUnfitReason,
                    1L,
                    Long::sum);
        }
    }

    /** A repair changes rows only by their keys, so a TRUNCATE that would delete rows remains a dead letter. */
    void keepUnapplied(Set<Origin> truncates) {
        for (Origin truncate : truncates) {
            RowPlace place = new RowPlace(truncate.partition(), truncate.offset());
            if (hasTruncatedRows && selectedLetters.remove(place)) {
                unfitLetters.put(place, UNAPPLIED_TRUNCATE);
            }
        }
    }

    Result result(Collection<RepairedKeys> files) {
        Map<RowPlace, String> kept = new HashMap<>(unfitLetters);
        Map<String, Long> stay = new TreeMap<>(keptRows);
        Map<Integer, Long> omitted = new HashMap<>();
        for (RepairedKeys keys : files) {
            kept.putAll(keys.keptLetters());
            keys.omissions().forEach((omission, count) -> {
                stay.merge(omission.reason(), count, Long::sum);
                omitted.merge(omission.partition(), count, Long::sum);
            });
        }
        kept.values()
                .forEach(reason -> stay.merge(
                        stay.size() < MAX_REASONS || stay.containsKey(reason)
                                ? reason
                                : "Other reasons; see freshet table dlq list",
                        1L,
                        Long::sum));
        Set<RowPlace> withdrawn = new HashSet<>(selectedLetters);
        withdrawn.removeAll(kept.keySet());
        Map<Integer, Correction.Range> corrections = new TreeMap<>();
        for (RowPlace place : withdrawn) {
            ProgressChange one = new ProgressChange(1, 0, 0, -1, -Objects.requireNonNull(digests.get(place)), 0, 1);
            corrections.merge(
                    place.partition(),
                    new Correction.Range(place.offset(), place.offset() + 1, one),
                    Correction.Range::plus);
        }
        ranges.forEach((partition, range) -> corrections.merge(
                partition,
                new Correction.Range(
                        range.from().next(),
                        range.to().next(),
                        promotions(partition, range, count(partition).applied - omitted.getOrDefault(partition, 0L))),
                Correction.Range::plus));
        return new Result(
                corrections,
                withdrawn,
                sum(files, RepairedKeys::appliedLetters),
                kept.size(),
                sum(
                        files,
                        keys -> keys.rows().stream()
                                .mapToLong(file -> file.recordCount())
                                .sum()),
                sum(files, RepairedKeys::replacedRows),
                stay);
    }

    /** Applied records beyond the range's count were dead letters that the user has deleted, were skipped, or were lost and restored. */
    private ProgressChange promotions(int partition, Replacement.Counted range, long applied) {
        ProgressChange counted = range.counted();
        long deleted = counted.deadLetters();
        long deletedDigest = counted.deadLetterDigest();
        for (Map.Entry<RowPlace, Long> letter : digests.entrySet()) {
            if (letter.getKey().partition() == partition
                    && range.contains(letter.getKey().offset())) {
                deleted--;
                deletedDigest -= letter.getValue();
            }
        }
        long more = Math.max(0, applied - counted.rows());
        long restored = Math.min(counted.lost(), Math.max(0, more - counted.skipped() - Math.max(0, deleted)));
        if (more <= counted.skipped() || deleted <= 0) {
            more = Math.min(more, counted.skipped());
            return new ProgressChange(more + restored, 0, -restored, 0, 0, -more, 0);
        }
        more = Math.min(more, counted.skipped() + deleted);
        return new ProgressChange(more + restored, 0, -restored, -deleted, -deletedDigest, deleted - more, deleted);
    }

    private static long sum(Collection<RepairedKeys> files, ToLongFunction<RepairedKeys> count) {
        return files.stream().mapToLong(count).sum();
    }
}
