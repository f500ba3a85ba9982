// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * A commit's changes to previously published offsets. Its snapshot records them, because they invalidate the counts of older snapshots for
 * those offsets.
 *
 * @param ranges by partition
 * @param readAt the snapshot at which the replaced files were read; null if none are replaced
 * @param claim must still be held, and is released by the commit
 * @param replacesAll whether the commit removes all earlier data files and delete files
 */
public record Correction(
        Map<Integer, Range> ranges, @Nullable Long readAt, Optional<Claim> claim, boolean replacesAll) {
    static final String CORRECTED = "freshet.corrected";

    /** The property with the commit ID of the latest correction. Only tables without history need it. */
    static final String LAST = "freshet.last-correction";

    private static final ObjectMapper JSON = new ObjectMapper();

    public Correction {
        ranges = Map.copyOf(ranges);
    }

    public Correction(Map<Integer, Range> ranges, @Nullable Long readAt, Optional<Claim> claim) {
        this(ranges, readAt, claim, false);
    }

    /** Offsets from {@code from} up to, and without, {@code to}, and what is counted more for them. */
    public record Range(long from, long to, ProgressChange change) {
        /** Both changes, in a range that covers both. */
        public Range plus(Range other) {
            return new Range(Math.min(from, other.from), Math.max(to, other.to), change.plus(other.change));
        }
    }

    /** The counts after these corrections. */
    public static Map<Integer, PartitionProgress> apply(
            Map<Integer, Range> ranges, Map<Integer, PartitionProgress> before) {
        Map<Integer, PartitionProgress> after = new HashMap<>(before);
        ranges.forEach((partition, range) ->
                after.computeIfPresent(partition, (_, progress) -> progress.plus(range.change())));
        return after;
    }

    /** What {@code snapshot} has corrected. */
    public static Map<Integer, Range> of(Snapshot snapshot) {
        String text = snapshot.summary() == null ? null : snapshot.summary().get(CORRECTED);
        if (text == null) {
            return Map.of();
        }
        try {
            return JSON.readValue(text, new TypeReference<Map<Integer, Range>>() {});
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Snapshot " + snapshot.snapshotId() + " has a correction that cannot be read: " + e.getMessage(),
                    e);
        }
    }

    static void save(Transaction transaction, String commitId) {
        if (!TableTraits.of(transaction.table()).hasHistory()) {
            transaction.updateProperties().set(LAST, commitId).commit();
        }
    }

    static String last(Table table) {
        return table.properties().getOrDefault(LAST, "");
    }

    /** Whether publishers alone have written since {@code position}; not if there were corrections, or the table went back. */
    public static boolean isPublishingOnly(Table table, TablePosition position) {
        StreamHead head = position.head().orElseThrow();
        if (!TableTraits.of(table).hasHistory()) {
            return last(table).equals(position.lastCorrection())
                    && CommitStream.recorded(table)
                            .filter(now -> continues(now, head))
                            .isPresent();
        }
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (StreamHead.isOf(snapshot, head.commitId())) {
                return true;
            }
            if (snapshot.summary() != null && snapshot.summary().containsKey(CORRECTED)) {
                return false;
            }
        }
        return false;
    }

    /** Tests whether publishers alone have written since the present state of {@code table}. Always false if it has a history. */
    public static Predicate<Table> followsWithoutHistory(Table table) {
        Optional<StreamHead> head =
                TableTraits.of(table).hasHistory() ? Optional.empty() : CommitStream.recorded(table);
        TablePosition position = new TablePosition(head, null, last(table));
        if (head.isEmpty()) {
            return now -> false;
        }
        Optional<String> foreign = ForeignChange.of(table); // a reset of the catalog's branch can restore deleted rows
        return now -> isPublishingOnly(now, position) && ForeignChange.of(now).equals(foreign);
    }

    /** A reset of the catalog's branch, and a correction by an earlier release, show only in the counts. */
    private static boolean continues(StreamHead now, StreamHead earlier) {
        return earlier.partitions().entrySet().stream().allMatch(entry -> {
            PartitionProgress before = entry.getValue();
            PartitionProgress after = now.partitions().get(entry.getKey());
            return after != null
                    && after.next() >= before.next()
                    && after.deadLetters() >= before.deadLetters()
                    && after.withdrawn() == before.withdrawn();
        });
    }

    /** Whether the table contains the commit, regardless of the response to it. */
    public static boolean isIn(Table table, String commitId) {
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (StreamHead.isOf(snapshot, commitId)) {
                return true;
            }
        }
        return last(table).equals(commitId);
    }

    String json() {
        try {
            return JSON.writeValueAsString(new TreeMap<>(ranges));
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write a correction as JSON: " + e.getMessage(), e);
        }
    }
}
