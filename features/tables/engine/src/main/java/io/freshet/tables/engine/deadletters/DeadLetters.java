// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.RowRemoval;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.parquet.ParquetUtil;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * Writes each dead letter of a table exactly once. A commit cannot span two tables, so the main table is authoritative: its commit
 * references a durable file of dead letters and records their total count. {@link #settle} then brings the dead-letter table to that state.
 * The next publisher also calls it, in case it did not complete. Not thread-safe.
 */
public final class DeadLetters {
    private static final int MAX_ATTEMPTS = 50;

    private final DeadLetterTable tables;
    private @Nullable Table table;
    private String settled = "";

    public DeadLetters(DeadLetterTable tables) {
        this.tables = tables;
    }

    /** The highest epoch that has written letters; 0 if there are none. */
    public long epoch() {
        return find().flatMap(found -> new CommitStream(found).resume().head())
                .map(StreamHead::epoch)
                .orElse(0L);
    }

    private Optional<Table> find() {
        if (table == null) {
            table = tables.find().orElse(null);
        }
        return Optional.ofNullable(table);
    }

    private Table openOrCreate() {
        return find().orElseGet(() -> {
            Table created = tables.openOrCreate();
            table = created;
            return created;
        });
    }

    /** A file for the letters of a commit. */
    public DeadLetterFile newFile(String commitId) {
        return new DeadLetterFile(openOrCreate(), commitId);
    }

    /** A commit names one file of letters. Returns that file for the files of several writers, which it replaces. */
    public Optional<String> merge(String commitId, List<String> locations) {
        if (locations.size() <= 1) {
            return locations.stream().findFirst();
        }
        DeadLetterFile merged = newFile(commitId);
        try {
            locations.forEach(location -> merged.copy(openOrCreate().io().newInputFile(location)));
        } catch (RuntimeException e) {
            merged.discard();
            throw e;
        }
        String location = merged.finish();
        locations.forEach(this::delete);
        return Optional.of(location);
    }

    /** Deletes a file of letters, which no commit may have named. */
    public void delete(String location) {
        openOrCreate().io().deleteFile(location);
    }

    /**
     * Makes the letters those that {@code head} has counted. Does nothing if it is not the newest commit of {@code main} any more: the
     * letters of later commits would look like those of a rollback.
     *
     * @param commitId for a commit that takes letters back, and for the names of files; new for each call
     */
    public void settle(CommitStream main, StreamHead head, String commitId) {
        Map<Integer, PartitionProgress> wanted = head.deadLetterProgress();
        if (settled.equals(head.commitId()) || (wanted.isEmpty() && find().isEmpty())) {
            return;
        }
        Table letters = openOrCreate();
        CommitStream stream = new CommitStream(letters);
        boolean isDone = false;
        int attempts = 0;
        while (!isDone) {
            attempts++;
            if (attempts > MAX_ATTEMPTS) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The dead-letter table " + letters.name()
                                + " is being modified concurrently; retry the operation");
            }
            TablePosition position = stream.read();
            position.head().ifPresent(found -> requireSameTopic(letters, found, head));
            Map<Integer, PartitionProgress> found =
                    position.head().map(StreamHead::partitions).orElse(Map.of());
            if (isSame(found, wanted)) {
                isDone = true;
            } else if (hasMoved(main, head)) {
                return;
            } else if (isWithin(found, wanted)) {
                // A missing file means that the dead letters were deleted together with their table.
                isDone = (head.deadLetters().isEmpty() && head.withdrawn().isEmpty())
                        || follow(stream, letters, position, head, commitId + "-" + attempts);
            } else {
                StreamHead back = next(position, head, commitId);
                isDone = stream.commit(position, back, asBefore(wanted, letters, commitId + "-" + attempts))
                        .isPresent();
            }
        }
        settled = head.commitId();
    }

    /** Call this after reading the dead letters. If they change later, the commit to their table is rejected. */
    private static boolean hasMoved(CommitStream main, StreamHead head) {
        return main.peek()
                .filter(newest -> !newest.commitId().equals(head.commitId()))
                .isPresent();
    }

    /** Only the main table fences. A rollback lowers its epoch, and the letters then keep their own. */
    private static StreamHead next(TablePosition letters, StreamHead main, String commitId) {
        StreamHead owner =
                letters.head().filter(own -> own.epoch() >= main.epoch()).orElse(main);
        return new StreamHead(
                main.topic(), main.topicId(), owner.epoch(), owner.writer(), commitId, main.deadLetterProgress());
    }

    private static void requireSameTopic(Table letters, StreamHead found, StreamHead head) {
        if (!found.topicId().equals(head.topicId())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + letters.name() + " contains dead letters of another topic with ID " + found.topicId()
                            + "; rename or drop it, or publish to another table with --table");
        }
    }

    private static boolean isSame(Map<Integer, PartitionProgress> found, Map<Integer, PartitionProgress> wanted) {
        return isWithin(found, wanted) && isWithin(wanted, found);
    }

    /** Whether {@code all} came later than {@code some}, or is the same. */
    public static boolean isWithin(Map<Integer, PartitionProgress> some, Map<Integer, PartitionProgress> all) {
        return some.entrySet().stream().allMatch(entry -> {
            PartitionProgress one = entry.getValue();
            PartitionProgress other = all.getOrDefault(entry.getKey(), PartitionProgress.at(0));
            return one.withdrawn() <= other.withdrawn()
                    && one.rows() + one.withdrawn() <= other.rows() + other.withdrawn();
        });
    }

    /** Whether the table of letters is as {@code head} has counted them; if not, {@link #settle} makes it so. */
    public boolean isSettled(StreamHead head) {
        Map<Integer, PartitionProgress> found = find().flatMap(table -> new CommitStream(table).peek())
                .map(StreamHead::partitions)
                .orElse(Map.of());
        return isSame(found, head.deadLetterProgress());
    }

    /** The letters that {@code head} has counted, without those that a user has deleted. Reads only metadata. */
    public long remaining(StreamHead head) {
        long counted = count(head.deadLetterProgress());
        Table letters = counted == 0 ? null : find().orElse(null);
        if (letters == null) {
            return 0;
        }
        Optional<StreamHead> written = CommitStream.recorded(letters);
        Snapshot snapshot = letters.currentSnapshot();
        if (snapshot == null) {
            return head.deadLetters().isPresent() ? counted : 0;
        }
        long stored = PropertyUtil.propertyAsLong(snapshot.summary(), SnapshotSummary.TOTAL_RECORDS_PROP, counted)
                - PropertyUtil.propertyAsLong(snapshot.summary(), SnapshotSummary.TOTAL_POS_DELETES_PROP, 0);
        long unsettled = written.map(own -> counted - count(own.partitions())).orElse(0L);
        return Math.max(0, stored + unsettled);
    }

    /** Whether dead letters that {@code head} has counted may have been deleted. Reads only metadata. */
    public boolean mayLackSome(StreamHead head) {
        long counted = count(head.deadLetterProgress());
        Optional<Table> letters = counted == 0 ? Optional.empty() : find();
        Map<Integer, PartitionProgress> written = letters.flatMap(found -> new CommitStream(found).peek())
                .map(StreamHead::partitions)
                .orElse(Map.of());
        boolean isInFlight = (head.deadLetters().isPresent() || head.withdrawn().isPresent())
                && !isWithin(head.deadLetterProgress(), written);
        boolean hasKeyDeletes = letters.map(Table::currentSnapshot)
                .filter(snapshot ->
                        PropertyUtil.propertyAsLong(snapshot.summary(), SnapshotSummary.TOTAL_EQ_DELETES_PROP, 0) > 0)
                .isPresent();
        return counted > 0 && !isInFlight && (hasKeyDeletes || remaining(head) < counted);
    }

    private static long count(Map<Integer, PartitionProgress> partitions) {
        return partitions.values().stream().mapToLong(PartitionProgress::rows).sum();
    }

    /** The table of letters; empty if there never were some. */
    public Optional<Table> table() {
        return find();
    }

    /** A file that names letters which a commit takes back; returns where it is. */
    public String withdraw(String commitId, Set<RowPlace> places) {
        return WithdrawnDeadLetters.write(openOrCreate(), commitId, places);
    }

    /** Withdraws and adds dead letters according to {@code head}. */
    private static boolean follow(
            CommitStream stream, Table letters, TablePosition position, StreamHead head, String filesId) {
        // Reuse the ID of the commit that counted them, so that this is idempotent across writers and retries. A new ID
        // is needed if that commit has been undone since, because the main table was rolled back and then forward.
        String commitId = stream.contains(head.commitId()) ? filesId : head.commitId();
        StreamHead to = next(position, head, commitId);
        List<DataFile> added = new ArrayList<>();
        head.deadLetters()
                .ifPresent(location -> added.add(
                        commitId.equals(filesId)
                                ? copy(letters, location, filesId + "-again")
                                : file(letters, location)));
        if (head.withdrawn().isEmpty() || position.snapshotId() == null) {
            return stream.commit(position, to, TableChange.adding(added)).isPresent();
        }
        Set<RowPlace> gone = WithdrawnDeadLetters.read(letters, head.withdrawn().get());
        RowRemoval removal = new RowRemoval(letters, filesId);
        removal.run(0, Long.MAX_VALUE, gone::contains, (place, digest) -> {});
        added.addAll(removal.kept());
        Correction correction = new Correction(Map.of(), position.snapshotId(), Optional.empty());
        TableChange change = TableChange.correcting(Optional.empty(), added, removal.removed(), correction);
        boolean isTaken = stream.commit(position, to, change).isPresent();
        if (!isTaken) {
            removal.discard();
        }
        return isTaken;
    }

    /** Iceberg deletes a file when the snapshot that removed it expires, even if a later one has added it again. */
    private static DataFile copy(Table letters, String location, String fileId) {
        DeadLetterFile copy = new DeadLetterFile(letters, fileId);
        copy.copy(letters.io().newInputFile(location));
        return file(letters, copy.finish());
    }

    private static DataFile file(Table letters, String location) {
        InputFile input = letters.io().newInputFile(location);
        return DataFiles.builder(PartitionSpec.unpartitioned())
                .withInputFile(input)
                .withFormat(FileFormat.PARQUET)
                .withMetrics(ParquetUtil.fileMetrics(input, MetricsConfig.forTable(letters)))
                .build();
    }

    /** The main table was rolled back: the letters since will come again, and those that were taken back since are there again. */
    private static TableChange asBefore(Map<Integer, PartitionProgress> wanted, Table letters, String filesId) {
        Long current = letters.currentSnapshot().snapshotId();
        Map<String, DataFile> now = filesAt(letters, current);
        Map<String, DataFile> then = new HashMap<>();
        if (!wanted.isEmpty()) {
            then.putAll(filesAt(letters, snapshotOf(wanted, letters)));
        }
        List<DataFile> added = new ArrayList<>();
        then.keySet().stream()
                .filter(location -> !now.containsKey(location))
                .forEach(location -> added.add(copy(letters, location, filesId + "-" + added.size())));
        List<DataFile> removed = new ArrayList<>(now.values());
        removed.removeIf(file -> then.containsKey(file.location()));
        return TableChange.correcting(
                Optional.empty(), added, removed, new Correction(Map.of(), current, Optional.empty()));
    }

    private static long snapshotOf(Map<Integer, PartitionProgress> wanted, Table letters) {
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(letters)) {
            if (StreamHead.of(snapshot)
                    .filter(head -> isSame(head.partitions(), wanted))
                    .isPresent()) {
                return snapshot.snapshotId();
            }
        }
        throw new FreshetException(
                ErrorKind.INVALID,
                "The table " + letters.name()
                        + " contains dead letters from after the rollback point of its main table and has "
                        + "no earlier snapshot. Rename it; new dead letters are then written to a new table");
    }

    private static Map<String, DataFile> filesAt(Table letters, long snapshotId) {
        Map<String, DataFile> files = new HashMap<>();
        try (CloseableIterable<FileScanTask> tasks =
                letters.newScan().useSnapshot(snapshotId).planFiles()) {
            tasks.forEach(task -> files.put(task.file().location(), task.file()));
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read the files of " + letters.name() + ": " + e.getMessage(), e);
        }
        return files;
    }
}
