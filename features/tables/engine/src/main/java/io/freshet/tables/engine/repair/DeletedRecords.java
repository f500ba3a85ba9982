// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.RowDigest;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableScan;

/** The records whose rows some snapshots have deleted. It reads the files that they have changed, and the offsets of the others. */
final class DeletedRecords {
    private final Table table;
    private final List<FileScanTask> changed = new ArrayList<>();
    private final RecordSet records = new RecordSet();

    /** @param snapshots the oldest first. The table must have their parents. A row that the last one has is not deleted */
    DeletedRecords(Table table, List<Snapshot> snapshots, Predicate<RowPlace> isCounted) {
        this.table = table;
        snapshots.forEach(this::addChangedFiles);
        LongSummaryStatistics offsets = new LongSummaryStatistics();
        StoredPlaces.read(table, changed, place -> {
            if (isCounted.test(place)) {
                records.add(place);
                offsets.accept(place.offset());
            }
        });
        if (offsets.getCount() > 0) {
            TableScan after = table.newScan().useSnapshot(snapshots.getLast().snapshotId());
            StoredPlaces.read(after, offsets.getMin(), offsets.getMax() + 1, records::remove);
        }
    }

    private void addChangedFiles(Snapshot snapshot) {
        Set<String> after = files(snapshot.snapshotId()).stream()
                .map(DeletedRecords::identity)
                .collect(Collectors.toSet());
        files(Objects.requireNonNull(snapshot.parentId())).stream()
                .filter(file -> !after.contains(identity(file)))
                .forEach(changed::add);
    }

    private List<FileScanTask> files(long snapshotId) {
        return StoredPlaces.files(table.newScan().useSnapshot(snapshotId));
    }

    /** A data file with its delete files. */
    private static String identity(FileScanTask file) {
        return file.file().location()
                + file.deletes().stream().map(DeleteFile::location).sorted().toList();
    }

    RecordSet records() {
        return records;
    }

    /** Passes the digest of each deleted row, in its oldest version, to {@code reader}. */
    void readDigests(ObjLongConsumer<RowPlace> reader) {
        boolean hasFields = RowLayout.of(table).value().hasColumns();
        RecordSet seen = new RecordSet();
        FileRows.read(table, changed, table.schema(), row -> {
            RowPlace place = RowPlace.of(row);
            if (records.contains(place) && !seen.contains(place)) {
                seen.add(place);
                reader.accept(place, RowDigest.of(row, hasFields));
            }
        });
    }
}
