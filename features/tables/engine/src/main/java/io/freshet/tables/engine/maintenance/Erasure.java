// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.commit.Checkpoints;
import io.freshet.tables.engine.commit.History;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.rows.KeyColumns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the rows that a tombstone or another engine has deleted from all files of a table by a deadline. After half of it, compaction
 * rewrites the files with deleted rows, so steady deletions cause two rewrites per deadline. After seven eighths, the snapshots from before
 * that rewrite expire. Updates alone start no erasure. Used for one maintenance, by one thread.
 */
public final class Erasure {
    private static final Logger LOG = LoggerFactory.getLogger(Erasure.class);
    private static final int CHECKS_PER_DEADLINE = 16;

    private final Table table;
    private final long deadlineMs;
    private final Clock clock;
    private final TableTraits traits;
    private ErasureState state;

    /** Starts from the table as it was read last. */
    Erasure(Table table, Duration deadline, Clock clock) {
        this.table = table;
        this.deadlineMs = deadline.toMillis();
        this.clock = clock;
        traits = TableTraits.of(table);
        state = ErasureState.of(table).orElse(ErasureState.NONE);
        findDeletions();
    }

    /** How often {@link TableMaintenance#isErasureDue} must be checked. */
    public static long checkIntervalMs(Duration deadline) {
        return deadline.toMillis() / CHECKS_PER_DEADLINE;
    }

    /** What kept the latest maintenance from erasing rows that were due, and what to do; empty if nothing did. */
    public static String obstacle(Table table) {
        try {
            return Objects.requireNonNullElse(
                    ErasureState.of(table).orElse(ErasureState.NONE).obstacle(), "");
        } catch (FreshetException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Without a history, deletions cannot be told from updates, and only the catalog deletes files. */
    private void findDeletions() {
        if (traits.hasHistory() && !traits.isSelfMaintained()) {
            state = Deletions.since(state, table, clock.wallMs());
        }
    }

    /** Whether maintenance has a step to take. Regular maintenance notices when an obstacle is gone. */
    boolean isDue() {
        return isRewriteDue()
                || (isExpiryDue(state.sinceMs()) && obstacle(table).isEmpty());
    }

    boolean isRewriteDue() {
        return traits.canDeleteFiles() && hasPassed(state.inFilesSinceMs(), deadlineMs / 2);
    }

    private boolean isExpiryDue(@Nullable Long sinceMs) {
        return hasPassed(sinceMs, deadlineMs / 8 * 7);
    }

    private boolean hasPassed(@Nullable Long sinceMs, long durationMs) {
        return sinceMs != null && clock.wallMs() - sinceMs >= durationMs;
    }

    /** Whether rows of this table can be subject to the deadline. */
    boolean isTracked() {
        return state.checkedSequenceNumber() > 0
                && (state.sinceMs() != null
                        || table.properties().containsKey(ErasureState.PROPERTY)
                        || KeyColumns.of(table).isPresent());
    }

    /** Reports that the table's current files have none of the rows that were deleted before this maintenance. */
    void rewritten() {
        state = state.rewritten(table.currentSnapshot());
    }

    /** Expires the snapshots that are due, and stores the state. It precedes any other expiration, which would hide deletions. */
    void finish() {
        findDeletions();
        if (!traits.canDeleteFiles()) {
            state = state.blockedBy(
                    isExpiryDue(state.sinceMs())
                            ? "Deleted rows are not erased by storage.erasure.deadline.ms because the table property gc.enabled is false. Remove the property"
                            : "");
        } else if (isExpiryDue(state.inHistorySinceMs())) {
            save();
            expire();
        } else {
            state = state.blockedBy("");
        }
        if (!state.obstacle().isEmpty()) {
            LOG.warn("The table {} needs attention. {}", table.name(), state.obstacle());
        }
        save();
    }

    private void expire() {
        Set<Long> outdated = outdatedSnapshots();
        List<String> refs = new ArrayList<>();
        table.refs().forEach((name, ref) -> {
            if (outdated.contains(ref.snapshotId()) && !name.equals(SnapshotRef.MAIN_BRANCH)) {
                refs.add("the " + (ref.isTag() ? "tag " : "branch ") + name);
            }
        });
        boolean isRolledBack = outdated.contains(table.currentSnapshot().snapshotId());
        if (isRolledBack) {
            return;
        }
        table.refs().values().forEach(ref -> outdated.remove(ref.snapshotId()));
        History.remove(table, outdated);
        refs.sort(Comparator.naturalOrder());
        state = refs.isEmpty()
                ? state.expired()
                : state.blockedBy("Deleted rows are not erased by storage.erasure.deadline.ms because of "
                        + String.join(", ", refs) + ". Drop " + (refs.size() == 1 ? "it" : "them")
                        + " with a query engine");
    }

    /** Those that do not descend from the clean snapshot. */
    private Set<Long> outdatedSnapshots() {
        Set<Long> clean = new HashSet<>();
        Checkpoints.ancestors(table).stream()
                .filter(snapshot -> snapshot.sequenceNumber() >= state.cleanSequenceNumber())
                .forEach(snapshot -> clean.add(snapshot.snapshotId()));
        List<Snapshot> oldestFirst = new ArrayList<>();
        table.snapshots().forEach(oldestFirst::add);
        oldestFirst.sort(Comparator.comparingLong(Snapshot::sequenceNumber));
        Set<Long> outdated = new HashSet<>();
        for (Snapshot snapshot : oldestFirst) {
            boolean isClean = clean.contains(snapshot.snapshotId()) || clean.contains(snapshot.parentId());
            (isClean ? clean : outdated).add(snapshot.snapshotId());
        }
        return outdated;
    }

    private void save() {
        String json = state.json();
        if (isTracked() && !json.equals(table.properties().get(ErasureState.PROPERTY))) {
            table.updateProperties().set(ErasureState.PROPERTY, json).commit();
        }
    }
}
