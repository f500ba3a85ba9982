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
        List<LostRecords> lost) {
    public BackupReport {
        lost = lost == null ? List.of() : lost; // absent from the report of an earlier version
    }

    /**
     * A group's position that was beyond the end of the restored partition.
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
