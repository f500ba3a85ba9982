// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import io.freshet.common.runtime.OnDemandLibraries;
import io.freshet.objectstore.ObjectStore;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Backs up and restores tables. A backup has the newest snapshot of each table that is not ahead of its topic, and the snapshots of its
 * tags and branches. Found by ServiceLoader; thread-safe. Calls block.
 */
public interface TableBackups {
    /** The prefix of the keys of all table files. */
    String PREFIX = "tables/";

    long UNKNOWN_SIZE = -1;

    static TableBackups load() {
        return OnDemandLibraries.load(TableBackups.class, "back up or restore tables");
    }

    /**
     * The tables of a backup point.
     *
     * @param tables the location of the metadata file, by the table's name
     * @param location of the store in which the tables were written
     * @param store has their files under the original keys
     */
    record Point(SortedMap<String, String> tables, String location, ObjectStore store, EndOffsets endOffsets) {}

    /** Where the partitions of a backup point end. */
    interface EndOffsets {
        /** Empty if the topic does not exist, and cannot be undeleted. */
        OptionalLong of(String topicId, int partition);
    }

    /** The result of restoring one table. */
    sealed interface Outcome {}

    /**
     * @param metadata the location of the new metadata file
     * @param topicId empty for a table of another engine
     * @param isRolledBack whether the newest snapshots were discarded
     * @param isAhead whether the table has records that the topic lacks, and no snapshot without them
     */
    record Relocated(String metadata, String topicId, boolean isRolledBack, boolean isAhead) implements Outcome {}

    record Unreadable(String reason) implements Outcome {}

    /**
     * The keys of the files that {@link #restore} needs for this point, by table, each with its size or {@link #UNKNOWN_SIZE}.
     *
     * @param onUnreadable is called with the name and the reason for each table that is left out because a file is missing or damaged
     */
    Map<String, Map<String, Long>> keys(Point point, BiConsumer<String, String> onUnreadable);

    /**
     * The same for the current snapshots of one table; empty if a file that lists others is unreadable.
     *
     * @param beforeRead is called with the key of each such file, so the last one is the unreadable one
     */
    Optional<Map<String, Long>> currentKeys(Point point, String metadata, Consumer<String> beforeRead);

    /** False for a Parquet file that is missing, cannot be parsed, or fails the checksum of a page. */
    boolean isIntact(Point point, String key);

    /** Writes metadata and position deletes that refer to {@code location}, where the point's store is now. Idempotent. */
    Map<String, Outcome> restore(Point point, String location);
}
