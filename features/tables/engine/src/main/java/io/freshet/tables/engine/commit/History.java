// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.tables.engine.store.TableFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.ExpireSnapshots.CleanupLevel;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a table's history short: every commit writes the list of all snapshots again. */
public final class History {
    private static final Logger LOG = LoggerFactory.getLogger(History.class);
    private static final int COMMITS = 50;

    /** Five days of a commit each minute. */
    private static final int MAX_SNAPSHOTS = 7_500;

    /** Each has the whole history. Iceberg's default is 100. */
    private static final String PREVIOUS_METADATA_FILES = "30";

    private final Table table;
    private int commits;

    public History(Table table) {
        this.table = table;
    }

    /**
     * Expires what the table's properties {@code history.expire.*} do not keep, and the oldest of too many: a table that is written every
     * second would else have hundreds of thousands.
     */
    public static void expire(Table table) {
        MetadataSize.limit(table);
        TableTraits traits = TableTraits.of(table);
        if (traits.isSelfMaintained() || !traits.canDeleteFiles()) {
            return;
        }
        TableFiles.requireExclusive(table);
        List<Long> times = new ArrayList<>();
        table.snapshots().forEach(snapshot -> times.add(snapshot.timestampMillis()));
        ExpireSnapshots expiry = table.expireSnapshots();
        if (times.size() > MAX_SNAPSHOTS) {
            times.sort(Comparator.reverseOrder());
            expiry.expireOlderThan(times.get(MAX_SNAPSHOTS - 1));
        }
        TableMetadata before = DraftTable.operations(table).current();
        expiry.cleanupLevel(CleanupLevel.NONE).commit();
        deleteFiles(table, before);
        RedundantSchemas.remove(table);
    }

    /** Reduces the older history to {@link Checkpoints}. A table that has such a long history also keeps fewer earlier metadata files. */
    public static void thin(Table table, long nowMs) {
        TableMetadata before = DraftTable.operations(table).refresh();
        TableTraits traits = TableTraits.of(table);
        if (traits.isSelfMaintained() || !traits.canDeleteFiles() || !Checkpoints.mayThin(before)) {
            return;
        }
        Checkpoints.Thinning thinning = Checkpoints.thin(before, nowMs);
        Map<String, String> properties = new HashMap<>(thinning.properties());
        if (before.propertyAsBoolean(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, false)
                && !before.properties().containsKey(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX)) {
            properties.put(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, PREVIOUS_METADATA_FILES);
        }
        remove(table, thinning.expired(), properties);
    }

    /** Expires these snapshots, regardless of the table's properties. No tag or branch may point to one. */
    public static void remove(Table table, Set<Long> snapshotIds) {
        remove(table, snapshotIds, Map.of());
    }

    private static void remove(Table table, Set<Long> snapshotIds, Map<String, String> properties) {
        if (snapshotIds.isEmpty()) {
            return;
        }
        TableMetadata before = DraftTable.operations(table).current();
        Transaction transaction = table.newTransaction();
        ExpireSnapshots expiry =
                transaction.expireSnapshots().expireOlderThan(0).cleanupLevel(CleanupLevel.NONE);
        snapshotIds.forEach(expiry::expireSnapshotId);
        expiry.commit();
        if (!properties.isEmpty()) {
            UpdateProperties update = transaction.updateProperties();
            properties.forEach(update::set);
            update.commit();
        }
        transaction.commitTransaction();
        deleteFiles(table, before);
    }

    private static void deleteFiles(Table table, TableMetadata before) {
        new ExpiredFiles(table.io(), before, DraftTable.operations(table).refresh()).delete();
    }

    /** After a commit. Now and then expires what the table's properties {@code history.expire.*} do not keep. */
    public void committed() {
        commits++;
        if (commits % COMMITS != 0) {
            return;
        }
        try {
            expire(table);
        } catch (RuntimeException e) {
            LOG.warn("Failed to expire old snapshots of {}; will retry later: {}", table.name(), e.toString());
        }
    }
}
