// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotChanges;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;

/** What the snapshots of one table show, collected before they expire. */
final class History {
    private static final Pattern BROKER = Pattern.compile("-b(\\d)-[^/]*\\.parquet$");

    private final Topic topic;
    private final Set<Long> seen = new HashSet<>();
    private final Map<Integer, Integer> commitsByBrokerCount = new TreeMap<>();
    private int ownCompactions;
    private long equalityDeletes;

    History(Topic topic) {
        this.topic = topic;
    }

    /** The broker that has written a file for a committer; empty if the committer wrote alone. */
    static OptionalInt writerOf(String file) {
        Matcher broker = BROKER.matcher(file);
        return broker.find() ? OptionalInt.of(Integer.parseInt(broker.group(1))) : OptionalInt.empty();
    }

    static long count(Snapshot snapshot, String property) {
        return Long.parseLong(snapshot.summary().getOrDefault(property, "0"));
    }

    void follow(Table table) {
        for (Snapshot snapshot : table.snapshots()) {
            if (!seen.contains(snapshot.snapshotId())) {
                add(table, snapshot);
                seen.add(snapshot.snapshotId());
            }
        }
    }

    private void add(Table table, Snapshot snapshot) {
        equalityDeletes += count(snapshot, SnapshotSummary.ADDED_EQ_DELETES_PROP);
        if (snapshot.operation().equals(DataOperations.REPLACE)) {
            boolean isOwn = !snapshot.summary().containsKey("engine-name");
            ownCompactions += isOwn && count(snapshot, SnapshotSummary.DELETED_FILES_PROP) > 0 ? 1 : 0;
        } else if (count(snapshot, SnapshotSummary.ADDED_FILES_PROP) > 0) {
            Set<OptionalInt> brokers = new HashSet<>();
            for (DataFile file :
                    SnapshotChanges.builderFor(table).snapshot(snapshot).build().addedDataFiles()) {
                brokers.add(writerOf(file.location()));
            }
            commitsByBrokerCount.merge(brokers.size(), 1, Integer::sum);
        }
    }

    boolean hasCommitOf(int brokers) {
        return commitsByBrokerCount.containsKey(brokers);
    }

    boolean isCompacted() {
        return ownCompactions > 0;
    }

    void assertNoEqualityDeletes() {
        assertThat(equalityDeletes).as("equality deletes of %s", topic).isZero();
    }

    @Override
    public String toString() {
        return "%s: commits by number of writing brokers %s, %d compactions by brokers"
                .formatted(topic.topic(), commitsByBrokerCount, ownCompactions);
    }
}
