// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;

/** The latest commit in which another engine added or deleted rows. A table property keeps it after its snapshot has expired. */
public final class ForeignChange {
    static final String PROPERTY = "freshet.foreign-change";

    private ForeignChange() {}

    /** Its operation, snapshot ID and time. */
    public static Optional<String> of(Table table) {
        return of(Ancestors.of(table), table.properties());
    }

    /** The same without reading earlier metadata files. */
    static Optional<String> of(TableMetadata table) {
        return of(Ancestors.retained(table), table.properties());
    }

    private static Optional<String> of(List<Snapshot> ancestors, Map<String, String> properties) {
        return ancestors.stream()
                .filter(ForeignChange::isOne)
                .findFirst()
                .map(snapshot -> snapshot.operation() + " in snapshot " + snapshot.snapshotId() + " at "
                        + Instant.ofEpochMilli(snapshot.timestampMillis()))
                .or(() -> Optional.ofNullable(properties.get(PROPERTY)));
    }

    static boolean isOne(Snapshot snapshot) {
        return snapshot.summary() != null
                && !StreamHead.isIn(snapshot)
                && !DataOperations.REPLACE.equals(snapshot.operation())
                && Stream.of(
                                SnapshotSummary.ADDED_FILES_PROP,
                                SnapshotSummary.DELETED_FILES_PROP,
                                SnapshotSummary.ADDED_DELETE_FILES_PROP)
                        .anyMatch(count ->
                                !snapshot.summary().getOrDefault(count, "0").equals("0"));
    }

    /** Records the change of {@code table} and its {@link ForeignDeletes} in a transaction on it. */
    static void save(Table table, Transaction transaction) {
        Map<String, String> changed = new HashMap<>();
        of(table).ifPresent(change -> changed.put(PROPERTY, change));
        ForeignDeletes.toSave(table, changed.getOrDefault(PROPERTY, ""))
                .ifPresent(text -> changed.put(ForeignDeletes.PROPERTY.name(), text));
        if (!table.properties().entrySet().containsAll(changed.entrySet())) {
            UpdateProperties update = transaction.updateProperties();
            changed.forEach(update::set);
            update.commit();
        }
    }
}
