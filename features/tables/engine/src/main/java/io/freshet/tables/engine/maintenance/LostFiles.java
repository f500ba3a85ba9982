// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.store.TableFiles;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.InputFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds lost and truncated files of a table's current snapshot. A publisher only adds files, so it would not notice them. */
public final class LostFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LostFiles.class);

    private final Table table;
    private final Map<String, Long> listed = new HashMap<>();

    private LostFiles(Table table) {
        this.table = table;
    }

    /** Takes one listing, and a read of each manifest. Fails with CORRUPT. */
    public static void requireNone(Table table) {
        Snapshot current = table.currentSnapshot();
        if (current == null || TableTraits.of(table).isSelfMaintained()) {
            return;
        }
        LostFiles files = new LostFiles(table);
        try {
            TableFiles.list(table).forEach(file -> files.listed.put(OrphanFiles.path(file.location()), file.size()));
        } catch (RuntimeException e) {
            LOG.debug("Cannot list the files of {}", table.name(), e);
            return;
        }
        try {
            for (ManifestFile manifest : current.allManifests(table.io())) {
                files.require(manifest.path(), manifest.length());
                OrphanFiles.forEachFile(
                        table, manifest, file -> files.require(file.location(), file.fileSizeInBytes()));
            }
        } catch (NotFoundException e) {
            table.refresh();
            if (table.snapshot(current.snapshotId()) != null) {
                throw new FreshetException(
                        ErrorKind.CORRUPT,
                        "Queries fail, although publishing may continue: " + e.getMessage()
                                + ". Run bin/freshet storage repair",
                        e);
            }
        }
    }

    private void require(String location, long sizeBytes) {
        if (listed.isEmpty()
                || !location.startsWith(table.location())
                || listed.getOrDefault(OrphanFiles.path(location), -1L) >= sizeBytes) {
            return;
        }
        InputFile file = table.io().newInputFile(location);
        if (!file.exists() || file.getLength() < sizeBytes) {
            throw new NotFoundException("%s is missing or truncated", location);
        }
    }
}
