// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.batch.Round;
import io.freshet.tables.engine.batch.Screening;
import io.freshet.tables.engine.batch.WrittenFiles;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.History;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.Rewrites;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.maintenance.ColumnIdRepair;
import io.freshet.tables.engine.maintenance.SmallDeletes;
import io.freshet.tables.engine.retype.NumberWidening;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import io.freshet.tables.engine.split.SplitRounds;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.topic.KeyMoves;
import io.freshet.tables.engine.topic.TimeOrderedLog;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import io.freshet.tables.engine.topic.TopicLog.TopicIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes each record of a topic to a table exactly once. A publisher may be stopped at any time, and several may run concurrently: the
 * table accepts a commit only if it follows the previous one, and each publisher starts from the offsets in the table. Confined to the
 * thread that runs it.
 */
public final class Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);

    /** Without a commit in between. */
    private static final int MAX_FAILURES = 5;

    private final Table table;
    private final TopicLog log;
    private final PublishSettings settings;
    private final Clock clock;
    private final Randomness randomness;
    private final CommitStream stream;
    private final History history;
    private final CommitPriority corrections;
    private final DeadLetters deadLetters;
    private final PublisherParts parts;
    private final SplitRounds splits;
    private final String writer;
    private final Screening screening = new Screening();

    /** @param letters where records go that do not fit */
    Publisher(
            Table table,
            DeadLetterTable letters,
            TopicLog log,
            PublishSettings settings,
            PublisherParts parts,
            Clock clock,
            Randomness randomness) {
        this.table = table;
        this.log = TimeOrderedLog.of(table, log);
        this.settings = settings;
        this.clock = clock;
        this.randomness = randomness;
        stream = new CommitStream(table);
        history = new History(table);
        corrections = new CommitPriority(table);
        deadLetters = new DeadLetters(letters);
        this.parts = parts;
        splits = new SplitRounds(
                table, deadLetters, parts.writers(), settings.rows().lag(), clock, randomness);
        writer = randomness.nextUuid().toString();
    }

    /**
     * Publishes until {@code isStopped} or, if so configured, until the table has caught up. Commits the records that it has read before it
     * returns. Fails with FENCED if another publisher takes over, and with INVALID if an operator must intervene.
     *
     * @param listener notified of each commit
     */
    public void run(BooleanSupplier isStopped, CommitListener listener) {
        TopicIdentity topic = log.identity();
        StartOffsets start = new StartOffsets(topic, log, settings);
        TopicBinding.in(table.properties()).ifPresent(owner -> start.requireOwner(owner.topic(), owner.topicId()));
        if (TableUtil.formatVersion(table) < settings.rows().formatVersion()) {
            table.updateProperties()
                    .set(
                            TableProperties.FORMAT_VERSION,
                            Integer.toString(settings.rows().formatVersion()))
                    .commit();
        }
        requireKeyColumns();
        settings.requireDeletesOf(table);
        TablePosition position = stream.resume();
        long epoch = Math.max(position.head().map(StreamHead::epoch).orElse(0L), deadLetters.epoch()) + 1;
        Map<Integer, OffsetRange> targets = settings.untilCaughtUp() ? log.ranges() : Map.of();
        RegistryWait registryWait = new RegistryWait(clock, isStopped, listener.handlesFailures());
        Decoders decoders = Decoders.of(topic.name(), table, settings.rows(), registryWait);
        TypeMapping mapping = TypeMapping.of(table);
        int failures = 0;
        boolean isDone = false;
        boolean areFilesChecked = false;
        Map<String, ValueKind> widerNumbers = Map.of();
        while (!isDone) {
            try {
                listener.entered(Stage.OPENING);
                if (corrections.isRequested()) {
                    corrections.give(clock, isStopped);
                    position = stream.read();
                }
                settle(position, listener);
                Rewrites.align(table);
                if (areFilesChecked ? ColumnIdRepair.isDue(table) : ColumnIdRepair.isDueByFiles(table)) {
                    listener.entered(Stage.REPAIRING);
                    new ColumnIdRepair(table, randomness).run();
                    position = stream.read();
                    continue;
                }
                areFilesChecked = true;
                if (!log.isPublished() && widen(widerNumbers, position, epoch, listener)) {
                    widerNumbers = Map.of();
                    position = stream.read();
                    continue;
                }
                if (TypeMapping.of(table) != mapping) { // after a rewrite, or its rollback
                    mapping = TypeMapping.of(table);
                    decoders = Decoders.of(topic.name(), table, settings.rows(), registryWait);
                }
                Map<Integer, OffsetRange> ranges = log.ranges();
                Map<Integer, PartitionProgress> from = start.seek(position, ranges);
                if (DeleteMode.of(table) == DeleteMode.positions && hasBacklog(from, ranges)) {
                    listener.entered(Stage.INDEXING);
                    if (!parts.indexes().update(table, isStopped, listener::indexing)) {
                        return;
                    }
                }
                long beganNanos = clock.nanoTime();
                listener.entered(Stage.READING);
                boolean isMerged = log.isMerging();
                boolean maySplit = !screening.isOn() && !isMerged && !isStopped.getAsBoolean() && !isCaughtUp(targets);
                Optional<WrittenFiles> written =
                        maySplit ? splits.write(position.head(), from, ranges, isStopped) : Optional.empty();
                Optional<FreshetException> blocker = Optional.empty();
                if (written.isEmpty()) {
                    SingleWriterRound solo = soloRound(decoders, from);
                    written = solo.write(() -> isCaughtUp(targets), isStopped, listener);
                    widerNumbers = solo.round().widerNumbers();
                    blocker = widerNumbers.isEmpty() ? solo.round().blocker().or(log::blocker) : Optional.empty();
                }
                if (written.isEmpty()) {
                    continue;
                }
                if (KeyColumns.of(table).isPresent()
                        && (log.ranges().size() > ranges.size() || startsMerge(written.get(), isMerged))) {
                    written.get().discard().run(); // keys have moved, so the records must be merged
                    continue;
                }
                Duration writing = Duration.ofNanos(clock.nanoTime() - beganNanos);
                Optional<TablePosition> next = commit(topic, epoch, position, written.get(), listener);
                if (next.isPresent() && !next.get().equals(position)) {
                    Duration committing =
                            Duration.ofNanos(clock.nanoTime() - beganNanos).minus(writing);
                    committed(from, written.get(), writing, committing, listener);
                }
                isDone = written.get().isLast() && next.isPresent();
                position = next.isPresent() ? next.get() : stream.read();
                settle(position, listener);
                if (blocker.isPresent() && next.isPresent() && !isDone) {
                    throw blocker.get(); // after the commit, so that skipping the batch skips nothing else
                }
                failures = 0;
            } catch (FreshetException e) {
                failures++;
                boolean isTransient = e.kind().isRetriable() || e.kind() == ErrorKind.MISSING;
                if (!isTransient || failures == MAX_FAILURES || registryWait.wasEnded()) {
                    throw e;
                }
                LOG.atLevel(listener.handlesFailures() || failures > 1 ? Level.DEBUG : Level.WARN)
                        .log("Restarting from the table's last committed offsets: {}", e.getMessage());
                isDone = false;
                position = stream.read();
            }
        }
    }

    /** Returns false if no column needs it. */
    private boolean widen(Map<String, ValueKind> numbers, TablePosition position, long epoch, CommitListener listener) {
        NumberWidening widening = new NumberWidening(table, numbers, ConfiguredArrangement.of(settings.rows()));
        if (position.head().isEmpty() || !widening.isDue()) {
            return false;
        }
        listener.entered(Stage.WIDENING);
        widening.run(position, epoch, writer, randomness);
        return true;
    }

    /** Whether the round has found a moved key, and may have read the newer record of another one without its older record. */
    private boolean startsMerge(WrittenFiles written, boolean isMerged) {
        if (log.isPublished() || !KeyMoves.record(table, written.keyMovedMs()) || isMerged) {
            return false;
        }
        LOG.warn(
                "Records with the same key are in several partitions of {}, so one writer now reads them in timestamp"
                        + " order. Use the same partitioner in all producers, and check the earlier rows of {} with"
                        + " freshet table verify",
                settings.topic(),
                settings.table());
        return true;
    }

    /** Rows of a table are replaced by one key, from the first on. */
    private void requireKeyColumns() {
        KeyColumns found = KeyColumns.of(table);
        if (!found.equals(settings.keyColumns(RowLayout.of(table).value()))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + settings.table()
                            + (found.isPresent()
                                    ? " is an upsert table with the key columns " + String.join(", ", found.names())
                                            + " (" + RowSettings.MODE + "=upsert, " + RowSettings.KEY_COLUMNS + ")"
                                    : " is append-only (" + RowSettings.MODE + "=append)")
                            + "; use the same settings, or publish to another table with --table");
        }
    }

    /** An idle table needs no key index. */
    private static boolean hasBacklog(Map<Integer, PartitionProgress> from, Map<Integer, OffsetRange> ranges) {
        return from.entrySet().stream().anyMatch(partition -> {
            OffsetRange range = ranges.get(partition.getKey());
            return range != null && range.end() > partition.getValue().next();
        });
    }

    private SingleWriterRound soloRound(Decoders decoders, Map<Integer, PartitionProgress> from) {
        Round round = new Round(
                table,
                settings.rows(),
                decoders,
                deadLetters,
                randomness.nextUuid().toString(),
                from);
        return new SingleWriterRound(round, log, from, splits.takeSoloLength(), screening, clock);
    }

    private boolean isCaughtUp(Map<Integer, OffsetRange> targets) {
        return settings.untilCaughtUp()
                && targets.entrySet().stream()
                        .allMatch(target -> log.position(target.getKey())
                                >= target.getValue().end());
    }

    /** Dead letters follow the commit that has counted them. */
    private void settle(TablePosition position, CommitListener listener) {
        position.head()
                .ifPresent(head ->
                        deadLetters.settle(stream, head, randomness.nextUuid().toString()));
        listener.deadLetters(position.head().map(deadLetters::remaining).orElse(0L));
    }

    /** The position after the commit; empty if another publisher was faster. */
    private Optional<TablePosition> commit(
            TopicIdentity topic, long epoch, TablePosition position, WrittenFiles written, CommitListener listener) {
        // Commands find the topic by the name in the newest commit, and an undelete can change the name.
        boolean isRenamed = position.head()
                .filter(last -> !last.topic().equals(topic.name()))
                .isPresent();
        if (!isRenamed
                && written.to()
                        .equals(position.head().map(StreamHead::partitions).orElse(Map.of()))) {
            return Optional.of(position);
        }
        StreamHead head = new StreamHead(
                topic.name(), topic.id(), epoch, writer, written.commitId(), written.to(), written.letters());
        boolean isLight = written.isSmall() && !KeyColumns.of(table).isPresent();
        listener.entered(written.isLast() && isLight ? Stage.FINISHING : Stage.COMMITTING);
        Optional<TablePosition> after;
        try {
            after = parts.indexes().commit(table, position, head, written.change(), listener::indexing);
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.FENCED || e.kind() == ErrorKind.MISSING) {
                discardRejected(written);
            }
            throw e;
        }
        if (after.isEmpty()) {
            listener.conflicted();
            discardRejected(written);
        }
        return after;
    }

    /** @param from the progress before the commit */
    private void committed(
            Map<Integer, PartitionProgress> from,
            WrittenFiles written,
            Duration writing,
            Duration committing,
            CommitListener listener) {
        Map<Integer, PartitionProgress> to = written.to();
        screening.committed(to);
        parts.writers()
                .committed(new Writers.Work(
                        increase(from, to, PartitionProgress::next), written.writers(), writing, committing));
        listener.committed(new CommitReport(
                increase(from, to, PartitionProgress::rows),
                sum(to, PartitionProgress::rows),
                sum(to, PartitionProgress::gaps),
                increase(from, to, PartitionProgress::deadLetters),
                increase(from, to, PartitionProgress::skipped),
                written.schemaIds()));
        int files = written.change().added().size() + written.change().deletes().size();
        if (files > 0) {
            listener.added(files, written.oldestTimestampMs());
        }
        new SmallDeletes(table, randomness).committed();
        history.committed();
    }

    private static long increase(
            Map<Integer, PartitionProgress> from,
            Map<Integer, PartitionProgress> to,
            ToLongFunction<PartitionProgress> number) {
        return sum(to, number) - sum(from, number);
    }

    private static <T> long sum(Map<Integer, T> partitions, ToLongFunction<T> number) {
        return partitions.values().stream().mapToLong(number).sum();
    }

    /** Without a history, a commit that succeeded and was followed by another one looks like a rejected one, so its files must stay. */
    private void discardRejected(WrittenFiles written) {
        if (TableTraits.of(table).hasHistory()) {
            written.discard().run();
        }
    }
}
