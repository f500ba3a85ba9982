// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The records that a repair must not publish again, and that a check must not miss: those that the table lacks and its {@link Erasures} cover. */
public final class RemovedRecords {
    private final Erasures erasures;
    private final OffsetRuns withheld;
    private final Map<Integer, PartitionProgress> published;
    private final boolean isUpsert;
    private final Predicate<RowPlace> isStored;

    /** @param isStored whether a record is a row or a dead letter at {@code head} */
    public RemovedRecords(Table table, StreamHead head, Erasures erasures, Predicate<RowPlace> isStored) {
        this.erasures = erasures;
        this.isStored = isStored;
        withheld = Erasures.withheld(table);
        published = head.partitions();
        isUpsert = KeyColumns.of(table).isPresent();
    }

    /** For a repair that reads the offsets from {@code startOffset} on. Follows {@link Corrector#begin}, which returned {@code position}. */
    static RemovedRecords of(Corrector corrector, TablePosition position, long startOffset) {
        Table table = corrector.table();
        Erasures erasures = Erasures.of(table);
        RecordSet stored = new RecordSet();
        if (!erasures.coversNothing()) {
            StoredPlaces.read(table.newScan(), startOffset, Long.MAX_VALUE, stored::add);
            corrector.letters().table().ifPresent(letters -> {
                letters.refresh();
                StoredPlaces.read(letters.newScan(), startOffset, Long.MAX_VALUE, stored::add);
            });
        }
        return new RemovedRecords(table, position.head().orElseThrow(), erasures, stored::contains);
    }

    /** For a repair that restores them. */
    static RemovedRecords none(Table table, TablePosition position) {
        return new RemovedRecords(table, position.head().orElseThrow(), Erasures.none(), _ -> false);
    }

    /**
     * Whether a repair treats the record as if the topic did not have it. The record of a removed row of an upsert table must be read, because
     * it supersedes the earlier records of its key; see {@link #wasRow}.
     */
    public boolean omits(ConsumerRecord<?, ?> record) {
        int partition = record.partition();
        long offset = record.offset();
        if (offset >= next(partition)) {
            return withheld.contains(partition, offset);
        }
        // The ranges may be too wide, and a tombstone keeps an earlier dead letter from restoring its key.
        boolean isNeeded = isUpsert && record.value() == null;
        return (!isNeeded && erasures.letters().contains(partition, offset) && isAbsent(partition, offset))
                || (!isUpsert && wasRow(partition, offset, record.timestamp()));
    }

    /** Whether the row of a record was removed. In an upsert table, it may also have been replaced. */
    public boolean wasRow(Origin origin) {
        return wasRow(origin.partition(), origin.offset(), origin.timestampMs());
    }

    private boolean wasRow(int partition, long offset, long timestampMs) {
        return (erasures.hasExpired(timestampMs) || erasures.rows().contains(partition, offset))
                && isAbsent(partition, offset);
    }

    /** Whether a record of an upsert table must not become a dead letter, because it may be a removed one, or a version of a removed row. */
    boolean mayHaveBeenRemoved(ConsumerRecord<?, ?> record) {
        int partition = record.partition();
        boolean isCovered = erasures.hasExpired(record.timestamp())
                || record.offset() < erasures.rows().end(partition)
                || erasures.letters().contains(partition, record.offset());
        return isCovered && isAbsent(partition, record.offset());
    }

    /** Whether the record was published, and is neither a row nor a dead letter. */
    boolean isAbsent(int partition, long offset) {
        return offset < next(partition) && !isStored.test(new RowPlace(partition, offset));
    }

    private long next(int partition) {
        PartitionProgress progress = published.get(partition);
        return progress == null ? 0 : progress.next();
    }
}
