// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.Columns;
import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.JsonColumns;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.RewriteCommit;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetterLayout;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.formats.ExcludedValues;
import io.freshet.tables.engine.retype.ColumnChange;
import io.freshet.tables.engine.retype.ColumnSurvey;
import io.freshet.tables.engine.retype.Retyping;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.RowKeys;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.Truncation;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The rows of a rewritten table. An ordinary publisher writes the topic's records to a draft table, and the rows whose records the topic has
 * deleted are copied from the real table. An upsert draft starts with all old rows, because a change event may omit unchanged values.
 * Used by one thread.
 */
final class RewriteDraft {
    private final TablePosition planned;
    private final TableMetadata plannedMetadata;
    private final Schema oldSchema;
    private final Table real;
    private final PublishedLog log;
    private final RemovedRecords removed;
    private final PublishSettings settings;
    private final DraftTable draft;
    private final DraftTable letters;
    private final boolean isUpsert;
    private final RecordSet oldRows = new RecordSet();

    /** Files with copies of old rows. */
    private final Set<String> copies = new HashSet<>();

    private final List<DataFile> keptFiles = new ArrayList<>();
    private final Map<Integer, ProgressChange> keptRows = new HashMap<>();

    /** The real table's commit that the draft has reached. */
    private StreamHead reached;

    private @Nullable Retyping retyping;
    private @Nullable Rows rows;

    /**
     * @param kept by partition, the rows whose records the topic has deleted
     * @param discarded such rows that have no key any more
     * @param promoted of an upsert table, the published records that are rows only in the draft
     */
    record Rows(List<DataFile> files, Map<Integer, ProgressChange> kept, long discarded, RecordSet promoted) {
        long countKept() {
            return kept.values().stream().mapToLong(ProgressChange::rows).sum();
        }
    }

    /** @param id is in the names of all files */
    RewriteDraft(
            Table real,
            TablePosition planned,
            PublishedLog log,
            RemovedRecords removed,
            PublishSettings settings,
            String id) {
        this.real = DraftTable.copy(real).table(); // a refresh can remove the planned snapshot
        this.planned = planned;
        this.log = log;
        this.removed = removed;
        this.settings = settings;
        plannedMetadata = TopicBinding.metadata(real);
        oldSchema = real.schema();
        reached = planned.head().orElseThrow();
        isUpsert = KeyColumns.of(real).isPresent();
        draft = DraftTable.emptyCopy(real, id);
        letters = DraftTable.create(real, DeadLetterLayout.schema(), Map.of(), id + "-letters");
    }

    /** Returns false if it was stopped, or if the planned snapshot is gone. */
    boolean build(ColumnSurvey survey, List<ColumnChange> changes, BooleanSupplier isStopped, LongConsumer listener) {
        if (real.snapshot(Objects.requireNonNull(planned.snapshotId())) == null) {
            return false;
        }
        retyping = new Retyping(draft, survey, changes, ConfiguredArrangement.of(settings.rows()));
        UpdateProperties properties = draft.table().updateProperties();
        properties.remove(JsonColumns.MIXED_PROPERTY);
        settings.envelopeProperty().forEach(properties::set);
        DroppedColumns.ofNewRows(real).forEach(properties::set);
        // The draft counts from zero, and the topic may have deleted the event but not all changes that precede it.
        Truncation.of(
                        draft.table(),
                        partition -> reached.partitions()
                                .getOrDefault(partition, PartitionProgress.at(0))
                                .rows())
                .ifPresent(known -> properties.set(Truncation.PROPERTY, new Truncation(known.origin(), 0).text()));
        properties.commit();
        if (isUpsert && RowKeys.of(draft.table()).needsText()) {
            addKeyText();
        }
        Map<Integer, PartitionProgress> starts = new HashMap<>();
        reached.partitions()
                .forEach((partition, progress) -> starts.put(partition, PartitionProgress.at(progress.start())));
        List<DataFile> seed = isUpsert ? copyOldRows(place -> true, (row, digest) -> {}) : List.of();
        seed.forEach(file -> copies.add(file.location()));
        new CommitStream(draft.table())
                .commit(
                        new TablePosition(Optional.empty(), null),
                        new StreamHead(reached.topic(), reached.topicId(), 0, "draft", "draft", starts),
                        TableChange.adding(seed));
        if (!publish(isStopped, listener)) {
            return false;
        }
        if (!isUpsert) {
            keptFiles.addAll(copyOldRows(place -> !log.wasRead(place), (row, digest) -> keep(keptRows, row, digest)));
        }
        return true;
    }

    private void addKeyText() {
        GrowingTable growing = new GrowingTable(draft.table(), Arrangement.NONE);
        Columns columns = RowKeys.withText(RowLayout.of(draft.table()).columns());
        growing.grow(columns.row(), columns.names());
        Transaction transaction = draft.table().newTransaction();
        growing.change().orElseThrow().applyTo(transaction);
        transaction.commitTransaction();
    }

    private Retyping retyping() {
        return Objects.requireNonNull(retyping);
    }

    private List<DataFile> copyOldRows(Predicate<RowPlace> isCopied, ObjLongConsumer<Record> listener) {
        List<FileScanTask> tasks =
                StoredPlaces.files(real.newScan().useSnapshot(Objects.requireNonNull(planned.snapshotId())));
        ExcludedValues excluded = new ExcludedValues(real, Exclusions.of(draft.table()));
        retyping()
                .addColumns(reader -> FileRows.read(real, tasks, oldSchema, old -> {
                    if (isCopied.test(RowPlace.of(old))) {
                        reader.accept(excluded.without(old));
                    }
                }));
        RowFiles files = newFiles();
        FileShape shape = FileShape.of(draft.table());
        RowKeys keys = RowKeys.of(draft.table());
        // A path can match more in the new columns, for example in a struct that has become a map.
        ExcludedValues excludedNow = new ExcludedValues(draft.table(), Exclusions.of(draft.table()));
        FileRows.read(real, tasks, oldSchema, old -> {
            RowPlace place = RowPlace.of(old);
            oldRows.add(place);
            if (isCopied.test(place)) {
                Record row = excludedNow.without(retyping().convert(excluded.without(old), shape.schema()));
                keys.stamp(row);
                listener.accept(row, files.add(draft.table(), shape, row, 0));
            }
        });
        return files.finish();
    }

    private RowFiles newFiles() {
        return new RowFiles(Randomness.secure().nextUuid().toString());
    }

    private void keep(Map<Integer, ProgressChange> kept, Record row, long digest) {
        retyping().keep(row);
        kept.merge(RowPlace.of(row).partition(), new ProgressChange(1, digest, 0, 0, 0, 0, 0), ProgressChange::plus);
    }

    private boolean publish(BooleanSupplier isStopped, LongConsumer listener) {
        DeadLetterTable letterTable = new DeadLetterTable() {
            @Override
            public Optional<Table> find() {
                return Optional.of(letters.table());
            }

            @Override
            public Table openOrCreate() {
                return letters.table();
            }
        };
        Tables.publish(draft.table(), letterTable, log, settings, isStopped, commit -> {
            log.confirm();
            listener.accept(commit.totalRows());
        });
        return !isStopped.getAsBoolean();
    }

    /** Whether only publishers have changed the real table since the draft began, and have not changed its columns. */
    boolean isUsable(Table table) {
        TablePosition position = new TablePosition(Optional.of(reached), null, planned.lastCorrection());
        return Correction.isPublishingOnly(table, position) && RewriteCommit.hasSameDefinition(table, plannedMetadata);
    }

    /** Adds what publishers have committed meanwhile; false if it was stopped, or the topic has already deleted some of it. */
    boolean catchUp(TablePosition position, BooleanSupplier isStopped) {
        StreamHead head = position.head().orElseThrow();
        if (head.partitions().equals(reached.partitions())) {
            return !isStopped.getAsBoolean();
        }
        ProgressChange before = total(progress());
        long expected = total(head.partitions()).countRecords()
                - total(reached.partitions()).countRecords();
        reached = head;
        rows = null;
        log.extendTo(head.partitions());
        if (!publish(isStopped, count -> {})) {
            return false;
        }
        ProgressChange after = total(progress());
        return after.countRecords() - before.countRecords() >= expected;
    }

    private static ProgressChange total(Map<Integer, PartitionProgress> partitions) {
        return partitions.values().stream()
                .map(progress -> ProgressChange.between(PartitionProgress.at(0), progress))
                .reduce(ProgressChange.NONE, ProgressChange::plus);
    }

    /** Whether the publisher could continue from the draft's offsets. */
    boolean hasRemainingRecords(TopicLog topic) {
        return topic.ranges().entrySet().stream().allMatch(range -> {
            PartitionProgress progress = reached.partitions().get(range.getKey());
            return range.getValue().start() <= (progress == null ? 0 : progress.next());
        });
    }

    /** The files that the real table adopts. */
    Rows rows() {
        Rows known = rows;
        if (known == null) {
            List<FileScanTask> tasks =
                    StoredPlaces.files(draft.table().newScan().includeColumnStats());
            known = isUpsert ? withoutReplacedRows(tasks) : appended(tasks);
            rows = known;
        }
        return known;
    }

    private Rows appended(List<FileScanTask> tasks) {
        List<DataFile> files = new ArrayList<>(keptFiles);
        tasks.forEach(task -> files.add(task.file()));
        return new Rows(files, keptRows, 0, new RecordSet());
    }

    /** All files of one commit have the same sequence number, so the draft's delete files would not apply to them. */
    private Rows withoutReplacedRows(List<FileScanTask> tasks) {
        Table table = draft.table();
        RowFiles files = newFiles();
        FileShape shape = FileShape.of(table);
        RowKeys keys = RowKeys.of(table);
        Map<Boolean, List<FileScanTask>> byOrigin = tasks.stream()
                .collect(Collectors.partitioningBy(
                        task -> copies.contains(task.file().location())));
        Map<Integer, ProgressChange> kept = new HashMap<>();
        long[] discarded = new long[1];
        RecordSet promoted = new RecordSet();
        Map<Integer, PartitionProgress> copied = planned.head().orElseThrow().partitions();
        FileRows.read(table, byOrigin.getOrDefault(true, List.of()), shape.schema(), row -> {
            if (log.wasRead(RowPlace.of(row))) {
                return; // its record now has another key, or is a dead letter
            }
            if (keys.keyOf(row) == null || hasOldKey(keys, row)) {
                discarded[0]++;
            } else {
                files.add(table, shape, row, 0);
                keep(kept, row, 0);
            }
        });
        FileRows.read(table, byOrigin.getOrDefault(false, List.of()), shape.schema(), row -> {
            if (removed.wasRow(Origin.of(row))) {
                return;
            }
            RowPlace place = RowPlace.of(row);
            PartitionProgress progress = copied.get(place.partition());
            if (progress != null && place.offset() < progress.next() && !wasRow(place)) {
                promoted.add(place);
            }
            retyping().keep(row);
            files.add(table, shape, row, 0);
        });
        return new Rows(files.finish(), kept, discarded[0], promoted);
    }

    /** A key that is a struct is incomplete if one of its fields could not be converted. */
    private boolean hasOldKey(RowKeys keys, Record row) {
        return keys.paths().stream().anyMatch(path -> {
            Object value = row;
            for (NestedField column : path) {
                value = value == null ? null : ((Record) value).getField(column.name());
            }
            return retyping().hasOldValues(value);
        });
    }

    /** The draft's own counts, without kept rows. */
    Map<Integer, PartitionProgress> progress() {
        return new CommitStream(draft.table()).read().head().orElseThrow().partitions();
    }

    /** The real table's counts at the same offsets. */
    Map<Integer, PartitionProgress> oldProgress() {
        return reached.partitions();
    }

    /** Whether the draft has converted the record, or leaves it to the publisher. */
    boolean supersedes(RowPlace place) {
        PartitionProgress progress = reached.partitions().get(place.partition());
        return progress == null || place.offset() >= progress.next() || log.wasRead(place);
    }

    boolean wasRow(RowPlace place) {
        return oldRows.contains(place);
    }

    /** Whether the real table had replaced or deleted the row of a record, given that the record was not a dead letter. */
    boolean wasReplaced(RowPlace place) {
        PartitionProgress progress = planned.head().orElseThrow().partitions().get(place.partition());
        return progress != null
                && place.offset() < progress.next()
                && progress.skipped() + progress.lost() == 0
                && !wasRow(place);
    }

    boolean isUpsert() {
        return isUpsert;
    }

    void readLetters(Consumer<DeadLetter> reader) {
        DeadLetterFilter.ALL.read(letters.table(), reached.topic(), letter -> {
            if (!isUpsert || !removed.mayHaveBeenRemoved(letter.record())) {
                reader.accept(letter);
            }
        });
    }

    List<String> oldColumns() {
        return retyping().oldColumns();
    }

    RewriteCommit commit(Claim claim) {
        return new RewriteCommit(plannedMetadata, retyping().finish(), rows().files(), Optional.of(claim));
    }

    /** After the commit. Files that remain are orphans, which maintenance deletes. */
    void deleteUnusedFiles() {
        try {
            draft.deleteFilesExcept(
                    rows().files().stream().map(DataFile::location).collect(Collectors.toSet()));
            letters.deleteFilesExcept(Set.of());
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(RewriteDraft.class)
                    .info("Failed to delete the temporary files of the rewrite of {}: {}", real.name(), e.toString());
        }
    }
}
