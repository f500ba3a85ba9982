// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.recovery.repair.LostRecords;
import java.util.List;
import java.util.Map;

/**
 * What a cluster that was restored from a backup contains, and what it lacks.
 *
 * @param endOffsets by {@code topic-partition}: the records below this offset are restored, and all later ones are missing
 * @param openTransactions the partitions with a transaction that has no marker
 * @param notes further sentences for the operator
 * @param lost the records of objects that were missing or damaged in the backup
 * @param damaged the other parts of the backup that were missing or damaged
 */
public record BackupReport(
        BackupPoint point,
        int topics,
        int users,
        int acls,
        Map<String, Long> endOffsets,
        List<String> openTransactions,
        List<ClampedOffset> clampedOffsets,
        List<String> notes,
        List<LostRecords> lost,
        List<Damage> damaged) {
    public BackupReport {
        lost = lost == null ? List.of() : lost; // absent from the report of an earlier version
        damaged = damaged == null ? List.of() : damaged;
    }

    /** Whether the cluster lacks records, metadata or tables of the requested point. */
    public boolean hasLoss() {
        return !lost.isEmpty() || damaged.stream().anyMatch(Damage::loss);
    }

    /**
     * @param part the key of an object, the metadata mirror or a table
     * @param loss false if the cluster is complete without it
     */
    public record Damage(String part, boolean loss, String effect) {
        @Override
        public String toString() {
            return part + ": " + effect;
        }
    }

    /**
     * A group's position that was beyond the end of the restored partition, or ahead of the output of its transaction.
     *
     * @param to −1 if the group now has no offset
     */
    public record ClampedOffset(String group, String partition, long from, long to) {
        @Override
        public String toString() {
            return group + " in " + partition + " from " + from + " to " + (to < 0 ? "none" : to);
        }
    }
}
