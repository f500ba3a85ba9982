// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.Checkpoints;
import java.time.Instant;
import java.util.Optional;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/**
 * As of when tables are read: now, or as they were.
 *
 * @param snapshotId of the one table that is asked; null: by the time
 * @param time null: now
 */
public record AsOf(@Nullable Long snapshotId, @Nullable Instant time) {
    public static final AsOf NOW = new AsOf(null, null);

    boolean isNow() {
        return snapshotId == null && time == null;
    }

    /** What a table was then; empty if it has no rows yet. INVALID if that is not known any more. */
    Optional<Snapshot> of(Table table) {
        if (isNow()) {
            return Optional.ofNullable(table.currentSnapshot());
        }
        Snapshot found = null;
        if (snapshotId != null) {
            found = table.snapshot(snapshotId);
        } else {
            for (Snapshot one : Checkpoints.ancestors(table)) {
                if (found == null && time != null && one.timestampMillis() <= time.toEpochMilli()) {
                    found = one;
                }
            }
        }
        if (found == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + table.name() + " has no snapshot "
                            + (snapshotId == null ? "at or before " + time : snapshotId)
                            + (table.currentSnapshot() == null ? "; it has no rows yet" : "; " + known(table)));
        }
        return Optional.of(found);
    }

    private static String known(Table table) {
        Snapshot oldest = table.currentSnapshot();
        for (Snapshot one : Checkpoints.ancestors(table)) {
            oldest = one;
        }
        return "the oldest retained snapshot is " + oldest.snapshotId() + " from "
                + Instant.ofEpochMilli(oldest.timestampMillis());
    }
}
