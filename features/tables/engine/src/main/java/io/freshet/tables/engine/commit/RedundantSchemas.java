// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.MetadataUpdate;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the schemas of a growing table that no snapshot refers to, because every commit writes them all. A schema stays if the next one has
 * dropped or renamed one of its columns: keys and equality deletes are resolved through it.
 */
final class RedundantSchemas {
    private static final Logger LOG = LoggerFactory.getLogger(RedundantSchemas.class);

    /** About 40 kB of metadata. */
    private static final int MIN_COLUMNS = 500;

    private RedundantSchemas() {}

    /** Never throws, because older catalogs cannot remove schemas. */
    static void remove(Table table) {
        TableMetadata base = DraftTable.operations(table).current();
        List<Schema> redundant = in(base);
        if (redundant.stream().mapToInt(schema -> schema.idToName().size()).sum() < MIN_COLUMNS) {
            return;
        }
        TableMetadata.Builder next = TableMetadata.buildFrom(base);
        new MetadataUpdate.RemoveSchemas(
                        redundant.stream().map(Schema::schemaId).collect(Collectors.toSet()))
                .applyTo(next);
        try {
            DraftTable.operations(table).commit(base, next.build());
        } catch (RuntimeException e) {
            LOG.info("Failed to remove the unused schemas of {}; will retry later: {}", table.name(), e.toString());
        }
    }

    private static List<Schema> in(TableMetadata metadata) {
        Set<Integer> used = new HashSet<>(Set.of(metadata.currentSchemaId()));
        metadata.snapshots().forEach(snapshot -> used.add(snapshot.schemaId()));
        List<Schema> oldestFirst = List.copyOf(new TreeMap<>(metadata.schemasById()).values());
        return IntStream.range(0, oldestFirst.size() - 1)
                .filter(i -> !used.contains(oldestFirst.get(i).schemaId())
                        && hasColumnsOf(oldestFirst.get(i + 1), oldestFirst.get(i)))
                .mapToObj(oldestFirst::get)
                .toList();
    }

    private static boolean hasColumnsOf(Schema later, Schema earlier) {
        return later.idToName().entrySet().containsAll(earlier.idToName().entrySet());
    }
}
