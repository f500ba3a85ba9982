// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.jspecify.annotations.Nullable;

/**
 * The latest metadata of recently used tables, so that a round without a commit does not read and parse it again. A metadata file never
 * changes, and its length is still checked, so a lost or truncated one is noticed. Thread-safe.
 */
public final class ParsedMetadata {
    private final long maxBytes;
    private final SequencedMap<String, Entry> byTable = new LinkedHashMap<>(16, 0.75f, true);
    private long sizeBytes;

    private record Entry(String location, long sizeBytes, SoftReference<TableMetadata> metadata) {}

    /** @param maxBytes of the files whose content is kept; 0 keeps none */
    public ParsedMetadata(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    TableMetadata read(String table, FileIO files, String location) {
        InputFile file = files.newInputFile(location);
        if (maxBytes == 0) {
            return TableMetadataParser.read(file);
        }
        long length = file.getLength();
        TableMetadata metadata = find(table, location, length);
        if (metadata == null) {
            metadata = TableMetadataParser.read(file);
            keep(table, new Entry(location, length, new SoftReference<>(metadata)));
        }
        return metadata;
    }

    private synchronized @Nullable TableMetadata find(String table, String location, long length) {
        Entry entry = byTable.get(table);
        return entry != null && entry.location.equals(location) && entry.sizeBytes == length
                ? entry.metadata.get()
                : null;
    }

    private synchronized void keep(String table, Entry entry) {
        Entry replaced = byTable.remove(table);
        sizeBytes -= replaced == null ? 0 : replaced.sizeBytes;
        if (entry.sizeBytes > maxBytes) {
            return;
        }
        byTable.put(table, entry);
        sizeBytes += entry.sizeBytes;
        while (sizeBytes > maxBytes) {
            sizeBytes -= byTable.pollFirstEntry().getValue().sizeBytes;
        }
    }
}
