// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.tables.engine.batch.Round;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.split.WriteResult.Ending;
import io.freshet.tables.engine.topic.TopicLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the files of one {@link WriteTask}. It changes nothing in the table, so it may be killed at any moment. Used by one thread. */
public final class PartWriter {
    private static final Logger LOG = LoggerFactory.getLogger(PartWriter.class);
    private static final Duration POLL = Duration.ofMillis(200);

    /** This broker's view of the catalog may be slightly behind the committer's. */
    private static final int BASIS_ATTEMPTS = 20;

    private static final Duration BASIS_PAUSE = Duration.ofMillis(100);

    private final Table table;
    private final DeadLetterTable letters;
    private final TopicLog log;
    private final RowSettings settings;
    private final Clock clock;

    public PartWriter(Table table, DeadLetterTable letters, TopicLog log, RowSettings settings, Clock clock) {
        this.table = table;
        this.letters = letters;
        this.log = log;
        this.settings = settings;
        this.clock = clock;
    }

    /**
     * UNAVAILABLE if the table or the topic is not in the task's state.
     *
     * @param decoders is called when the table is in that state
     */
    public WriteResult write(WriteTask task, Supplier<Decoders> decoders, BooleanSupplier mustFinish) {
        long endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(task.maxMs());
        requireBasis(task, mustFinish);
        Map<Integer, Long> next = new HashMap<>();
        task.ranges().forEach((partition, range) -> next.put(partition, range.start()));
        log.seek(next);
        Map<Integer, PartitionProgress> applied = new HashMap<>();
        task.applied()
                .forEach((partition, rows) ->
                        applied.put(partition, PartitionProgress.at(0).plus(rows, rows, 0)));
        Round round = new Round(table, settings, decoders.get(), new DeadLetters(letters), task.id(), applied);
        try {
            Ending ending =
                    read(task, round, next, () -> mustFinish.getAsBoolean() || clock.nanoTime() - endNanos >= 0);
            round.settle(partition -> false);
            return result(task, round, next, ending);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            try {
                round.discard();
            } catch (RuntimeException leftAsOrphans) {
                LOG.debug("Failed to delete the files of task {} of {}", task.id(), table.name(), leftAsOrphans);
            }
            throw e;
        }
    }

    private void requireBasis(WriteTask task, BooleanSupplier mustFinish) {
        CommitStream stream = new CommitStream(table);
        int attempts = 1;
        while (!stream.peek().map(head -> WriteTask.Basis.of(table, head)).equals(Optional.of(task.basis()))) {
            if (attempts == BASIS_ATTEMPTS || mustFinish.getAsBoolean()) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The table " + table.name() + " has changed since the task was assigned");
            }
            attempts++;
            Threads.pause(BASIS_PAUSE);
        }
        if (!log.identity().id().equals(task.basis().topicId())) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The topic of " + table.name() + " was deleted and re-created");
        }
    }

    /** @param next is kept at the first offsets that {@code round} does not account for */
    private Ending read(WriteTask task, Round round, Map<Integer, Long> next, BooleanSupplier mustFinish) {
        while (!isComplete(task, next) && !mustFinish.getAsBoolean()) {
            List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = log.poll(POLL);
            next.replaceAll((partition, before) -> log.position(partition));
            int added = 0;
            Optional<Ending> ending = Optional.empty();
            while (added < records.size() && ending.isEmpty()) {
                // Each record may need another file.
                int end = added + Math.min(records.size() - added, task.share().files());
                Optional<Round.Rest> rest = round.addIndependent(records.subList(added, end));
                added = end - rest.map(left -> left.records().size()).orElse(0);
                ending = handBack(task, round, rest);
            }
            if (ending.isPresent()) {
                records.subList(added, records.size())
                        .forEach(record -> next.merge(record.partition(), record.offset(), Math::min));
                return ending.get();
            }
            if (log.blocker().isPresent()) {
                return Ending.NEEDS_COMMITTER;
            }
            if (round.isFull() || round.upserts() >= task.share().upserts()) {
                return Ending.FULL;
            }
        }
        return Ending.DONE;
    }

    /** Each writer has its own file in a table partition, so one writer gets further with the same number of files. */
    private static Optional<Ending> handBack(WriteTask task, Round round, Optional<Round.Rest> rest) {
        if (round.expectedFiles() >= task.share().files()) {
            return Optional.of(Ending.NEEDS_ALL_PARTITIONS);
        }
        return rest.map(left -> left.needsColumns() ? Ending.NEEDS_COMMITTER : Ending.NEEDS_ALL_PARTITIONS);
    }

    private static boolean isComplete(WriteTask task, Map<Integer, Long> next) {
        return task.ranges().entrySet().stream()
                .allMatch(range -> next.getOrDefault(range.getKey(), 0L)
                        >= range.getValue().end());
    }

    private WriteResult result(WriteTask task, Round round, Map<Integer, Long> next, Ending ending) {
        TableChange change = round.finish();
        Map<Integer, ProgressChange> added = round.added();
        Map<Integer, WriteResult.Part> parts = new HashMap<>();
        task.ranges().forEach((partition, range) -> {
            ProgressChange count = added.getOrDefault(partition, ProgressChange.NONE);
            parts.put(
                    partition,
                    new WriteResult.Part(
                            range.start(),
                            next.getOrDefault(partition, range.start()),
                            count.rows(),
                            count.digest(),
                            count.deadLetters(),
                            count.deadLetterDigest(),
                            count.skipped()));
        });
        OptionalLong oldestMs = round.oldestTimestampMs();
        return new WriteResult(
                task.id(),
                task.basis(),
                parts,
                json(change.added()),
                json(change.deletes()),
                round.finishLetters().orElse(null),
                oldestMs.isPresent() ? oldestMs.getAsLong() : null,
                round.takeSchemaIds(),
                ending);
    }

    private List<String> json(List<? extends ContentFile<?>> files) {
        return files.stream()
                .map(file -> ContentFileParser.toJson(file, table.specs().get(file.specId())))
                .toList();
    }
}
