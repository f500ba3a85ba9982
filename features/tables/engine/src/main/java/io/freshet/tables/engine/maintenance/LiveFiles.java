// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import static java.util.Objects.requireNonNull;

import io.freshet.tables.engine.rows.FileRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.ContentFileUtil;
import org.apache.iceberg.util.Tasks;
import org.apache.iceberg.util.ThreadPools;

/**
 * Lists the files of snapshots. It keeps the manifests of the last call, so that a commit which races a publisher reads only what is new.
 * Used by one thread.
 */
final class LiveFiles {
    /** The bounds of this column show whether a position delete file belongs to a single data file. */
    private static final Set<Integer> PATH = Set.of(MetadataColumns.DELETE_FILE_PATH.fieldId());

    private final Table table;
    private final Map<String, List<DataFile>> data = new ConcurrentHashMap<>();
    private final Map<String, List<DeleteFile>> deletes = new ConcurrentHashMap<>();

    LiveFiles(Table table) {
        this.table = table;
    }

    List<DataFile> data(Snapshot snapshot) {
        return list(
                snapshot.dataManifests(table.io()),
                data,
                manifest -> ManifestFiles.read(manifest, table.io(), table.specs()));
    }

    List<DeleteFile> deletes(Snapshot snapshot) {
        return list(
                snapshot.deleteManifests(table.io()),
                deletes,
                manifest -> ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs()));
    }

    private <F extends ContentFile<F>> List<F> list(
            List<ManifestFile> manifests, Map<String, List<F>> known, Function<ManifestFile, ManifestReader<F>> open) {
        known.keySet().retainAll(manifests.stream().map(ManifestFile::path).collect(Collectors.toSet()));
        Tasks.foreach(manifests.stream()
                        .filter(manifest -> !known.containsKey(manifest.path()))
                        .toList())
                .executeWith(ThreadPools.getWorkerPool())
                .throwFailureWhenFinished()
                .stopOnFailure()
                .run(manifest -> {
                    List<F> files = new ArrayList<>();
                    try (ManifestReader<F> reader = open.apply(manifest)) {
                        reader.forEach(file -> files.add(file.copyWithStats(PATH)));
                    } catch (IOException e) {
                        throw FileRows.unreadable(table, e);
                    }
                    known.put(manifest.path(), files);
                });
        return manifests.stream()
                .flatMap(manifest -> requireNonNull(known.get(manifest.path())).stream())
                .toList();
    }

    static boolean isByKey(DeleteFile file) {
        return file.content() == FileContent.EQUALITY_DELETES;
    }

    /** Whether it is a position delete file that readers must open for every older data file of its partition. */
    static boolean isShared(DeleteFile file) {
        return !isByKey(file) && !ContentFileUtil.isFileScoped(file);
    }
}
