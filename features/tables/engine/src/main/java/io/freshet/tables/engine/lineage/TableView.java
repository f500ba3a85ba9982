// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.settings.RowSettings;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/**
 * What events report about a table at one moment. It is much smaller than the table's metadata.
 *
 * @param sources for each top-level column that has one, the name of the record's field
 * @param lettersLocation of the dead-letter table, if there is one
 */
record TableView(
        String location,
        Schema schema,
        Map<String, String> sources,
        Optional<Long> snapshotId,
        Map<Integer, PartitionProgress> partitions,
        Optional<String> owner,
        Optional<String> lettersLocation) {
    static TableView of(Table table, Optional<String> lettersLocation) {
        boolean isDebezium = "debezium".equals(PublishSettings.of(table).get(RowSettings.ENVELOPE));
        return new TableView(
                table.location(),
                table.schema(),
                ColumnSources.of(table, isDebezium),
                Optional.ofNullable(table.currentSnapshot()).map(Snapshot::snapshotId),
                CommitStream.recorded(table).map(StreamHead::partitions).orElse(Map.of()),
                Optional.ofNullable(table.properties().get("owner")),
                lettersLocation);
    }

    boolean hasDeadLetters() {
        return partitions.values().stream().anyMatch(progress -> progress.deadLetters() > 0);
    }

    /** Whether datasets and columns are the same, whatever rows they have. */
    boolean hasShapeOf(TableView other) {
        return location.equals(other.location)
                && schema.sameSchema(other.schema)
                && lettersLocation.equals(other.lettersLocation);
    }

    TableView withLetters(Optional<String> letters) {
        return new TableView(location, schema, sources, snapshotId, partitions, owner, letters);
    }

    /** The same columns with the rows of another snapshot. */
    TableView at(long otherId, Map<Integer, PartitionProgress> progress) {
        return new TableView(location, schema, sources, Optional.of(otherId), progress, owner, lettersLocation);
    }
}
