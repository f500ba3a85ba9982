// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import java.io.IOException;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ManifestWriter;
import org.apache.iceberg.RewriteManifests;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.io.OutputFile;

/** The entry of a removed delete file still has its partition values, and the bounds of its keys. Iceberg merges only data manifests. */
public final class DeleteManifests {
    private DeleteManifests() {}

    /** Adds the removal of those entries to {@code rewrite}. */
    public static RewriteManifests withoutRemovedFiles(RewriteManifests rewrite, Table table) {
        for (ManifestFile manifest : table.currentSnapshot().deleteManifests(table.io())) {
            if (manifest.hasDeletedFiles()) {
                rewrite.deleteManifest(manifest);
                if (manifest.hasAddedFiles() || manifest.hasExistingFiles()) {
                    rewrite.addManifest(liveEntries(table, manifest));
                }
            }
        }
        return rewrite;
    }

    private static ManifestFile liveEntries(Table table, ManifestFile manifest) {
        String name = FileFormat.AVRO.addExtension(Randomness.secure().nextUuid() + "-m0");
        OutputFile file = table.io()
                .newOutputFile(((HasTableOperations) table).operations().metadataFileLocation(name));
        ManifestWriter<DeleteFile> writer = ManifestFiles.writeDeleteManifest(
                TableUtil.formatVersion(table), table.specs().get(manifest.partitionSpecId()), file, null);
        try (writer;
                ManifestReader<DeleteFile> live =
                        ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
            live.forEach(one ->
                    writer.existing(one, manifest.snapshotId(), one.dataSequenceNumber(), one.fileSequenceNumber()));
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot rewrite " + manifest.path() + ": " + e.getMessage(), e);
        }
        return writer.toManifestFile();
    }
}
