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
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/** Does all that a table needs now and then. Publishers go on meanwhile. Used by one thread. */
public final class TableMaintenance {
    private static final int MAX_MANIFESTS = 10;

    private final Clock clock;
    private final Randomness randomness;
    private final Limits limits;

    /**
     * @param fileBytes what files should have
     * @param orphanAge files that no snapshot knows are deleted when they are older
     */
    public record Limits(long fileBytes, Duration orphanAge) {}

    /** What was done: numbers of files, manifests and snapshots. */
    public record Done(
            int filesBefore,
            int filesAfter,
            int manifestsBefore,
            int manifestsAfter,
            int snapshotsExpired,
            int orphans) {}

    public TableMaintenance(Clock clock, Randomness randomness, Limits limits) {
        this.clock = clock;
        this.randomness = randomness;
        this.limits = limits;
    }

    /** @param kept files in the table's directory that will be committed later */
    public Done run(Table table, Set<String> kept) {
        TableTraits traits = TableTraits.of(table);
        if (traits.isSelfMaintained()) {
            return new Done(0, 0, 0, 0, expire(table), 0);
        }
        TableFiles.requireExclusive(table);
        Compaction compaction = new Compaction(table, randomness, limits.fileBytes());
        compaction.run();
        int manifestsBefore = manifests(table);
        if (manifestsBefore > MAX_MANIFESTS) {
            new MaintenanceCommit(table)
                    .commit(view -> view.rewriteManifests()
                            .clusterBy(file -> file.specId() + String.valueOf(file.partition())));
        }
        int manifestsAfter = manifests(table);
        int expired = expire(table);
        int orphans = traits.canDeleteFiles()
                ? new OrphanFiles(table, kept)
                        .delete(clock.wallMs() - limits.orphanAge().toMillis())
                : 0;
        return new Done(compaction.before(), compaction.after(), manifestsBefore, manifestsAfter, expired, orphans);
    }

    public Clock clock() {
        return clock;
    }

    /** Only larger files of small ones. */
    public Done compact(Table table) {
        Compaction compaction = new Compaction(table, randomness, limits.fileBytes());
        compaction.run();
        return new Done(compaction.before(), compaction.after(), 0, 0, 0, 0);
    }

    private static int manifests(Table table) {
        table.refresh();
        Snapshot current = table.currentSnapshot();
        return current == null ? 0 : current.dataManifests(table.io()).size();
    }

    /** Expires snapshots according to the table's {@code history.expire.*} properties. */
    private static int expire(Table table) {
        Set<Long> before = ids(table);
        History.expire(table);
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
