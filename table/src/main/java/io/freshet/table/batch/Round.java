// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.batch;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.commit.PartitionProgress;
import io.freshet.table.commit.ProgressChange;
import io.freshet.table.commit.TableChange;
import io.freshet.table.formats.Converted;
import io.freshet.table.formats.Decoders;
import io.freshet.table.letters.DeadLetters;
import io.freshet.table.letters.LetterFile;
import io.freshet.table.settings.BadRecords;
import io.freshet.table.settings.RowSettings;
import io.freshet.table.topic.TopicLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.iceberg.DataFile;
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
    private final DeadLetters deadLetters;
    private final RowBatch batch;
    private final Map<Integer, Count> counts = new HashMap<>();
    private @Nullable LetterFile letters;
    private String firstReason = "";
    private long oldestTimestampMs = Long.MAX_VALUE;

    /** What one partition adds. */
    private static final class Count {
        long rows;
        long digest;
        long deadLetters;
        long deadLetterDigest;
        long skipped;
    }

    /** @param from progress before it */
    public Round(
            Table table,
            RowSettings settings,
            Decoders decoders,
            DeadLetters deadLetters,
            String commitId,
            Map<Integer, PartitionProgress> from) {
        this.deadLetters = deadLetters;
        this.commitId = commitId;
        this.from = from;
        badRecords = settings.badRecords();
        batch = new RowBatch(table, settings, decoders, commitId);
    }

    /** Adds what {@code log} gives within {@code timeout}. */
    public void read(TopicLog log, Duration timeout) {
        add(log.poll(timeout));
    }

    public void add(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        for (Converted converted : batch.convert(records)) {
            Count count = counts.computeIfAbsent(converted.record().partition(), ignored -> new Count());
            if (converted.isFitting()) {
                count.digest += batch.add(converted);
                count.rows++;
                long timestampMs = converted.record().timestamp();
                if (timestampMs >= 0) {
                    oldestTimestampMs = Math.min(oldestTimestampMs, timestampMs);
                }
            } else {
                addUnfit(converted, count);
            }
        }
    }

    private void addUnfit(Converted converted, Count count) {
        ConsumerRecord<?, ?> record = converted.record();
        switch (badRecords) {
            case halt ->
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "The record at offset " + record.offset() + " in partition " + record.partition() + " of "
                                + record.topic() + " cannot be written to the table. " + converted.reason()
                                + ". Send such records to the dead-letter table (" + RowSettings.ERRORS
                                + "=table), or publish the topic to another table with --table");
            case skip -> {
                if (count.skipped == 0) {
                    LOG.warn(
                            "Skipping records that cannot be written to the table, starting at offset {} in "
                                    + "partition {} of {}: {}",
                            record.offset(),
                            record.partition(),
                            record.topic(),
                            converted.reason());
                }
                count.skipped++;
            }
            case table -> {
                if (letters == null) {
                    firstReason = converted.reason();
                    letters = deadLetters.newFile(commitId);
                }
                count.deadLetterDigest += letters.add(converted.record(), converted.reason());
                count.deadLetters++;
            }
        }
    }

    /** Progress up to where {@code log} is. */
    public Map<Integer, PartitionProgress> progress(TopicLog log) {
        Map<Integer, PartitionProgress> to = new HashMap<>();
        from.forEach((partition, before) -> {
            Count count = counts.getOrDefault(partition, new Count());
            to.put(
                    partition,
                    before.plus(log.position(partition), count.rows, count.digest)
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

    /** Why the first dead letter did not fit; empty if there is none. */
    public String firstReason() {
        return firstReason;
    }

    /** Whether it is time to commit, however little time has passed. */
    public boolean isFull() {
        return batch.isFull();
    }

    /** Ends the file of dead letters; empty if there are none. */
    public Optional<String> finishLetters() {
        return Optional.ofNullable(letters).map(LetterFile::finish);
    }

    /** Ends the files of rows. */
    public TableChange finish() {
        List<DataFile> rows = batch.finishRows();
        return new TableChange(batch.columns(), rows, batch.finishDeletes(), List.of());
    }

    /** Deletes the files, which must not be in the table. */
    public void discard() {
        batch.discard();
        if (letters != null) {
            letters.discard();
        }
    }
}
