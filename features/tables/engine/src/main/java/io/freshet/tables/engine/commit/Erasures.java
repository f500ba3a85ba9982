// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import com.fasterxml.jackson.core.type.TypeReference;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.store.StoredJson;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/**
 * What was removed from a table on purpose. A published record that is neither a row nor a dead letter stays removed if this covers it. It
 * says nothing about records that the table has, so it stays valid when rows are restored, and its ranges may be too wide.
 *
 * @param rows the offsets of the rows that other engines have deleted, and {@code letters}, those of the dead letters
 * @param expiredBeforeMs the record timestamp before which rows and dead letters have expired
 * @param sequenceNumber up to which the {@link ForeignDeletes} are in {@code rows} and in the table's counts
 * @param commitId of the commit that recorded them
 */
public record Erasures(
        OffsetRuns rows, OffsetRuns letters, long expiredBeforeMs, long sequenceNumber, String commitId) {
    static final StoredJson<Erasures> PROPERTY = new StoredJson<>("freshet.erasures", new TypeReference<>() {});
    static final StoredJson<OffsetRuns> WITHHELD = new StoredJson<>("freshet.withheld", new TypeReference<>() {});

    /** The summary of a snapshot to whose ancestors a rollback would restore removed rows or dead letters. */
    public static final Map<String, String> BARRIER = Map.of("freshet.erases", "true");

    public static Erasures none() {
        return new Erasures(new OffsetRuns(), new OffsetRuns(), 0, 0, "");
    }

    public static Erasures of(Table table) {
        return PROPERTY.of(table).orElseGet(Erasures::none);
    }

    /** The table property that stores this. */
    public Map<String, String> property() {
        return Map.of(PROPERTY.name(), PROPERTY.text(this));
    }

    public boolean coversNothing() {
        return rows.isEmpty() && letters.isEmpty() && expiredBeforeMs == 0;
    }

    /** A record without a timestamp never expires. */
    public boolean hasExpired(long timestampMs) {
        return timestampMs >= 0 && timestampMs < expiredBeforeMs;
    }

    /** After the expiration of the rows before {@code timestampMs}, and of these dead letters. */
    public Erasures expiring(long timestampMs, OffsetRuns moreLetters) {
        return new Erasures(
                rows, letters.plus(moreLetters), Math.max(expiredBeforeMs, timestampMs), sequenceNumber, commitId);
    }

    /** Whether the table was rolled back past the commit that has adjusted its counts. */
    boolean isRolledBack(List<Snapshot> ancestors) {
        for (Snapshot snapshot : commitId.isEmpty() ? List.<Snapshot>of() : ancestors) {
            if (StreamHead.isOf(snapshot, commitId)) {
                return false;
            } else if (snapshot.sequenceNumber() <= sequenceNumber) {
                return true;
            }
        }
        return false;
    }

    /** The removed records that a seek has moved the table back over. Publishers count them without writing them. */
    public static OffsetRuns withheld(Table table) {
        return WITHHELD.of(table).orElseGet(OffsetRuns::new);
    }

    /** The change of the table's properties that sets {@link #withheld}; an empty value removes a property. */
    public static Map<String, String> withholding(Table table, OffsetRuns offsets) {
        String text = offsets.isEmpty() ? "" : WITHHELD.text(offsets);
        return text.equals(table.properties().getOrDefault(WITHHELD.name(), ""))
                ? Map.of()
                : Map.of(WITHHELD.name(), text);
    }

    /** Whether rows or dead letters are known to have been removed since an ancestor of the current snapshot. */
    public static boolean existSince(Table table, long snapshotId) {
        return Checkpoints.hidesErasureSince(table, snapshotId)
                || Checkpoints.ancestors(table).stream()
                        .takeWhile(snapshot -> snapshot.snapshotId() != snapshotId)
                        .anyMatch(Erasures::isOne);
    }

    static boolean isOne(Snapshot snapshot) {
        return ForeignDeletes.maxRows(snapshot) > 0
                || (snapshot.summary() != null && snapshot.summary().keySet().containsAll(BARRIER.keySet()));
    }
}
