// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.FileRows;
import java.io.IOException;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.actions.BinPackRewriteFilePlanner;
import org.apache.iceberg.actions.RewriteFileGroup;
import org.apache.iceberg.io.CloseableIterable;

/**
 * Writes the rows of small files, and of files with many deleted rows, into larger ones, and removes or merges delete files. Each group of
 * files is a commit.
 */
final class Compaction {
    /** Version 4 is not final. */
    private static final int MAX_FORMAT_VERSION = 3;

    private static final int MIN_INPUT_FILES = 4;

    private final Table table;
    private final Randomness randomness;
    private final long targetBytes;
    private final boolean isTiered;
    private int before;
    private int after;
    private boolean isComplete = true;

    Compaction(Table table, Randomness randomness, long targetBytes, boolean isTiered) {
        this.isTiered = isTiered;
        this.table = table;
        this.randomness = randomness;
        this.targetBytes = targetBytes;
    }

    /** Files that are gone. */
    int before() {
        return before;
    }

    /** Files that came for them. */
    int after() {
        return after;
    }

    /** False if other commits have prevented a part of the work. */
    boolean isComplete() {
        return isComplete;
    }

    /** @param erases whether to rewrite every file that has deleted rows */
    void run(boolean erases) {
        rewriteRows(MIN_INPUT_FILES, false);
        table.refresh();
        DeleteMode mode = DeleteMode.of(table);
        DeleteRewrite.Outcome merge = new DeleteRewrite(table, randomness, mode, Map.of()).run();
        isComplete &= merge != DeleteRewrite.Outcome.OVERTAKEN;
        if (mode == DeleteMode.positions && (erases || merge == DeleteRewrite.Outcome.COMMITTED)) {
            // Only now does the metadata show how many rows of each file are deleted.
            rewriteRows(Integer.MAX_VALUE, erases);
        }
    }

    private void rewriteRows(int minInputFiles, boolean erases) {
        table.refresh();
        Snapshot start = table.currentSnapshot();
        if (start == null || TableUtil.formatVersion(table) > MAX_FORMAT_VERSION) {
            return;
        }
        boolean hasPositions = DeleteMode.of(table) == DeleteMode.positions;
        BinPackRewriteFilePlanner planner = new CompactionPlanner(table, start.snapshotId(), isTiered, erases);
        // Positions are cheap to apply, so Iceberg's threshold of 30% deleted rows decides. Otherwise any delete file
        // does.
        planner.init(Map.of(
                BinPackRewriteFilePlanner.TARGET_FILE_SIZE_BYTES,
                Long.toString(targetBytes),
                BinPackRewriteFilePlanner.MAX_FILE_GROUP_SIZE_BYTES,
                Long.toString(targetBytes),
                BinPackRewriteFilePlanner.MIN_INPUT_FILES,
                Integer.toString(minInputFiles),
                BinPackRewriteFilePlanner.DELETE_FILE_THRESHOLD,
                Integer.toString(hasPositions ? Integer.MAX_VALUE : 1)));
        LiveFiles live = new LiveFiles(table);
        GroupRewrite.Plan plan = GroupRewrite.Plan.of(table, start, live, Map.of());
        try (CloseableIterable<RewriteFileGroup> groups = planner.plan().groups()) {
            for (RewriteFileGroup group : groups) {
                new GroupRewrite(table, randomness, live, plan, group.fileScanTasks())
                        .run()
                        .ifPresentOrElse(
                                written -> {
                                    before += group.fileScanTasks().size();
                                    after += written.size();
                                },
                                () -> isComplete = false);
            }
        } catch (IOException e) {
            throw FileRows.unreadable(table, e);
        }
    }
}
