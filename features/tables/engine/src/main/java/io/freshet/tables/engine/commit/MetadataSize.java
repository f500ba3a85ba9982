// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.ExpireSnapshots.CleanupLevel;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a table's metadata below {@link TableTraits#maxMetadataBytes}, or a default. Every commit writes it, every reader holds it in memory, and
 * some catalogs reject all requests for a table whose metadata is too large. Each snapshot lists all partitions of the topic, so no number of
 * snapshots is safe.
 */
final class MetadataSize {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataSize.class);

    /** Five days of a commit each minute, with a few partitions. */
    private static final long DEFAULT_MAX_BYTES = 16_000_000;

    /** IDs, timestamps and keys of a snapshot, its entry in the snapshot log, and indentation. */
    private static final int BYTES_PER_SNAPSHOT = 500;

    /** Quotes, separators and indentation. */
    private static final int BYTES_PER_ENTRY = 16;

    private MetadataSize() {}

    /** INVALID if a single snapshot with this head would take most of what the table may have. */
    static void requireRoomFor(Table table, StreamHead head) {
        long maxBytes = TableTraits.of(table).maxMetadataBytes();
        if (maxBytes != Long.MAX_VALUE && bytes(head.summary()) > maxBytes / 4 * 3) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The offsets of " + head.partitions().size()
                            + " partitions do not fit into the metadata of the table "
                            + table.name() + ", which is limited to " + maxBytes
                            + " bytes. Increase the table property "
                            + TableTraits.MAX_METADATA_BYTES + " if the catalog allows it, or use another catalog");
        }
    }

    /** Expires the oldest snapshots if the metadata is too large. Their files remain until they are removed as orphans. Never throws. */
    static void limit(Table table) {
        try {
            TableTraits traits = TableTraits.of(table);
            if (traits.maxMetadataBytes() != Long.MAX_VALUE && traits.hasHistory()) {
                limit(table, traits.maxMetadataBytes());
            } else if (traits.canDeleteFiles()) {
                limit(table, DEFAULT_MAX_BYTES);
            }
        } catch (RuntimeException e) {
            LOG.warn(
                    "Failed to reduce the metadata of {}; will retry after the next commit: {}",
                    table.name(),
                    e.toString());
        }
    }

    private static void limit(Table table, long maxBytes) {
        TableMetadata metadata = ((HasTableOperations) table).operations().current();
        long schemaBytes = metadata.schemas().stream()
                .mapToLong(schema -> SchemaParser.toJson(schema, true).length())
                .sum();
        long bytes = schemaBytes
                + bytes(metadata.properties())
                + metadata.previousFiles().stream()
                        .mapToLong(entry -> entry.file().length() + 4L * BYTES_PER_ENTRY)
                        .sum()
                + metadata.snapshots().stream().mapToLong(MetadataSize::bytes).sum();
        if (bytes <= maxBytes) {
            return;
        }
        Set<Long> kept =
                metadata.refs().values().stream().map(SnapshotRef::snapshotId).collect(Collectors.toSet());
        List<Snapshot> oldestFirst = new ArrayList<>(metadata.snapshots());
        oldestFirst.sort(
                Comparator.comparingLong(Snapshot::sequenceNumber).thenComparingLong(Snapshot::timestampMillis));
        ExpireSnapshots expiry = expiry(table);
        for (Snapshot snapshot : oldestFirst) {
            // Well below the limit, so that the next commits need no expiration.
            if (bytes > maxBytes / 4 * 3 && !kept.contains(snapshot.snapshotId())) {
                expiry.expireSnapshotId(snapshot.snapshotId());
                bytes -= bytes(snapshot);
            }
        }
        expiry.commit();
        if (schemaBytes > maxBytes / 4) { // in a request of its own, because older catalogs cannot remove schemas
            expiry(table).cleanExpiredMetadata(true).commit();
        }
    }

    private static ExpireSnapshots expiry(Table table) {
        return table.expireSnapshots().expireOlderThan(0).cleanupLevel(CleanupLevel.NONE);
    }

    private static long bytes(Snapshot snapshot) {
        return BYTES_PER_SNAPSHOT
                + String.valueOf(snapshot.manifestListLocation()).length()
                + (snapshot.summary() == null ? 0 : bytes(snapshot.summary()));
    }

    private static long bytes(Map<String, String> entries) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String value = entry.getValue();
            bytes += BYTES_PER_ENTRY + entry.getKey().length() + value.length();
            for (int i = 0; i < value.length(); i++) {
                bytes += value.charAt(i) == '"' || value.charAt(i) == '\\' ? 1 : 0;
            }
        }
        return bytes;
    }
}
