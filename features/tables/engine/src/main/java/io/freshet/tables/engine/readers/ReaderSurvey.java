// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.readers;

import io.freshet.tables.api.TableReaders;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.readers.EngineSupport.Level;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.KeyColumns;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;

/** Finds out which engines can read a table, from its metadata. Calls block. Thread-safe. */
public final class ReaderSurvey {
    private static final int MAX_CACHED = 10_000;

    /** By location. Manifests never change, and the console polls. */
    private final Map<String, Set<DeleteKind>> manifests = new ConcurrentHashMap<>();

    public TableReaders of(Table table, TableName name, String topic) {
        int version = TableUtil.formatVersion(table);
        Optional<DeleteKind> next = next(table, version);
        Set<DeleteKind> present = present(table, version);
        Set<DeleteKind> all = EnumSet.copyOf(present);
        next.ifPresent(all::add);
        boolean hasVariants = table.schemas().values().stream()
                .anyMatch(schema -> TypeUtil.find(schema, Type::isVariantType) != null);
        return new TableReaders(
                version,
                next.map(DeleteKind::text).orElse(""),
                present.stream().map(DeleteKind::text).toList(),
                EngineSupport.at(Level.TESTED, version, hasVariants, all),
                EngineSupport.at(Level.DOCUMENTED, version, hasVariants, all),
                EngineSupport.at(Level.UNKNOWN, version, hasVariants, all),
                EngineSupport.at(Level.UNABLE, version, hasVariants, all),
                next.isPresent() && all.contains(DeleteKind.EQUALITY)
                        ? "bin/freshet table convert " + name.option(topic)
                        : "");
    }

    private static Optional<DeleteKind> next(Table table, int version) {
        if (!KeyColumns.of(table).isPresent()) {
            return Optional.empty();
        } else if (DeleteMode.of(table) == DeleteMode.keys) {
            return Optional.of(DeleteKind.EQUALITY);
        }
        return Optional.of(version < 3 ? DeleteKind.POSITIONS : DeleteKind.VECTORS);
    }

    private Set<DeleteKind> present(Table table, int version) {
        Set<DeleteKind> kinds = EnumSet.noneOf(DeleteKind.class);
        Snapshot snapshot = table.currentSnapshot();
        if (snapshot == null || version < 2) {
            return kinds;
        }
        Map<String, String> summary = snapshot.summary();
        if (summary == null || !"0".equals(summary.get(SnapshotSummary.TOTAL_DELETE_FILES_PROP))) {
            if (manifests.size() > MAX_CACHED) {
                manifests.clear();
            }
            snapshot.deleteManifests(table.io()).forEach(manifest -> kinds.addAll(kindsIn(table, manifest)));
        }
        return kinds;
    }

    private Set<DeleteKind> kindsIn(Table table, ManifestFile manifest) {
        Set<DeleteKind> known = manifests.get(manifest.path());
        if (known != null) {
            return known;
        }
        Set<DeleteKind> kinds = EnumSet.noneOf(DeleteKind.class);
        try (ManifestReader<DeleteFile> files = ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
            files.forEach(file -> kinds.add(DeleteKind.of(file)));
        } catch (IOException e) {
            throw FileRows.unreadable(table, e);
        }
        manifests.put(manifest.path(), kinds);
        return kinds;
    }
}
