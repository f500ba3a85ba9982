// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.batch;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.deadletters.DeadLetterFile;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.deadletters.WithheldRecords;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.ExcludedFields;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.settings.BadRecords;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.settings.TableMode;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is read for one commit: rows and dead letters in files, and the offsets that they account for. Used by one thread. */
public final class Round {
    private static final Logger LOG = LoggerFactory.getLogger(Round.class);

    private final String commitId;
    private final Map<Integer, PartitionProgress> from;
    private final BadRecords badRecords;

    /** In a history of Debezium's events, the tombstone after a delete would be a row of nulls. */
    private final boolean skipsTombstones;

    /** Null in a trial, which ignores the records that do not fit. */
    private final @Nullable DeadLetters deadLetters;

    private final boolean isUpsert;
    private final OffsetRuns withheld;
    private final RowBatch batch;
    private final Map<Integer, Count> counts = new HashMap<>();
    private final Supplier<Trial> trials;
    private @Nullable Trial trial;
    private @Nullable DeadLetterFile letters;
    private boolean mayStop;
    private @Nullable FreshetException blocker;

    /** By partition, the first record that was left out because of the blocker. */
    private final Map<Integer, Long> unread = new HashMap<>();

    private String firstReason = "";
    private final Decoders decoders;
    private long oldestTimestampMs = Long.MAX_VALUE;

    /** What one partition adds. */
    private static final class Count {
        long rows;
        long digest;
        long deadLetters;
        long deadLetterDigest;
        long skipped;
        boolean hasWarned;
    }

    /** @param from progress before it; empty if it does not continue the table */
    public Round(
            Table table,
            RowSettings settings,
            Decoders decoders,
            @Nullable DeadLetters deadLetters,
            String commitId,
            Map<Integer, PartitionProgress> from) {
        this.deadLetters = deadLetters;
        this.commitId = commitId;
        this.from = from;
        badRecords = settings.badRecords();
        skipsTombstones = settings.envelope() == Envelope.debezium
                && settings.mode() == TableMode.append
                && TypeMapping.of(table) != TypeMapping.V1;
        isUpsert = settings.mode() == TableMode.upsert;
        withheld = from.isEmpty() ? new OffsetRuns() : Erasures.withheld(table);
        batch = new RowBatch(table, settings, decoders, commitId, from);
        this.decoders = decoders;
        trials = () -> new Trial(table, settings, decoders);
    }

    /** Rejects the records that fail a {@link Trial}, instead of failing as a whole. Must be called before records are added. */
    public void screen() {
        trial = trials.get();
    }

    boolean hasTrialRejected() {
        return trial != null && trial.hasRejected();
    }

    /** Adds the records that {@code log} returns within {@code timeout}; false if there are none. */
    public boolean read(TopicLog log, Duration timeout) {
        List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = log.poll(timeout);
        if (!mayStop && !log.isPublished()) {
            mayStop = true;
            batch.stopForNarrowColumns();
        }
        add(records);
        return !records.isEmpty();
    }

    public void add(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        if (trial == null) {
            convert(records);
            return;
        }
        for (Trial.Part part : trial.split(records)) {
            if (part.reason().isEmpty()) {
                convert(part.records());
            } else {
                add(new ConvertedRecord(part.records().get(0), null, null, part.reason(), false));
            }
        }
    }

    private Count countOf(ConsumerRecord<?, ?> record) {
        return counts.computeIfAbsent(record.partition(), ignored -> new Count());
    }

    private void convert(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        batch.convert(records).forEach(this::add);
    }

    /**
     * What {@link #addIndependent} has not added.
     *
     * @param needsColumns whether the records need other columns; otherwise the first one depends on other partitions
     */
    public record Rest(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records, boolean needsColumns) {}

    /** Adds records as long as they affect neither the columns nor other partitions. If there is a rest, nothing more can be added. */
    public Optional<Rest> addIndependent(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        if (batch.columns().isPresent()) {
            return Optional.of(new Rest(records, true));
        }
        batch.freezeColumns();
        batch.stopForNarrowColumns();
        int count = 0;
        try {
            for (ConvertedRecord converted : batch.convert(records)) {
                if (converted.isBlocking() || batch.changesProperties()) {
                    return Optional.of(new Rest(records.subList(count, records.size()), true));
                }
                if (isUpsert && converted.dependsOnOtherPartitions()) {
                    return Optional.of(new Rest(records.subList(count, records.size()), false));
                }
                add(converted);
                count++;
            }
        } catch (GrowingTable.Frozen e) {
            return Optional.of(new Rest(records.subList(count, records.size()), true));
        }
        return Optional.empty();
    }

    private void add(ConvertedRecord converted) {
        Count count = countOf(converted.record());
        ConsumerRecord<?, ?> record = converted.record();
        if (mayStop && blocker == null && converted.isBlocking()) {
            blocker = new FreshetException(
                    ErrorKind.INVALID,
                    "Publishing stopped before offset " + record.offset() + " in partition " + record.partition() + ". "
                            + converted.reason());
        }
        if (blocker != null) {
            unread.putIfAbsent(record.partition(), record.offset());
        } else if (withheld.contains(record.partition(), record.offset())) {
            boolean isReplaced = isUpsert && converted.isFitting();
            count.rows += isReplaced ? 1 : 0;
            count.skipped += isReplaced ? 0 : 1;
        } else if (skipsTombstones && converted.record().value() == null) {
            count.skipped++;
        } else if (converted.isFitting()) {
            count.digest += batch.add(converted);
            count.rows++;
            long timestampMs = converted.record().timestamp();
            if (timestampMs >= 0) {
                oldestTimestampMs = Math.min(oldestTimestampMs, timestampMs);
            }
        } else {
            addUnfit(converted.record(), converted.reason());
        }
    }

    private void addUnfit(ConsumerRecord<byte @Nullable [], byte @Nullable []> record, String reason) {
        if (deadLetters == null) {
            return;
        }
        Count count = countOf(record);
        switch (badRecords) {
            case halt ->
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "The record at offset " + record.offset() + " in partition " + record.partition() + " of "
                                + record.topic() + " cannot be written to the table. " + reason
                                + ". Send such records to the dead-letter table (" + RowSettings.ERRORS
                                + "=table), or publish the topic to another table with --table");
            case skip -> {
                if (!count.hasWarned) {
                    count.hasWarned = true;
                    LOG.warn(
                            "Skipping records that cannot be written to the table, starting at offset {} in "
                                    + "partition {} of {}: {}",
                            record.offset(),
                            record.partition(),
                            record.topic(),
                            reason);
                }
                count.skipped++;
            }
            case table -> {
                if (letters == null) {
                    firstReason = reason;
                    letters = deadLetters.newFile(commitId);
                }
                ExcludedFields excluded = batch.excluded();
                count.deadLetterDigest += excluded.isEmpty()
                        ? letters.add(record, reason)
                        : letters.add(
                                WithheldRecords.of(record, excluded.affectsKeys(), excluded.affectsHeaders()),
                                WithheldRecords.reason(reason));
                count.deadLetters++;
            }
        }
    }

    /** Ends the reading. Upserts that need an earlier row are resolved now, and some may turn out not to fit. */
    public void settle(TopicLog log) {
        Map<Integer, OffsetRange> ranges = new HashMap<>();
        settle(partition -> {
            if (ranges.isEmpty()) {
                ranges.putAll(log.ranges());
            }
            OffsetRange range = ranges.get(partition);
            return range != null && position(log, partition) >= range.end();
        });
    }

    /** @param isCaughtUp whether a partition has been read to its end */
    public void settle(IntPredicate isCaughtUp) {
        batch.settle(isCaughtUp).forEach((record, reason) -> {
            Count count = Objects.requireNonNull(counts.get(record.partition()));
            count.rows--;
            addUnfit(record, reason);
        });
    }

    /** Why nothing more can be added. The records before the cause can be committed. */
    public Optional<FreshetException> blocker() {
        return Optional.ofNullable(blocker);
    }

    /** By field path, the numbers for which the round has stopped, because their columns must be replaced first. */
    public Map<String, ValueKind> widerNumbers() {
        return batch.widerNumbers();
    }

    private long position(TopicLog log, int partition) {
        return unread.getOrDefault(partition, log.position(partition));
    }

    /** Progress up to where {@code log} is. */
    public Map<Integer, PartitionProgress> progress(TopicLog log) {
        Map<Integer, PartitionProgress> to = new HashMap<>();
        from.forEach((partition, before) -> {
            Count count = counts.getOrDefault(partition, new Count());
            to.put(
                    partition,
                    before.plus(position(log, partition), count.rows, count.digest)
                            .plusUnfit(count.deadLetters, count.deadLetterDigest, count.skipped));
        });
        return to;
    }

    public String commitId() {
        return commitId;
    }

    /** What was added, by partition. */
    public Map<Integer, ProgressChange> added() {
        Map<Integer, ProgressChange> added = new HashMap<>();
        counts.forEach((partition, count) -> added.put(
                partition,
                new ProgressChange(
                        count.rows, count.digest, 0, count.deadLetters, count.deadLetterDigest, count.skipped, 0)));
        return added;
    }

    /** Of the records that became rows; empty if none has a timestamp. */
    public OptionalLong oldestTimestampMs() {
        return oldestTimestampMs == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(oldestTimestampMs);
    }

    /** See {@link WrittenFiles#keyMovedMs}. */
    public long keyMovedMs() {
        return batch.keyMovedMs();
    }

    /** Of the records that were decoded since the previous call. */
    public SchemaIds takeSchemaIds() {
        return decoders.seen().take();
    }

    /** Why the first dead letter did not fit; empty if there is none. */
    public String firstReason() {
        return firstReason;
    }

    /** Whether it is time to commit, however little time has passed. */
    public boolean isFull() {
        return batch.isFull() || (letters != null && letters.isFull());
    }

    /** The number of data files that the rows so far need. */
    public int expectedFiles() {
        return batch.expectedFiles();
    }

    /** The number of records that were applied to an upsert table; 0 for other tables. */
    public long upserts() {
        return isUpsert
                ? counts.values().stream().mapToLong(count -> count.rows).sum()
                : 0;
    }

    /** Ends the file of dead letters; empty if there are none. */
    public Optional<String> finishLetters() {
        return Optional.ofNullable(letters).map(DeadLetterFile::finish);
    }

    /** Ends the files of rows. UNAVAILABLE if the records must be read again. */
    public TableChange finish() {
        if (deadLetters != null) {
            decoders.confirmation().run();
        }
        batch.columns().ifPresent(change -> requireStorable(change.after()));
        List<DataFile> rows = batch.finishRows();
        return new TableChange(batch.columns(), rows, batch.finishDeletes(), List.of()).with(batch.effects());
    }

    /** The commit would fail too, but could not be distinguished from a failure of the catalog. */
    private static void requireStorable(Schema schema) {
        try {
            SchemaParser.fromJson(SchemaParser.toJson(schema));
        } catch (UncheckedIOException e) {
            throw new IllegalStateException("The columns cannot be stored in the table's metadata: " + e.getCause());
        }
    }

    /** Deletes the files, which must not be in the table. */
    public void discard() {
        batch.discard();
        if (letters != null) {
            letters.discard();
        }
    }
}
