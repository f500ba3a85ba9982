// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.MaintenanceCommit;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.DeletedPositions;
import io.freshet.tables.engine.rows.FilePartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.util.ContentFileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges small position delete files between two runs of maintenance. In format version 2, each commit adds a file that readers must open for
 * every older data file of its partition. The publisher merges them between its own commits, so the work is limited. Used by one thread.
 */
public final class SmallDeletes {
    private static final Logger LOG = LoggerFactory.getLogger(SmallDeletes.class);

    /** Counted by sequence numbers, because a publisher may be restarted after every commit. */
    private static final int COMMITS = 16;

    private static final int MIN_FILES = 8;
    private static final int MAX_FILES = 128;
    private static final long MAX_POSITIONS = 2_000_000;

    private final Table table;
    private final Randomness randomness;

    public SmallDeletes(Table table, Randomness randomness) {
        this.table = table;
        this.randomness = randomness;
    }

    /** To be called after each commit of a publisher. A failure is only logged. */
    public void committed() {
        try {
            Snapshot current = table.currentSnapshot();
            if (current != null
                    && current.sequenceNumber() % COMMITS == 0
                    && DeleteMode.of(table) == DeleteMode.positions
                    && TableUtil.formatVersion(table) == 2
                    && !TableTraits.of(table).isSelfMaintained()) {
                merge(current);
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to merge the delete files of {}; will retry later: {}", table.name(), e.toString());
        }
    }

    private void merge(Snapshot start) {
        LiveFiles live = new LiveFiles(table);
        List<DeleteFile> small = choose(live.deletes(start));
        if (small.isEmpty()) {
            return;
        }
        List<DataFile> data = live.data(start);
        NewDeletes writer = new NewDeletes(table, randomness);
        List<DeleteFile> merged = writer.writeShared(data, DeletedPositions.of(table, data, small));
        boolean isCommitted = new MaintenanceCommit(table).commitOnLatest(start.snapshotId(), (transaction, latest) -> {
            RewriteFiles change = transaction.newRewrite().validateFromSnapshot(latest.snapshotId());
            small.forEach(change::deleteFile);
            merged.forEach(file -> change.addFile(file, start.sequenceNumber()));
            return Optional.of(change);
        });
        if (!isCommitted && TableTraits.of(table).hasHistory()) {
            writer.discardExcept(List.of());
        }
    }

    /** The partitions with the most files come first. */
    private static List<DeleteFile> choose(List<DeleteFile> all) {
        Map<String, List<DeleteFile>> partitions = new HashMap<>();
        Set<String> covered = new HashSet<>();
        all.stream()
                .filter(file -> !LiveFiles.isByKey(file))
                .sorted(Comparator.comparingLong(DeleteFile::recordCount).reversed())
                .forEach(file -> {
                    // The largest file that belongs to a single data file is no burden for the others.
                    if (LiveFiles.isShared(file) || !covered.add(ContentFileUtil.referencedDataFileLocation(file))) {
                        partitions
                                .computeIfAbsent(FilePartition.idOf(file), any -> new ArrayList<>())
                                .add(file);
                    }
                });
        List<List<DeleteFile>> candidates = new ArrayList<>(partitions.values());
        candidates.sort(Comparator.comparingInt(files -> -files.size()));
        List<DeleteFile> chosen = new ArrayList<>();
        for (List<DeleteFile> files : candidates) {
            List<DeleteFile> smallest = smallest(files, MAX_FILES - chosen.size(), MAX_POSITIONS - positions(chosen));
            if (smallest.size() >= MIN_FILES) {
                chosen.addAll(smallest);
            }
        }
        return chosen;
    }

    /** Leaves out files that are larger than all smaller ones together, so that a position is rewritten only a few times. */
    private static List<DeleteFile> smallest(List<DeleteFile> largestFirst, int maxFiles, long maxPositions) {
        int from = Math.max(0, largestFirst.size() - maxFiles);
        long total = positions(largestFirst.subList(from, largestFirst.size()));
        while (from < largestFirst.size()
                && (total > maxPositions || largestFirst.get(from).recordCount() > total / 2)) {
            total -= largestFirst.get(from++).recordCount();
        }
        return largestFirst.subList(from, largestFirst.size());
    }

    private static long positions(List<DeleteFile> files) {
        return files.stream().mapToLong(DeleteFile::recordCount).sum();
    }
}
