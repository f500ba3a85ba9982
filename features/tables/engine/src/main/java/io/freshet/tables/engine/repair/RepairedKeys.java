// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.RowConverter;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowChange;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.UpsertFiles;
import io.freshet.tables.engine.rows.Upserts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The new rows of as many repaired keys as fit in memory, and the file that deletes their old rows. Used by one thread. */
final class RepairedKeys {
    private static final int RECORDS_AT_A_TIME = 500;
    private static final long BYTES_AT_A_TIME = 4 << 20;

    private final Table table;
    private final Decoders decoders;
    private final boolean isDebezium;
    private final Predicate<RowPlace> isLetter;
    private final Map<RowPlace, String> keptLetters = new HashMap<>();
    private final Map<Omission, Long> omissions = new HashMap<>();
    private @Nullable Writing writing;
    private List<DataFile> rows = List.of();
    private List<DeleteFile> deletes = List.of();
    private long appliedLetters;
    private long replacedRows;

    /** Why records of a partition that are not dead letters were left as they are. */
    record Omission(int partition, String reason) {}

    /** What is held in memory until {@link #finish}. */
    private final class Writing {
        final GrowingTable columns = new GrowingTable(table, Arrangement.NONE);
        final RowConverter converter = new RowConverter(columns, decoders, isDebezium);
        final Upserts upserts = new Upserts(true, Optional.empty());
        final List<KeyEvent> events = new ArrayList<>();
        final List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = new ArrayList<>();
        long recordBytes;
    }

    /** @param table has the current snapshot, and all columns that the records need */
    RepairedKeys(Table table, Decoders decoders, boolean isDebezium, Predicate<RowPlace> isLetter) {
        this.table = table;
        this.decoders = decoders;
        this.isDebezium = isDebezium;
        this.isLetter = isLetter;
        writing = new Writing();
    }

    void add(KeyOutcome outcome, KeySpill spill, String topic) {
        Writing open = Objects.requireNonNull(writing);
        outcome.failed().forEach((event, reason) -> omit(event.place(), reason));
        List<KeyEvent> applied = outcome.applied();
        replacedRows += applied.isEmpty() ? 0 : outcome.rowCount();
        for (KeyEvent event : applied) {
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record = spill.record(topic, event);
            open.events.add(event);
            open.records.add(record);
            open.recordBytes += record.serializedKeySize() + (long) record.serializedValueSize();
            appliedLetters += event.kind() != KeyEvent.Kind.DEPARTURE && isLetter.test(event.place()) ? 1 : 0;
        }
        if (open.records.size() >= RECORDS_AT_A_TIME || open.recordBytes >= BYTES_AT_A_TIME) {
            convert(open);
        }
    }

    private void omit(RowPlace place, String reason) {
        if (isLetter.test(place)) {
            keptLetters.put(place, reason);
        } else {
            omissions.merge(new Omission(place.partition(), reason), 1L, Long::sum);
        }
    }

    private void convert(Writing open) {
        Iterator<KeyEvent> events = open.events.iterator();
        for (ConvertedRecord converted : open.converter.convert(open.records)) {
            RowChange change = converted.change();
            if (change == null || open.columns.change().isPresent()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The record at offset " + converted.record().offset() + " in partition "
                                + converted.record().partition()
                                + " converts differently than a moment ago, so nothing was"
                                + " changed; retry the operation. " + converted.reason());
            }
            open.upserts.apply(
                    ofOneKey(events.next(), change), converted.row(), converted.record(), open.converter.layout());
        }
        open.events.clear();
        open.records.clear();
        open.recordBytes = 0;
    }

    /** The other key of a key change has its own outcome. */
    private static RowChange ofOneKey(KeyEvent event, RowChange change) {
        Origin origin = event.origin();
        if (change instanceof RowChange.Write write) {
            return event.kind() == KeyEvent.Kind.DEPARTURE
                    ? new RowChange.Delete(origin, Objects.requireNonNull(write.oldKey()), false, false)
                    : new RowChange.Write(origin, write.key(), null, false, write.unchanged());
        }
        return new RowChange.Delete(origin, ((RowChange.Delete) change).key(), false, false);
    }

    boolean isFull() {
        return Objects.requireNonNull(writing).upserts.isFull();
    }

    /** @param filesId is in the names of the files, and no others may use it */
    void finish(String filesId) {
        Writing open = Objects.requireNonNull(writing);
        convert(open);
        RowFiles files = new RowFiles(filesId);
        UpsertFiles upsertFiles = new UpsertFiles(table, table, open.upserts, filesId);
        upsertFiles.writeRows(files, partition -> true).keySet().forEach(record -> {
            RowPlace place = KeyHistory.place(record);
            appliedLetters -= isLetter.test(place) ? 1 : 0;
            omit(place, KeyOutcome.NO_ROW);
        });
        rows = files.finish();
        deletes = upsertFiles.writeDeletes().stream().toList();
        writing = null;
    }

    /** Deletes the files, which must not be in the table. */
    void discard() {
        rows.forEach(file -> table.io().deleteFile(file.location()));
        deletes.forEach(file -> table.io().deleteFile(file.location()));
    }

    List<DataFile> rows() {
        return rows;
    }

    List<DeleteFile> deletes() {
        return deletes;
    }

    /** The selected dead letters that remain, with the reasons. */
    Map<RowPlace, String> keptLetters() {
        return keptLetters;
    }

    Map<Omission, Long> omissions() {
        return omissions;
    }

    long appliedLetters() {
        return appliedLetters;
    }

    long replacedRows() {
        return replacedRows;
    }
}
