// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.batch.Trial;
import io.freshet.tables.engine.columns.SchemaChange;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.Marks;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.iceberg.Table;

/**
 * Republishes a range of a topic. Rows are rebuilt from the log with the current settings, and one commit replaces the old rows and their
 * counts. Publishers continue concurrently, and the process may be killed at any time. Not thread-safe.
 */
public final class Backfill {
    private static final int ATTEMPTS = 5;

    private final Table table;
    private final DeadLetterTable letterTable;
    private final DeadLetters letters;
    private final RowSettings settings;
    private final Randomness randomness;
    private final Corrector corrector;
    private boolean acceptsDeadLetters;
    private boolean restoresErased;

    /** How far it is, in offsets. */
    public record Progress(long done, long all) {}

    /**
     * What a backfill has done.
     *
     * @param ranges that were replaced, by partition. They begin and end where commits of publishers did
     * @param replaced rows that were there before
     * @param lost records that were in the table's count, and are neither in the topic nor in the table any more
     * @param stay how many records were left as they are, by the reason
     */
    public record Done(
            Map<Integer, OffsetRange> ranges,
            long rows,
            long replaced,
            long deadLetters,
            long skipped,
            long lost,
            Map<String, Long> stay) {}

    public Backfill(Table table, DeadLetterTable letters, RowSettings settings, Randomness randomness) {
        this.table = table;
        this.letterTable = letters;
        this.letters = new DeadLetters(letters);
        this.settings = settings;
        this.randomness = randomness;
        corrector = new Corrector(table, this.letters, randomness);
    }

    /** Lets records become dead letters that are rows now; else that ends it. */
    public Backfill acceptingDeadLetters(boolean accepts) {
        acceptsDeadLetters = accepts;
        return this;
    }

    /** Publishes the records again whose rows or dead letters were erased or have expired. */
    public Backfill restoringErased(boolean restores) {
        restoresErased = restores;
        return this;
    }

    /** Ends a backfill of the table, wherever it runs, and deletes what it has written; returns how many files, empty if there is none. */
    public static Optional<Integer> abort(Table table, DeadLetterTable letters) {
        return Claim.of(table).map(claim -> LeftoverFiles.clear(table, letters.find(), claim));
    }

    /**
     * Runs until the commit, or until {@code isStopped}: then, and if it fails, it leaves nothing behind. It takes the place of another
     * backfill of the table.
     *
     * @param listener hears now and then how far it is
     * @return empty if it was stopped
     */
    public Optional<Done> run(
            TopicLog log, LogPoint from, LogPoint to, BooleanSupplier isStopped, Consumer<Progress> listener) {
        return SchemaChange.retryingConflicts(() -> replace(log, from, to, isStopped, listener));
    }

    private Optional<Done> replace(
            TopicLog log, LogPoint from, LogPoint to, BooleanSupplier isStopped, Consumer<Progress> listener) {
        corrector.begin();
        abort(table, letterTable);
        String id = randomness.nextUuid().toString();
        Claim claim = Claim.take(table, id);
        boolean isCommitted = false;
        boolean isScreened = false;
        try {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                TablePosition position = corrector.begin();
                corrector.requireSameTopic(log, position);
                Map<Integer, Replacement.Counted> ranges = ranges(log, position, from, to);
                if (KeyColumns.of(table).isPresent()) {
                    Optional<Done> done = repairKeys(log, position, ranges, claim, attempt, isStopped, listener);
                    isCommitted = done.isPresent();
                    if (isCommitted || isStopped.getAsBoolean()) {
                        return done;
                    }
                    continue;
                }
                Replacement one = new Replacement(table, letters, settings, corrector, position, ranges, id, attempt);
                if (isScreened) {
                    one.screen();
                }
                Optional<Done> done;
                try {
                    if (!one.read(
                            log,
                            removed(
                                    position,
                                    ranges.values().stream()
                                            .mapToLong(Replacement.Counted::logStart)
                                            .min()
                                            .orElse(0)),
                            isStopped,
                            listener)) {
                        return Optional.empty();
                    }
                    done = one.commit(claim, acceptsDeadLetters);
                } catch (RuntimeException | StackOverflowError e) {
                    if (isScreened || !Trial.isSuspicious(e)) {
                        throw e;
                    }
                    isScreened = true;
                    continue;
                }
                if (done.isPresent()) {
                    isCommitted = true;
                    return done;
                }
            }
        } finally {
            if (!isCommitted) {
                LeftoverFiles.clear(table, letterTable.find(), claim);
            }
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The files or columns of " + table.name()
                        + " are being modified concurrently; pause the table and retry");
    }

    private RemovedRecords removed(TablePosition position, long startOffset) {
        return restoresErased
                ? RemovedRecords.none(table, position)
                : RemovedRecords.of(corrector, position, startOffset);
    }

    private Optional<Done> repairKeys(
            TopicLog log,
            TablePosition position,
            Map<Integer, Replacement.Counted> ranges,
            Claim claim,
            int attempt,
            BooleanSupplier isStopped,
            Consumer<Progress> listener) {
        try (UpsertRepair repair = new UpsertRepair(
                corrector, position, removed(position, 0), settings, log, isStopped, claim.id(), attempt)) {
            return repair.backfill(ranges, claim, listener).map(result -> {
                Map<Integer, OffsetRange> offsets = new TreeMap<>();
                long skipped = 0;
                for (Map.Entry<Integer, Correction.Range> one :
                        result.corrections().entrySet()) {
                    Correction.Range range = one.getValue();
                    offsets.put(one.getKey(), new OffsetRange(range.from(), range.to()));
                    skipped += range.change().skipped();
                }
                skipped += ranges.values().stream()
                        .mapToLong(range -> range.counted().skipped())
                        .sum();
                return new Done(
                        offsets, result.rows(), result.replacedRows(), result.keptLetters(), skipped, 0, result.stay());
            });
        }
    }

    /** What is replaced, with what is counted up to both ends. */
    private Map<Integer, Replacement.Counted> ranges(TopicLog log, TablePosition position, LogPoint from, LogPoint to) {
        Map<Integer, OffsetRange> available = log.ranges();
        Map<Integer, Long> starts = from.in(log, available);
        Map<Integer, Long> ends = to.in(log, available);
        Marks marks = Marks.of(table);

        Map<Integer, Replacement.Counted> ranges = new TreeMap<>();
        Map<Integer, PartitionProgress> published =
                position.head().orElseThrow().partitions();
        starts.forEach((partition, start) -> {
            PartitionProgress progress = published.get(partition);
            Long end = ends.get(partition);
            if (progress == null || end == null || Math.min(end, progress.next()) <= start) {
                return;
            }
            PartitionProgress first = marks.before(partition, start).orElseThrow();
            PartitionProgress last = marks.after(partition, end).orElseThrow();
            long logStart =
                    available.getOrDefault(partition, new OffsetRange(0, 0)).start();

            ranges.put(partition, new Replacement.Counted(first, last, Math.max(first.next(), logStart)));
        });
        if (ranges.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "This range contains no published records that the topic still retains; check "
                            + "--from and --to, and see freshet table info");
        }
        return ranges;
    }
}
