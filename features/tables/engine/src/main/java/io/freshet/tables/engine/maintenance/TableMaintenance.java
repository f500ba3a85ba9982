// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.History;
import io.freshet.tables.engine.commit.MaintenanceCommit;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.store.TableFiles;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.RewriteManifests;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/** Does all that a table needs now and then. Publishers go on meanwhile. Used by one thread. */
public final class TableMaintenance {
    private static final int MAX_MANIFESTS = 10;

    /** Larger manifests are not merged again, so the work does not grow with the table. */
    private static final long SMALL_MANIFEST_BYTES = 1 << 20;

    /** A replay of dead letters holds no claim, so only their age protects its files. */
    private static final Duration MIN_ORPHAN_AGE = Duration.ofHours(12);

    private final Clock clock;
    private final Randomness randomness;
    private final Limits limits;

    /**
     * @param fileBytes what files should have
     * @param orphanAge files that no snapshot knows are deleted when they are older
     * @param erasureDeadline the time within which deleted rows leave all files
     */
    public record Limits(long fileBytes, Duration orphanAge, Duration erasureDeadline) {
        public static final Duration DEFAULT_ORPHAN_AGE = Duration.ofDays(3);

        /** The default of {@code storage.erasure.deadline.ms}. */
        public static final Duration DEFAULT_ERASURE_DEADLINE = Duration.ofDays(1);

        public Limits(long fileBytes, Duration orphanAge) {
            this(fileBytes, orphanAge, DEFAULT_ERASURE_DEADLINE);
        }
    }

    /**
     * What was done: numbers of files, manifests and snapshots.
     *
     * @param erasureObstacle see {@link Erasure#obstacle}
     */
    public record Done(
            int filesBefore,
            int filesAfter,
            int manifestsBefore,
            int manifestsAfter,
            int snapshotsExpired,
            int orphans,
            String erasureObstacle,
            long rowsExpired) {
        public Done withRowsExpired(long rows) {
            return new Done(
                    filesBefore,
                    filesAfter,
                    manifestsBefore,
                    manifestsAfter,
                    snapshotsExpired,
                    orphans,
                    erasureObstacle,
                    rows);
        }
    }

    public TableMaintenance(Clock clock, Randomness randomness, Limits limits) {
        this.clock = clock;
        this.randomness = randomness;
        this.limits = limits;
    }

    /** @param kept files in the table's directory that will be committed later */
    public Done run(Table table, Set<String> kept) {
        return run(table, kept, true);
    }

    public Clock clock() {
        return clock;
    }

    /** The history of dead letters is not thinned, because a rollback of the main table needs their matching snapshot. */
    public Done runOnDeadLetters(Table letters, Set<String> kept) {
        return run(letters, kept, false);
    }

    private Done run(Table table, Set<String> kept, boolean thins) {
        TableTraits traits = TableTraits.of(table);
        if (traits.isSelfMaintained()) {
            return new Done(0, 0, 0, 0, countExpired(table, () -> History.expire(table)), 0, "", 0);
        }
        TableFiles.requireExclusive(table);
        Erasure erasure = new Erasure(table, limits.erasureDeadline(), clock);
        boolean erases = erasure.isRewriteDue();
        Compaction compaction = new Compaction(table, randomness, limits.fileBytes(), true);
        compaction.run(erases);
        int manifestsBefore = manifests(table);
        boolean isMerged = mergeManifests(table, erases);
        int manifestsAfter = manifests(table);
        if (erases && compaction.isComplete() && isMerged) {
            erasure.rewritten();
        }
        int expired = countExpired(table, () -> {
            erasure.finish();
            if (thins) {
                History.thin(table, clock.wallMs());
            }
            History.expire(table);
        });
        int orphans = traits.canDeleteFiles() ? deleteOrphans(table, kept, erasure) : 0;
        return new Done(
                compaction.before(),
                compaction.after(),
                manifestsBefore,
                manifestsAfter,
                expired,
                orphans,
                Erasure.obstacle(table),
                0);
    }

    /** Whether {@link #run} must run now to meet the erasure deadline. Reads no files. */
    public boolean isErasureDue(Table table) {
        return new Erasure(table, limits.erasureDeadline(), clock).isDue();
    }

    /** Only merges small files, all of them at once, as another engine would. */
    public Done compact(Table table) {
        Compaction compaction = new Compaction(table, randomness, limits.fileBytes(), false);
        compaction.run(false);
        return new Done(compaction.before(), compaction.after(), 0, 0, 0, 0, "", 0);
    }

    /** The entry of a removed file still has its minimum and maximum values, so an erasure also drops those entries. False after a conflict. */
    private boolean mergeManifests(Table table, boolean erases) {
        Snapshot current = table.currentSnapshot();
        Predicate<ManifestFile> isMerged =
                manifest -> manifest.length() < SMALL_MANIFEST_BYTES || (erases && manifest.hasDeletedFiles());
        if (current != null
                && (erases
                        || current.dataManifests(table.io()).stream()
                                        .filter(isMerged)
                                        .count()
                                > MAX_MANIFESTS)) {
            return new MaintenanceCommit(table).commit(view -> {
                RewriteManifests rewrite =
                        view.rewriteManifests().rewriteIf(isMerged).clusterBy(DataFile::specId);
                return erases ? DeleteManifests.withoutRemovedFiles(rewrite, view) : rewrite;
            });
        }
        return true;
    }

    /** The data files and manifests that a killed writer has left can have deleted rows too, so by default they do not outlast the deadline. */
    private int deleteOrphans(Table table, Set<String> kept, Erasure erasure) {
        long ageMs = limits.orphanAge().toMillis();
        long ownRowsAgeMs = erasure.isTracked() && limits.orphanAge().equals(Limits.DEFAULT_ORPHAN_AGE)
                ? Math.clamp(limits.erasureDeadline().toMillis() / 2, MIN_ORPHAN_AGE.toMillis(), ageMs)
                : ageMs;
        return new OrphanFiles(table, kept).delete(clock.wallMs() - ageMs, clock.wallMs() - ownRowsAgeMs);
    }

    private static int manifests(Table table) {
        table.refresh();
        Snapshot current = table.currentSnapshot();
        return current == null ? 0 : current.dataManifests(table.io()).size();
    }

    private static int countExpired(Table table, Runnable expiration) {
        Set<Long> before = ids(table);
        expiration.run();
        table.refresh();
        before.removeAll(ids(table));
        return before.size();
    }

    private static Set<Long> ids(Table table) {
        Set<Long> ids = new HashSet<>();
        table.snapshots().forEach(snapshot -> ids.add(snapshot.snapshotId()));
        return ids;
    }
}
