// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.DroppedColumns;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a table's definition consistent with its current snapshot across rewrites. Iceberg rolls back only the snapshot, but the rows
 * from before a rewrite need the earlier schema, partition spec, sort order and properties. Each rewrite therefore stores, in a table
 * property, the definition that is not in effect.
 */
public final class Rewrites {
    /** Starts the commit ID of a rewrite by a publisher, which has no columns {@code NAME_old}. */
    public static final String AUTOMATIC = "widening-";

    private static final String PREFIX = "freshet.rewrite.";
    private static final ObjectMapper JSON = new ObjectMapper();

    private Rewrites() {}

    /**
     * @param sequenceNumber of the last snapshot before the rewrite
     * @param isApplied whether the table has the definition from after the rewrite; the other fields are then those from before it
     * @param properties null for a property that is not set
     */
    record Entry(
            String commitId,
            long sequenceNumber,
            boolean isApplied,
            int schemaId,
            int specId,
            int sortOrderId,
            Map<String, @Nullable String> properties) {
        static Entry of(
                String commitId, long sequenceNumber, boolean isApplied, TableMetadata table, Set<String> properties) {
            Map<String, @Nullable String> values = new TreeMap<>();
            properties.forEach(name -> values.put(name, table.properties().get(name)));
            return new Entry(
                    commitId,
                    sequenceNumber,
                    isApplied,
                    table.currentSchemaId(),
                    table.defaultSpecId(),
                    table.defaultSortOrderId(),
                    values);
        }

        Map<String, String> property() {
            try {
                return Map.of(PREFIX + sequenceNumber, JSON.writeValueAsString(this));
            } catch (JsonProcessingException e) {
                throw new FreshetException(ErrorKind.INTERNAL, "Cannot write a rewrite as JSON: " + e.getMessage(), e);
            }
        }
    }

    /** Records a rewrite of {@code before} that changes these properties, and forgets those that no snapshot precedes. */
    static void record(TableMetadata.Builder after, TableMetadata before, String commitId, Set<String> properties) {
        for (Entry entry : entries(before)) {
            if (before.snapshots().stream().allMatch(snapshot -> snapshot.sequenceNumber() > entry.sequenceNumber())) {
                after.removeProperties(entry.property().keySet());
            }
        }
        after.setProperties(Entry.of(commitId, before.lastSequenceNumber(), true, before, properties)
                .property());
    }

    /** Whether the table was ever rewritten, as far as it remembers. */
    public static boolean exist(Table table) {
        return table.properties().keySet().stream().anyMatch(name -> name.startsWith(PREFIX));
    }

    /** The IDs of the rewrites by command that the table remembers. Each is in the names of the files that its rewrite added. */
    public static List<String> commitIds(Table table) {
        return entries(DraftTable.operations(table).current()).stream()
                .map(Entry::commitId)
                .filter(id -> !id.startsWith(AUTOMATIC))
                .toList();
    }

    /** Whether the latest rewrite by command changed a table property. */
    public static boolean lastChanged(Table table, String property) {
        List<Entry> entries = entries(DraftTable.operations(table).current()).stream()
                .filter(entry -> !entry.commitId().startsWith(AUTOMATIC))
                .toList();
        return !entries.isEmpty()
                && entries.get(entries.size() - 1).properties().containsKey(property);
    }

    /** Whether {@code snapshot} installed a rewrite, as far as the table remembers. */
    public static boolean isOne(Table table, Snapshot snapshot) {
        return entries(DraftTable.operations(table).current()).stream()
                .anyMatch(entry -> StreamHead.isOf(snapshot, entry.commitId()));
    }

    /** Commits the definition that belongs to the current snapshot, if another engine has rolled the table back or forward. */
    public static void align(Table table) {
        if (exist(table)) {
            TableMetadata base = DraftTable.operations(table).current();
            commit(table, base, aligned(base, Ancestors.of(base, table)));
        }
    }

    /** Rolls back to an ancestor of the current snapshot, and to its definition, in one commit. */
    public static void rollBack(Table table, long snapshotId) {
        TableMetadata base = DraftTable.operations(table).current();
        TableMetadata back = TableMetadata.buildFrom(base)
                .setBranchSnapshot(snapshotId, SnapshotRef.MAIN_BRANCH)
                .build();
        commit(table, base, aligned(back, Ancestors.retained(back)));
    }

    private static void commit(Table table, TableMetadata base, TableMetadata next) {
        try {
            if (!next.changes().isEmpty()) {
                DraftTable.operations(table).commit(base, withoutDroppedColumns(table, base, next));
            }
        } catch (CommitFailedException | CommitStateUnknownException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to roll back the columns of " + table.name() + ": " + e.getMessage()
                            + "; retry the operation",
                    e);
        }
    }

    /** The schema from before a rewrite still has the columns that were dropped since. */
    private static TableMetadata withoutDroppedColumns(Table table, TableMetadata base, TableMetadata next) {
        if (next.currentSchemaId() == base.currentSchemaId()) {
            return next;
        }
        DraftTable draft = DraftTable.of(table, next);
        DroppedColumns.of(DraftTable.of(table, base).table()).dropFrom(draft.table());
        return draft.current();
    }

    private static TableMetadata aligned(TableMetadata table, List<Snapshot> ancestors) {
        TableMetadata result = table;
        List<Entry> entries = entries(table);
        for (int i = entries.size() - 1; i >= 0; i--) {
            Entry entry = entries.get(i);
            if (entry.isApplied() && isInHistory(ancestors, entry).equals(Optional.of(false))) {
                result = swap(result, entry);
            }
        }
        for (Entry entry : entries) {
            if (!entry.isApplied() && isInHistory(ancestors, entry).equals(Optional.of(true))) {
                result = swap(result, entry);
            }
        }
        return result;
    }

    /** Empty if the snapshots that would show it have expired. */
    private static Optional<Boolean> isInHistory(List<Snapshot> ancestors, Entry entry) {
        for (Snapshot snapshot : ancestors) {
            if (snapshot.sequenceNumber() <= entry.sequenceNumber()) {
                return Optional.of(false);
            }
            if (StreamHead.isOf(snapshot, entry.commitId())) {
                return Optional.of(true);
            }
        }
        return Optional.empty();
    }

    private static TableMetadata swap(TableMetadata table, Entry entry) {
        // Snapshot expiration may have removed a schema that no snapshot refers to.
        int schemaId = table.schemasById().containsKey(entry.schemaId())
                ? entry.schemaId()
                : table.currentSnapshot().schemaId();
        TableMetadata.Builder next = TableMetadata.buildFrom(table)
                .setCurrentSchema(schemaId)
                .setDefaultPartitionSpec(entry.specId())
                .setDefaultSortOrder(entry.sortOrderId());
        next.removeProperties(Set.of(DroppedColumns.KNOWN_PROPERTY)); // the other schema's columns were not dropped
        entry.properties().forEach((name, value) -> set(next, name, value));
        Entry other = Entry.of(
                entry.commitId(),
                entry.sequenceNumber(),
                !entry.isApplied(),
                table,
                entry.properties().keySet());
        return next.setProperties(other.property()).build();
    }

    static void set(TableMetadata.Builder table, String property, @Nullable String value) {
        if (value == null) {
            table.removeProperties(Set.of(property));
        } else {
            table.setProperties(Map.of(property, value));
        }
    }

    /** The oldest first. */
    private static List<Entry> entries(TableMetadata table) {
        return table.properties().entrySet().stream()
                .filter(property -> property.getKey().startsWith(PREFIX))
                .map(property -> parse(property.getKey(), property.getValue()))
                .sorted(Comparator.comparingLong(Entry::sequenceNumber))
                .toList();
    }

    private static Entry parse(String name, String value) {
        try {
            return JSON.readValue(value, Entry.class);
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "The table property " + name + " is not valid; restore its previous value", e);
        }
    }
}
