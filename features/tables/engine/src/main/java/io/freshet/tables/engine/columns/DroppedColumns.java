// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import com.fasterxml.jackson.core.type.TypeReference;
import io.freshet.tables.engine.store.StoredJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateSchema;

/**
 * The columns that other engines have dropped. An engine can remove the earlier schemas at any time, so each commit stores the table's
 * columns in a property, and a column counts as dropped if the schema no longer has it.
 *
 * @param fields the paths of the dropped fields that have no column again, each with the paths under which older records have it
 * @param isInDigests whether the row digests of the commits include values that were dropped
 */
public record DroppedColumns(Map<String, Set<String>> fields, boolean isInDigests) {
    public static final String PROPERTY = "freshet.dropped-columns";

    /** The {@link FieldPaths} at the last commit. If it is absent, the schema of the current snapshot takes its place. */
    public static final String KNOWN_PROPERTY = "freshet.known-columns";

    private static final String NOTHING_KNOWN = "{}";
    private static final DroppedColumns NONE = new DroppedColumns(Map.of(), false);
    private static final StoredJson<DroppedColumns> DROPPED = new StoredJson<>(PROPERTY, new TypeReference<>() {});
    private static final StoredJson<Map<Integer, String>> KNOWN =
            new StoredJson<>(KNOWN_PROPERTY, new TypeReference<>() {});

    public static DroppedColumns of(Table table) {
        DroppedColumns stored = stored(table);
        ColumnAliases names = ColumnAliases.of(table);
        Schema schema = table.schema();
        Map<Integer, String> missing = known(table, names);
        missing.keySet().removeIf(id -> schema.findField(id) != null);
        if (missing.isEmpty() && stored.fields.isEmpty()) {
            return stored;
        }
        Map<String, Set<String>> fields = new TreeMap<>(stored.fields);
        Set<String> missingPaths = new HashSet<>(missing.values());
        missing.forEach((id, path) -> {
            // The fields of a struct that was replaced, for example by JSON text, are still written.
            if (!path.equals(FieldPaths.NO_FIELD) && !hasParentIn(missingPaths, path)) {
                fields.put(path, formerPaths(path, names.of(id)));
            }
        });
        FieldPaths.of(schema, names).values().forEach(fields::remove);
        return new DroppedColumns(fields, stored.isInDigests || !missing.isEmpty());
    }

    private static boolean hasParentIn(Set<String> paths, String path) {
        for (int dot = path.indexOf('.', 1); dot > 0; dot = path.indexOf('.', dot + 1)) {
            if (paths.contains(path.substring(0, dot))) {
                return true;
            }
        }
        return false;
    }

    private static Set<String> formerPaths(String path, Set<String> aliases) {
        Set<String> paths = new TreeSet<>();
        for (String alias : aliases) {
            NumberedField numbered = NumberedField.parse(alias);
            paths.add(path.substring(0, path.lastIndexOf('.') + 1) + (numbered == null ? alias : numbered.name()));
        }
        paths.remove(path);
        return paths;
    }

    private static DroppedColumns stored(Table table) {
        return DROPPED.of(table).orElse(NONE);
    }

    private static Map<Integer, String> known(Table table, ColumnAliases names) {
        Map<Integer, String> known = KNOWN.of(table).orElse(null);
        if (known != null) {
            return known;
        }
        Snapshot current = table.currentSnapshot();
        Schema schema = current == null || current.schemaId() == null
                ? null
                : table.schemas().get(current.schemaId());
        return schema == null ? new TreeMap<>() : FieldPaths.of(schema, names);
    }

    /** The properties that a commit must change. It must not have added its snapshot to {@code table} yet. */
    public static Map<String, String> changes(Table table) {
        Map<String, String> changes = of(table).properties(table);
        changes.entrySet()
                .removeIf(change -> change.getValue().equals(table.properties().get(change.getKey())));
        return changes;
    }

    /** The properties of a draft of {@code table} that computes all digests again. */
    public static Map<String, String> ofNewRows(Table table) {
        return Map.of(
                PROPERTY, DROPPED.text(new DroppedColumns(of(table).fields, false)), KNOWN_PROPERTY, NOTHING_KNOWN);
    }

    /** The properties of {@code table} when it gets the rows and the definition of a draft, whose replaced columns are not dropped ones. */
    public static Map<String, String> afterRewrite(Table table, Table draft) {
        boolean hasNewRows = NOTHING_KNOWN.equals(draft.properties().get(KNOWN_PROPERTY));
        return of(hasNewRows ? draft : table).properties(draft);
    }

    /** Drops the columns of these fields from an earlier definition of the table, except those that it is partitioned or sorted by. */
    public void dropFrom(Table earlier) {
        if (fields.isEmpty()) {
            return;
        }
        Map<Integer, String> paths = FieldPaths.of(earlier.schema(), ColumnAliases.of(earlier));
        Set<Integer> sources = new HashSet<>();
        earlier.spec().fields().forEach(field -> sources.add(field.sourceId()));
        earlier.sortOrder().fields().forEach(field -> sources.add(field.sourceId()));
        List<String> columns = paths.entrySet().stream()
                .filter(column -> fields.containsKey(column.getValue()))
                .filter(column -> sources.stream()
                        .noneMatch(id -> FieldPaths.isWithin(paths.getOrDefault(id, ""), column.getValue())))
                .map(column -> earlier.schema().findColumnName(column.getKey()))
                .toList();
        if (!columns.isEmpty()) {
            UpdateSchema update = earlier.updateSchema();
            columns.forEach(update::deleteColumn);
            update.commit();
        }
        DroppedColumns all =
                new DroppedColumns(fields, isInDigests || stored(earlier).isInDigests || !columns.isEmpty());
        earlier.updateProperties().set(PROPERTY, DROPPED.text(all)).commit();
    }

    private Map<String, String> properties(Table table) {
        Map<String, String> properties = new HashMap<>();
        properties.put(KNOWN_PROPERTY, KNOWN.text(FieldPaths.of(table.schema(), ColumnAliases.of(table))));
        if (!equals(stored(table))) {
            properties.put(PROPERTY, DROPPED.text(this));
        }
        return properties;
    }
}
