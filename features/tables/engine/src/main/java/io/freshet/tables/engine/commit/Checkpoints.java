// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.SnapshotUtil;

/**
 * Thins a table's history. The recent snapshots stay an unbroken chain, which commits, backups and other engines rely on. Of the older ones,
 * at most one for each hour stays. Their parents are gone, so a table property records that they are ancestors of the chain.
 */
public final class Checkpoints {
    /** Snapshot IDs, separated by commas. Each is an ancestor of the one before it. */
    static final String PROPERTY = "freshet.checkpoints";

    /** The sequence number of the newest {@link Correction} that was thinned out. */
    static final String CORRECTED = "freshet.checkpoints.corrected";

    /** The same for the commits that have removed rows on purpose; see {@link Erasures}. */
    static final String ERASED = "freshet.checkpoints.erased";

    /** The value of {@code history.expire.max-snapshot-age-ms} in new tables. Any other value is a user's choice. */
    public static final String DEFAULT_MAX_AGE_MS = "432000000";

    private static final int RECENT_SNAPSHOTS = 240;
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    private Checkpoints() {}

    record Thinning(Set<Long> expired, Map<String, String> properties) {}

    /** The current snapshot and its retained ancestors, the newest first. */
    public static List<Snapshot> ancestors(Table table) {
        return ancestors(DraftTable.operations(table).current());
    }

    /** The same, as far back as no {@link Correction} is missing between them. */
    static List<Snapshot> withAllCorrections(Table table) {
        TableMetadata metadata = DraftTable.operations(table).current();
        List<Snapshot> all = ancestors(metadata);
        long corrected = metadata.propertyAsLong(CORRECTED, 0);
        int count = Ancestors.retained(metadata).size();
        while (count < all.size() && all.get(count).sequenceNumber() >= corrected) {
            count++;
        }
        return all.subList(0, count);
    }

    /** Whether a commit that removed rows was thinned out after this checkpoint. */
    static boolean hidesErasureSince(Table table, long snapshotId) {
        return !SnapshotUtil.currentAncestorIds(table).contains(snapshotId)
                && table.snapshot(snapshotId).sequenceNumber()
                        < DraftTable.operations(table).current().propertyAsLong(ERASED, 0);
    }

    private static List<Snapshot> ancestors(TableMetadata metadata) {
        List<Snapshot> found = Ancestors.retained(metadata);
        if (found.isEmpty()) {
            return found;
        }
        List<String> ids = List.of(metadata.property(PROPERTY, "").split(",", -1));
        int last = ids.indexOf(Long.toString(found.getLast().snapshotId()));
        if (last < 0) {
            return found;
        }
        Map<String, Snapshot> byId = new HashMap<>();
        metadata.snapshots().forEach(snapshot -> byId.put(Long.toString(snapshot.snapshotId()), snapshot));
        ids.stream().skip(last + 1L).map(byId::get).takeWhile(Objects::nonNull).forEach(found::add);
        return found;
    }

    /** Whether the user has left the history to the defaults, and no repair depends on it. */
    static boolean mayThin(TableMetadata metadata) {
        SnapshotRef main = metadata.ref(SnapshotRef.MAIN_BRANCH);
        return main != null
                && main.maxSnapshotAgeMs() == null
                && main.minSnapshotsToKeep() == null
                && metadata.property(TableProperties.MAX_SNAPSHOT_AGE_MS, DEFAULT_MAX_AGE_MS)
                        .equals(DEFAULT_MAX_AGE_MS)
                && !metadata.properties().containsKey(Claim.ID);
    }

    static Thinning thin(TableMetadata metadata, long nowMs) {
        List<Snapshot> ancestors = ancestors(metadata);
        int recent = recentCount(metadata, ancestors, nowMs);
        int unbroken = Math.min(recent, Ancestors.retained(metadata).size());
        Set<Long> referenced = referenced(metadata);
        Set<Long> hours = new HashSet<>();
        Set<Long> expired = new HashSet<>();
        StringJoiner kept = new StringJoiner(",");
        for (int i = unbroken - 1; i < ancestors.size(); i++) {
            Snapshot snapshot = ancestors.get(i);
            if (i < recent
                    || referenced.contains(snapshot.snapshotId())
                    || (isSuitable(snapshot) && hours.add(snapshot.timestampMillis() / HOUR_MS))) {
                kept.add(Long.toString(snapshot.snapshotId()));
            } else {
                expired.add(snapshot.snapshotId());
            }
        }
        return new Thinning(
                expired,
                Map.of(
                        PROPERTY, kept.toString(),
                        CORRECTED,
                                newest(
                                        CORRECTED,
                                        metadata,
                                        expired,
                                        snapshot -> !Correction.of(snapshot).isEmpty()),
                        ERASED, newest(ERASED, metadata, expired, Erasures::isOne)));
    }

    private static String newest(
            String property, TableMetadata metadata, Set<Long> expired, Predicate<Snapshot> counts) {
        return Long.toString(expired.stream()
                .map(metadata::snapshot)
                .filter(counts)
                .mapToLong(Snapshot::sequenceNumber)
                .reduce(metadata.propertyAsLong(property, 0), Math::max));
    }

    /**
     * Iceberg before 1.10 takes a snapshot outside the chain for one that was rolled back, and deletes the files that it added when it
     * expires. So a checkpoint adds none. The snapshot in which maintenance merges manifests is one, and it keeps few files alive.
     */
    private static boolean isSuitable(Snapshot snapshot) {
        return StreamHead.isIn(snapshot)
                && DataOperations.REPLACE.equals(snapshot.operation())
                && !snapshot.summary().containsKey(SnapshotSummary.ADDED_FILES_PROP)
                && !snapshot.summary().containsKey(SnapshotSummary.ADDED_DELETE_FILES_PROP);
    }

    /** A compaction or a backup of a busy table needs the last hour. */
    private static int recentCount(TableMetadata metadata, List<Snapshot> ancestors, long nowMs) {
        int count = Math.max(RECENT_SNAPSHOTS, metadata.propertyAsInt(TableProperties.MIN_SNAPSHOTS_TO_KEEP, 1));
        while (count < ancestors.size() && ancestors.get(count).timestampMillis() > nowMs - HOUR_MS) {
            count++;
        }
        return Math.min(count, ancestors.size());
    }

    /** The snapshots of tags, and the histories of other branches. */
    private static Set<Long> referenced(TableMetadata metadata) {
        Set<Long> ids = new HashSet<>();
        metadata.refs().forEach((name, ref) -> {
            ids.add(ref.snapshotId());
            if (ref.isBranch() && !name.equals(SnapshotRef.MAIN_BRANCH)) {
                ids.addAll(SnapshotUtil.ancestorIds(metadata.snapshot(ref.snapshotId()), metadata::snapshot));
            }
        });
        return ids;
    }
}
