// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.tables.engine.rows.UuidBounds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.actions.BinPackRewriteFilePlanner;
import org.apache.iceberg.expressions.Expressions;

/**
 * Merges small files in size tiers, so that a row is rewritten a logarithmic number of times. Files with many deleted rows, and those with
 * {@link UuidBounds}, are rewritten whatever their size and number.
 */
final class CompactionPlanner extends BinPackRewriteFilePlanner {
    /** A small file is rewritten only together with files that make it this many times as large. */
    private static final int GROWTH = 3;

    /** A tiny Parquet file is mostly its footer, which says nothing about its tier. The smallest file of a group shows that overhead. */
    private static final long MAX_OVERHEAD_BYTES = 256 << 10;

    private static final long MIN_CONTENT_BYTES = 2 << 10;

    private final Set<String> withUuidBounds;
    private final boolean isTiered;
    private final boolean erases;

    /** @param erases whether any delete file of its own requires the rewrite of a data file */
    CompactionPlanner(Table table, long snapshotId, boolean isTiered, boolean erases) {
        super(table, Expressions.alwaysTrue(), snapshotId, true);
        withUuidBounds = UuidBounds.dataFiles(table);
        this.isTiered = isTiered;
        this.erases = erases;
    }

    /** Groups are packed in this order, so each has files of similar sizes. */
    @Override
    protected Iterable<FileScanTask> filterFiles(Iterable<FileScanTask> tasks) {
        return StreamSupport.stream(tasks.spliterator(), false)
                .filter(task -> isRequired(task)
                        || super.filterFiles(List.of(task)).iterator().hasNext())
                .sorted(Comparator.comparingLong(FileScanTask::length))
                .toList();
    }

    @Override
    protected Iterable<List<FileScanTask>> filterFileGroups(List<List<FileScanTask>> groups) {
        return groups.stream()
                .map(this::withoutHigherTiers)
                .filter(group -> group.stream().anyMatch(this::isRequired) || enoughInputFiles(group))
                .toList();
    }

    /** The result is in the order of the commits, which keeps the rows of a key or a time range close together. */
    private List<FileScanTask> withoutHigherTiers(List<FileScanTask> smallestFirst) {
        List<FileScanTask> chosen = new ArrayList<>();
        long overheadBytes = Math.min(smallestFirst.getFirst().length() - MIN_CONTENT_BYTES, MAX_OVERHEAD_BYTES);
        long totalBytes = inputSize(smallestFirst) - smallestFirst.size() * overheadBytes;
        for (FileScanTask task : smallestFirst.reversed()) {
            long contentBytes = task.length() - overheadBytes;
            if (!isTiered || contentBytes * GROWTH <= totalBytes || isRequired(task)) {
                chosen.add(task);
            } else {
                totalBytes -= contentBytes;
            }
        }
        chosen.sort(Comparator.comparingLong(task -> task.file().dataSequenceNumber()));
        return chosen;
    }

    private boolean isRequired(FileScanTask task) {
        return withUuidBounds.contains(task.file().location())
                || (erases && !task.deletes().stream().allMatch(LiveFiles::isShared))
                || super.filterFileGroups(List.of(List.of(task))).iterator().hasNext();
    }
}
