// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.engine.rows.LiveRows;
import io.freshet.tables.engine.rows.RowDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.iceberg.Table;

/**
 * The number of keys and a digest of where their rows are stored, independent of their order. A key index is correct if it has the same
 * summary as its snapshot. Different processes compute the two, so the digest must not change between releases.
 */
public final class IndexSummary {
    private final Map<String, Long> fileDigests = new HashMap<>();
    private long keys;
    private long digest;

    private IndexSummary() {}

    /** Reads every entry of the table's index, if there is one. */
    public static IndexStatus ofIndex(KeyIndexes indexes, Table table) {
        IndexSummary summary = new IndexSummary();
        OptionalLong snapshotId = indexes.scan(table, summary::add);
        return snapshotId.isPresent()
                ? summary.at(snapshotId.getAsLong())
                : IndexStatus.unavailable("the publisher has no complete index; it builds one for its next commit");
    }

    /** Reads the key columns of a snapshot, without the code that builds an index. */
    public static IndexStatus ofTable(Table table, long snapshotId) {
        IndexSummary summary = new IndexSummary();
        LiveRows.readKeys(
                table, snapshotId, (key, file, position) -> summary.add(IndexKeys.encode(key), file, position));
        return summary.at(snapshotId);
    }

    private void add(byte[] key, String file, long position) {
        keys++;
        digest += RowDigest.ofPlace(key, fileDigests.computeIfAbsent(file, RowDigest::ofText), position);
    }

    private IndexStatus at(long snapshotId) {
        return new IndexStatus(
                IndexStatus.State.scanned,
                "",
                Long.toString(snapshotId),
                keys,
                HexFormat.of().toHexDigits(digest));
    }
}
