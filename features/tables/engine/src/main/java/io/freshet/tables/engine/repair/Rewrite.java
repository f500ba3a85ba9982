// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.WrongColumn;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.SchemaChange;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.maintenance.ColumnIdCheck;
import io.freshet.tables.engine.retype.ColumnChange;
import io.freshet.tables.engine.retype.ColumnSurvey;
import io.freshet.tables.engine.retype.WrongColumns;
import io.freshet.tables.engine.rows.PartitionRows;
import io.freshet.tables.engine.rows.RowScan;
import io.freshet.tables.engine.settings.BadRecords;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.settings.TableMode;
import io.freshet.tables.engine.topic.TimeOrderedLog;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateProperties;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Re-creates all rows of a table with the current type mapping and settings, and replaces the columns whose types are wrong. It builds a
 * draft while publishers continue, and installs it in one commit, so it can be killed at any time. Used by one thread.
 */
public final class Rewrite {
    private static final int DRAFTS = 3;

    /** Attempts to commit at the offsets of the publisher. Later attempts commit at the offsets of the draft. */
    private static final int EXACT_ATTEMPTS = 3;

    private static final int ATTEMPTS = 20;

    private final Table table;
    private final DeadLetterTable letterTable;
    private final DeadLetters letters;
    private final PublishSettings settings;
    private final BadRecords badRecords;
    private final Randomness randomness;
    private final Corrector corrector;

    /**
     * What the user has confirmed.
     *
     * @param deadLetters rows may become dead letters
     * @param loss rows of an upsert table may be discarded if their key cannot be converted and the topic has deleted their record,
     *     and outdated rows may return
     * @param skipped records that were skipped may become rows
     */
    public record Accepted(boolean deadLetters, boolean loss, boolean skipped) {}

    /**
     * @param records that the topic still has
     * @param keptRows rows whose records the topic has deleted
     * @param skipped offsets that were skipped
     */
    public record Plan(List<WrongColumn> columns, long records, long keptRows, long skipped) {}

    /**
     * @param oldColumns the new columns with the values of kept rows that could not be converted
     * @param rows in the table, including {@code keptRows}
     * @param discardedRows see {@link Accepted#loss}
     */
    public record Done(
            List<WrongColumn> columns,
            List<String> oldColumns,
            long rows,
            long keptRows,
            long discardedRows,
            long deadLetters) {}

    /** @param settings of the topic, by the names in {@link RowSettings}; the table's own formats and mode are the defaults */
    public Rewrite(
            Warehouse warehouse, String topic, TableName name, Map<String, String> settings, Randomness randomness) {
        this(warehouse, topic, name, settings, randomness, UnaryOperator.identity());
    }

    /** @param withRegistry adds the way to the built-in registry; see {@link PublishSettings#withBuiltIn} */
    public Rewrite(
            Warehouse warehouse,
            String topic,
            TableName name,
            Map<String, String> settings,
            Randomness randomness,
            UnaryOperator<PublishSettings> withRegistry) {
        table = warehouse.open(name);
        letterTable = Tables.letters(warehouse, name);
        letters = new DeadLetters(letterTable);
        this.randomness = randomness;
        corrector = new Corrector(table, letters, randomness);
        Map<String, String> all = new HashMap<>(PublishSettings.of(table));
        all.putAll(settings);
        badRecords = RowSettings.of(all).badRecords();
        // The draft's dead letters show which rows would be lost, whatever the policy.
        all.remove(RowSettings.ERRORS);
        all.remove(RowSettings.LAG_MS);
        all.remove(RowSettings.DELETES); // a draft deletes by keys, and the table adopts no delete files
        this.settings = withRegistry.apply(
                PublishSettings.of(topic, name, all).endingWhenCaughtUp(true).acceptingLoss(true));
        Tables.requireCompatible(this.settings, table);
    }

    /** Reads the topic and the table, and changes nothing. Empty if it was stopped. */
    public Optional<Plan> plan(TopicLog log, BooleanSupplier isStopped) {
        return SchemaChange.retryingConflicts(() -> survey(log, isStopped));
    }

    private Optional<Plan> survey(TopicLog log, BooleanSupplier isStopped) {
        Optional<StreamHead> head = new CommitStream(table).read().head();
        if (head.isEmpty()) {
            return Optional.of(new Plan(WrongColumns.of(table, settings.rows()), 0, 0, 0));
        }
        ColumnIdCheck.of(table).requireReadable();
        PublishedLog published = published(log, head.get(), _ -> false);
        ColumnSurvey survey = ColumnSurvey.of(table, settings.rows());
        long[] records = new long[1];
        boolean isRead = published.readAll(
                some -> {
                    records[0] += some.size();
                    survey.add(some);
                },
                isStopped);
        if (!isRead || !addPending(survey, log, head.get(), isStopped)) {
            return Optional.empty();
        }
        long kept = RowScan.of(table, place -> !published.wasRead(place)).values().stream()
                .mapToLong(PartitionRows::count)
                .sum();
        return Optional.of(new Plan(
                describe(changes(survey, head.get())), records[0], kept, sum(head.get(), PartitionProgress::skipped)));
    }

    /**
     * Runs until the commit. It leaves the table unchanged if it fails or is stopped, and supersedes another rewrite or backfill.
     *
     * @param listener receives progress messages
     * @return empty if it was stopped
     */
    public Optional<Done> run(TopicLog log, Accepted accepted, BooleanSupplier isStopped, Consumer<String> listener) {
        if (new CommitStream(table).read().head().isEmpty()) {
            List<WrongColumn> columns = WrongColumns.of(table, settings.rows());
            UpdateProperties update = table.updateProperties();
            TypeMapping.V2.properties().forEach(update::set);
            update.commit();
            return Optional.of(new Done(columns, List.of(), 0, 0, 0, 0));
        }
        StreamHead head = corrector.begin().head().orElseThrow();
        if (!estimatesSkips()) {
            requireAcceptedSkips(sum(head, PartitionProgress::skipped), accepted);
        }
        Backfill.abort(table, letterTable);
        Claim claim = Claim.take(table, randomness.nextUuid().toString());
        try {
            for (int draft = 0; draft < DRAFTS && !isStopped.getAsBoolean(); draft++) {
                Optional<Done> done =
                        SchemaChange.retryingConflicts(() -> attempt(log, claim, accepted, isStopped, listener));
                if (done.isPresent()) {
                    return done;
                }
            }
        } finally {
            new CommitPriority(table).end();
            LeftoverFiles.clear(table, letterTable.find(), claim);
        }
        if (isStopped.getAsBoolean()) {
            return Optional.empty();
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The rows or columns of " + table.name()
                        + " are being modified concurrently; pause the table and retry");
    }

    /** Such a table has skipped offsets without a seek, so only the draft shows whether any become rows. */
    private boolean estimatesSkips() {
        return badRecords == BadRecords.skip
                || !Erasures.of(table).coversNothing()
                || (settings.rows().envelope() == Envelope.debezium
                        && settings.rows().mode() == TableMode.append);
    }

    private void requireAcceptedSkips(long skipped, Accepted accepted) {
        if (skipped > 0 && !accepted.skipped()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    skipped
                            + " offsets were skipped, and a rewrite publishes those that the topic still has, so nothing"
                            + " was changed. Confirm with --include-skipped");
        }
    }

    /** Empty if it was stopped, or if the draft is outdated. */
    private Optional<Done> attempt(
            TopicLog log, Claim claim, Accepted accepted, BooleanSupplier isStopped, Consumer<String> listener) {
        StreamHead first = corrector.begin().head().orElseThrow();
        listener.accept("Reading the topic to find the column types");
        ColumnSurvey survey = ColumnSurvey.of(table, settings.rows());
        if (!published(log, first, _ -> false).readAll(survey::add, isStopped)
                || !addPending(survey, log, first, isStopped)) {
            return Optional.empty();
        }
        TablePosition planned = corrector.begin();
        StreamHead head = planned.head().orElseThrow();
        List<ColumnChange> changes = changes(survey, head);
        RemovedRecords removed = RemovedRecords.of(corrector, planned, 0);
        OrphanedUpdates orphaned = new OrphanedUpdates(table, letters);
        PublishedLog records = published(log, head, record -> removed.omits(record) || orphaned.contains(record));
        RewriteDraft draft = new RewriteDraft(table, planned, records, removed, settings, claim.id());
        listener.accept("Writing the new rows");
        if (!draft.build(survey, changes, isStopped, rows -> listener.accept("Converted " + rows + " records"))) {
            return Optional.empty();
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (attempt > 0) {
                new CommitPriority(table).request();
            }
            TablePosition now = corrector.begin();
            if (Correction.isIn(table, claim.id())) {
                throw new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "The rewrite of " + table.name() + " was committed despite an error of the catalog; check the"
                                + " table with freshet table verify");
            }
            orphaned.update();
            if (!draft.isUsable(table) || (attempt < EXACT_ATTEMPTS && !draft.catchUp(now, isStopped))) {
                return Optional.empty();
            }
            RewriteDraft.Rows rows = draft.rows();
            if (attempt >= EXACT_ATTEMPTS) {
                now = corrector.begin();
                if (!draft.isUsable(table) || !draft.hasRemainingRecords(log)) {
                    return Optional.empty();
                }
            }
            RewriteCounts counts = new RewriteCounts(
                    draft, letters, badRecords == BadRecords.skip, claim.id() + "-" + randomness.nextUuid());
            StreamHead to = counts.head(now.head().orElseThrow(), claim.id());
            requireAccepted(accepted, rows, counts);
            if (estimatesSkips()) {
                requireAcceptedSkips(counts.publishedSkips(to), accepted);
            }
            if (draft.commit(claim).commit(table, now, to)) {
                corrector.settleSoon(new TablePosition(Optional.of(to), null));
                draft.deleteUnusedFiles();
                return Optional.of(new Done(
                        describe(changes),
                        draft.oldColumns(),
                        rows.files().stream().mapToLong(DataFile::recordCount).sum(),
                        rows.countKept(),
                        rows.discarded(),
                        sum(to, PartitionProgress::deadLetters)));
            }
        }
        return Optional.empty();
    }

    /** Adds the records that may become rows after the rewrite; returns false if it was stopped. */
    private boolean addPending(ColumnSurvey survey, TopicLog log, StreamHead head, BooleanSupplier isStopped) {
        letterTable
                .find()
                .ifPresent(found ->
                        DeadLetterFilter.ALL.read(found, head.topic(), letter -> survey.addSchemaOf(letter.record())));
        if (badRecords != BadRecords.halt) {
            return true;
        }
        Map<Integer, PartitionProgress> unpublished = new HashMap<>();
        log.ranges().forEach((partition, range) -> {
            long next = head.partitions()
                    .getOrDefault(partition, PartitionProgress.at(0))
                    .next();
            unpublished.put(partition, PartitionProgress.at(next).skippingTo(range.end()));
        });
        return new PublishedLog(log, unpublished).readAll(some -> some.forEach(survey::addSchemaOf), isStopped);
    }

    private static void requireAccepted(Accepted accepted, RewriteDraft.Rows rows, RewriteCounts counts) {
        if (counts.demotedRows() > 0 && !accepted.deadLetters()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    counts.demotedRows() + " records that are currently rows would become dead letters, so nothing was"
                            + " changed. " + counts.firstReason() + ". Fix the topic configuration first, or confirm"
                            + " with --accept-dead-letters");
        }
        if (counts.outdatedRows() > 0 && !accepted.loss()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    counts.outdatedRows()
                            + " rows that were already replaced or deleted would return, so nothing was changed."
                            + " This happens if records with the same key are in several partitions. Retry after the topic has"
                            + " deleted the outdated records, or confirm with --accept-loss");
        }
        if (rows.discarded() > 0 && !accepted.loss()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    rows.discarded() + " rows have a key that cannot be converted to its new type, and the topic has"
                            + " deleted their records, so nothing was changed. Produce these records again, for example"
                            + " with a snapshot of the database, and then discard the old rows with --accept-loss");
        }
    }

    private PublishedLog published(TopicLog log, StreamHead head, Predicate<ConsumerRecord<?, ?>> isOmitted) {
        if (!log.identity().id().equals(head.topicId())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + table.name() + " belongs to topic " + head.topic() + " with ID " + head.topicId()
                            + ", not to " + log.identity().name() + " with ID "
                            + log.identity().id());
        }
        return new PublishedLog(TimeOrderedLog.of(table, log), head.partitions(), isOmitted);
    }

    private List<ColumnChange> changes(ColumnSurvey survey, StreamHead head) {
        if (!survey.hasRows() && TypeMapping.of(table) == TypeMapping.V1 && sum(head, PartitionProgress::rows) > 0) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The topic has no valid published record that shows the right column types of " + table.name()
                            + survey.firstReason()
                                    .map(reason -> " (" + reason + ")")
                                    .orElse("")
                            + "; retry after the next record is published");
        }
        Map<String, ColumnChange> changes = new TreeMap<>();
        survey.changes(table).forEach(change -> changes.put(change.name(), change));
        WrongColumns.declared(table, settings.rows()).forEach(change -> changes.put(change.name(), change));
        return List.copyOf(changes.values());
    }

    private static List<WrongColumn> describe(List<ColumnChange> changes) {
        return changes.stream().map(ColumnChange::describe).toList();
    }

    private static long sum(StreamHead head, ToLongFunction<PartitionProgress> count) {
        return head.partitions().values().stream().mapToLong(count).sum();
    }
}
