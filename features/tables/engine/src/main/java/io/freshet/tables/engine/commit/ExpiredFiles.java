// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.tables.engine.store.TableDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.PartitionStatisticsFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StatisticsFile;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.util.Tasks;
import org.apache.iceberg.util.ThreadPools;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files that only expired snapshots refer to. Iceberg's own cleanup is not used: it retries each missing file for seconds in the
 * thread pool that the commits of all tables need, and it deletes a Puffin file as soon as one of its deletion vectors has expired.
 */
final class ExpiredFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiredFiles.class);

    private final FileIO io;
    private final TableMetadata before;
    private final TableMetadata after;

    /** Both by normalized location. */
    private final Map<String, ManifestFile> manifests = new ConcurrentHashMap<>();

    private final Map<String, String> files = new ConcurrentHashMap<>();

    ExpiredFiles(FileIO io, TableMetadata before, TableMetadata after) {
        this.io = io;
        this.before = before;
        this.after = after;
    }

    /** Files that it cannot find, or cannot prove to be unused, are left to orphan removal. */
    void delete() {
        List<Snapshot> expired = before.snapshots().stream()
                .filter(snapshot -> after.snapshot(snapshot.snapshotId()) == null)
                .toList();
        if (expired.isEmpty()) {
            return;
        }
        try {
            findUnused(expired);
        } catch (NotFoundException e) {
            LOG.warn("Keeping the files of expired snapshots because a retained one is incomplete: {}", e.getMessage());
            return;
        }
        delete(files.values().stream(), "data");
        delete(manifests.values().stream().map(ManifestFile::path), "manifest");
        delete(
                expired.stream().flatMap(snapshot -> Stream.ofNullable(snapshot.manifestListLocation())),
                "manifest list");
        List<String> statistics = statistics(after).toList();
        delete(statistics(before).filter(file -> !statistics.contains(file)), "statistics");
    }

    private void findUnused(List<Snapshot> expired) {
        Map<String, ManifestFile> retained = new ConcurrentHashMap<>();
        inParallel(expired, ifPresent(snapshot -> addManifests(snapshot, manifests)));
        inParallel(after.snapshots(), snapshot -> addManifests(snapshot, retained));
        manifests.keySet().removeAll(retained.keySet());
        inParallel(
                manifests.values(),
                ifPresent(manifest -> forEachFile(manifest, file -> files.put(TableDirectory.normalize(file), file))));
        inParallel(retained.values(), manifest -> {
            if (!files.isEmpty()) {
                forEachFile(manifest, file -> files.remove(TableDirectory.normalize(file)));
            }
        });
    }

    private void addManifests(Snapshot snapshot, Map<String, ManifestFile> into) {
        snapshot.allManifests(io).forEach(manifest -> into.put(TableDirectory.normalize(manifest.path()), manifest));
    }

    private void forEachFile(ManifestFile manifest, Consumer<String> visitor) {
        Map<Integer, PartitionSpec> specs = new HashMap<>(before.specsById());
        specs.putAll(after.specsById());
        try (ManifestReader<? extends ContentFile<?>> reader = manifest.content() == ManifestContent.DATA
                ? ManifestFiles.read(manifest, io, specs)
                : ManifestFiles.readDeleteManifest(manifest, io, specs)) {
            reader.select(List.of(DataFile.FILE_PATH.name())).forEach(file -> visitor.accept(file.location()));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + manifest.path(), e);
        }
    }

    private static <T> Consumer<T> ifPresent(Consumer<T> read) {
        return item -> {
            try {
                read.accept(item);
            } catch (NotFoundException e) {
                LOG.debug("A file of an expired snapshot is missing: {}", e.getMessage());
            }
        };
    }

    private static <T> void inParallel(Collection<T> items, Consumer<T> task) {
        Tasks.foreach(items)
                .executeWith(ThreadPools.getWorkerPool())
                .throwFailureWhenFinished()
                .stopOnFailure()
                .run(task::accept);
    }

    private static Stream<String> statistics(TableMetadata metadata) {
        return Stream.concat(
                metadata.statisticsFiles().stream().map(StatisticsFile::path),
                metadata.partitionStatisticsFiles().stream().map(PartitionStatisticsFile::path));
    }

    private void delete(Stream<String> locations, String kind) {
        Set<String> all = new HashSet<>(locations.toList());
        if (!all.isEmpty()) {
            CatalogUtil.deleteFiles(io, all, kind);
        }
    }
}
