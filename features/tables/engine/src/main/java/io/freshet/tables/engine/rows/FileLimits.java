// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import org.apache.iceberg.Schema;
import org.apache.iceberg.TableProperties;

/**
 * The memory that the files of one commit may use.
 *
 * @param bufferBytes for the rows of partitions that have no open file
 * @param descriptionBytes for the descriptions of finished files, which stay in memory until the commit
 */
record FileLimits(long bufferBytes, long descriptionBytes) {
    private static final long MAX_BUFFER_BYTES = 64L << 20;
    private static final int MAX_PARTITIONS = 5_000;

    /** One poll can have this many. */
    private static final int MIN_PARTITIONS = 500;

    private static final int FILE_BYTES = 1_000;
    private static final int COLUMN_BYTES = 60;
    private static final int COLUMN_METRICS_BYTES = 300;

    static FileLimits ofSlot(long slotBytes) {
        return new FileLimits(Math.min(MAX_BUFFER_BYTES, slotBytes / 5), slotBytes / 2);
    }

    /** For the rows that one open file sorts at a time. */
    long runBytes() {
        return bufferBytes / 2;
    }

    /** The number of partitions at which a commit is due. */
    int maxPartitions(Schema schema) {
        return Math.min(MAX_PARTITIONS, maxFiles(schema) / 4);
    }

    /** The maximum for a commit that cannot be split. */
    int maxFiles(Schema schema) {
        long columns = schema.idToName().size();
        long withMetrics = Math.min(columns, TableProperties.METRICS_MAX_INFERRED_COLUMN_DEFAULTS_DEFAULT);
        long files = descriptionBytes / (FILE_BYTES + columns * COLUMN_BYTES + withMetrics * COLUMN_METRICS_BYTES);
        return (int) Math.min(Integer.MAX_VALUE, Math.max(4 * MIN_PARTITIONS, files));
    }
}
