// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.store.FileOwnership;
import io.freshet.tables.engine.store.TableFiles;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.Tasks;
import org.apache.iceberg.util.ThreadPools;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Files in a table's directory that no snapshot references, left by killed writers or rejected commits. */
final class OrphanFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanFiles.class);
    private static final Pattern MANIFEST = Pattern.compile("/metadata/[^/]*\\.avro$");

    private final Table table;
    private final Set<String> kept = ConcurrentHashMap.newKeySet();

    /** @param kept files that will be committed later */
    OrphanFiles(Table table, Set<String> kept) {
        this.table = table;
        kept.forEach(this::keep);
    }

    /**
     * Deletes orphans older than {@code beforeMs}. Newer files may belong to a commit in progress.
     *
     * @param ownRowsBeforeMs the same for manifests, which have column bounds, and for the Parquet files with the table's mark
     * @return the number of deleted files; 0 if the store cannot list files, or if they may belong to another table
     */
    int delete(long beforeMs, long ownRowsBeforeMs) {
        String mark = FileOwnership.marked(table, "");
        // First the list, then what is known: a file that is committed in between is known then.
        Set<String> old = new HashSet<>();
        try {
            for (FileInfo file : TableFiles.listOwned(table, table::refresh).orElse(List.of())) {
                boolean hasOwnRows = MANIFEST.matcher(file.location()).find()
                        || (file.location().contains(mark) && file.location().endsWith(".parquet"));
                if (file.createdAtMillis() < (hasOwnRows ? ownRowsBeforeMs : beforeMs)) {
                    old.add(file.location());
                }
            }
        } catch (RuntimeException e) { // S3 Tables denies listing and does its own cleanup
            LOG.info(
                    "Skipping orphan file cleanup for {} because its files cannot be listed: {}",
                    table.name(),
                    e.toString());
            return 0;
        }
        table.refresh();
        try {
            keepAllOfTable();
        } catch (NotFoundException e) {
            LOG.warn(
                    "Skipping orphan file cleanup for {} until its incomplete snapshots expire: {}",
                    table.name(),
                    e.getMessage());
            return 0;
        }
        String claimId = Claim.of(table).map(Claim::id).orElse("");
        boolean isPrepared = !claimId.isEmpty(); // by a backfill, which may take long
        old.removeIf(location -> kept.contains(path(location)) || (isPrepared && location.contains(claimId)));
        List<String> orphans = FileOwnership.proven(table, old);
        orphans.forEach(table.io()::deleteFile);
        return orphans.size();
    }

    private void keepAllOfTable() {
        // Where commits delete old metadata, Iceberg would look for each of those files in vain, and log an error.
        boolean keepsAllMetadata = !PropertyUtil.propertyAsBoolean(
                table.properties(), TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, false);
        ReachableFileUtil.metadataFileLocations(table, keepsAllMetadata).forEach(this::keep);
        ReachableFileUtil.manifestListLocations(table).forEach(this::keep);
        ReachableFileUtil.statisticsFilesLocations(table).forEach(this::keep);
        keep(ReachableFileUtil.versionHintLocation(table));
        // There may be thousands, each in a file of its own.
        Set<String> read = ConcurrentHashMap.newKeySet();
        Tasks.foreach(table.snapshots())
                .executeWith(ThreadPools.getWorkerPool())
                .throwFailureWhenFinished()
                .stopOnFailure()
                .run(snapshot -> {
                    for (ManifestFile manifest : snapshot.allManifests(table.io())) {
                        if (read.add(manifest.path())) {
                            keep(manifest.path());
                            forEachFile(table, manifest, file -> keep(file.location()));
                        }
                    }
                });
    }

    static void forEachFile(Table table, ManifestFile manifest, Consumer<ContentFile<?>> visitor) {
        try (ManifestReader<? extends ContentFile<?>> files = manifest.content() == ManifestContent.DATA
                ? ManifestFiles.read(manifest, table.io(), table.specs())
                : ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
            files.forEach(visitor);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read " + manifest.path() + ": " + e.getMessage(), e);
        }
    }

    private void keep(String location) {
        kept.add(path(location));
    }

    /** Writers name the same place as {@code file:/a/b}, {@code file:///a//b} or {@code /a/b}, and an Azure account by either of its hosts. */
    static String path(String location) {
        return location.replaceFirst("^[A-Za-z][A-Za-z0-9+.-]*:", "")
                .replaceFirst("(@\\w+)\\.blob\\.", "$1.dfs.")
                .replaceAll("/+", "/")
                .replaceFirst("^/", "");
    }
}
