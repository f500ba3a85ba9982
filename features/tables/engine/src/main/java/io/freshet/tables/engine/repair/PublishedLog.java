// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import io.freshet.tables.engine.topic.TopicLog.TopicIdentity;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The part of a topic that a table has published. It remembers which records were read. Used by one thread; does not own the log. */
final class PublishedLog implements TopicLog {
    private final TopicLog log;
    private final Predicate<ConsumerRecord<?, ?>> isOmitted;
    private final RecordSet read = new RecordSet();
    private RecordSet pending = new RecordSet();
    private Map<Integer, PartitionProgress> published;
    private Set<Integer> assigned = Set.of();

    PublishedLog(TopicLog log, Map<Integer, PartitionProgress> published) {
        this(log, published, _ -> false);
    }

    /** @param isOmitted the records that it passes over; see {@link RemovedRecords#omits} */
    PublishedLog(TopicLog log, Map<Integer, PartitionProgress> published, Predicate<ConsumerRecord<?, ?>> isOmitted) {
        this.isOmitted = isOmitted;
        this.log = log;
        this.published = published;
    }

    void extendTo(Map<Integer, PartitionProgress> later) {
        published = later;
    }

    /** Counts the records since the last {@link #seek} as read. Those of a failed round may be deleted before its retry. */
    void confirm() {
        read.addAll(pending);
        pending = new RecordSet();
    }

    boolean wasRead(RowPlace place) {
        return read.contains(place);
    }

    /** Gives all records to {@code reader}; returns false if it was stopped. */
    boolean readAll(
            Consumer<List<ConsumerRecord<byte @Nullable [], byte @Nullable []>>> reader, BooleanSupplier isStopped) {
        Map<Integer, Long> starts = new HashMap<>();
        published.forEach((partition, progress) -> starts.put(partition, progress.start()));
        return readFrom(starts, (partition, start) -> {}, isStopped, reader);
    }

    /**
     * The same for the records of some partitions from {@code starts}.
     *
     * @param deleted receives a partition and its first offset, if the topic has deleted records that were to be read
     */
    boolean readFrom(
            Map<Integer, Long> starts,
            BiConsumer<Integer, Long> deleted,
            BooleanSupplier isStopped,
            Consumer<List<ConsumerRecord<byte @Nullable [], byte @Nullable []>>> reader) {
        seekPastDeleted(starts, deleted);
        while (assigned.stream().anyMatch(partition -> position(partition) < end(partition))) {
            if (isStopped.getAsBoolean()) {
                return false;
            }
            Map<Integer, Long> positions = new HashMap<>();
            assigned.forEach(partition -> positions.put(partition, position(partition)));
            List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = List.of();
            try {
                records = poll(Duration.ofMillis(200));
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.MISSING) {
                    throw e;
                }
                seekPastDeleted(positions, deleted);
            }
            reader.accept(records);
        }
        confirm();
        return true;
    }

    private void seekPastDeleted(Map<Integer, Long> positions, BiConsumer<Integer, Long> deleted) {
        confirm();
        Map<Integer, Long> starts = new HashMap<>();
        ranges().forEach((partition, range) -> {
            Long position = positions.get(partition);
            if (position != null) {
                starts.put(partition, Math.max(range.start(), position));
                if (range.start() > position) {
                    deleted.accept(partition, range.start());
                }
            }
        });
        seek(starts);
    }

    /** The offsets that are still to be read. */
    long remaining() {
        return assigned.stream()
                .mapToLong(partition -> end(partition) - position(partition))
                .sum();
    }

    private long end(int partition) {
        PartitionProgress progress = published.get(partition);
        return progress == null ? 0 : progress.next();
    }

    @Override
    public boolean isPublished() {
        return true;
    }

    @Override
    public TopicIdentity identity() {
        return log.identity();
    }

    @Override
    public Map<Integer, OffsetRange> ranges() {
        Map<Integer, OffsetRange> ranges = new HashMap<>();
        log.ranges().forEach((partition, range) -> {
            PartitionProgress progress = published.get(partition);
            if (progress != null && range.end() < progress.next()) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Partition " + partition + " ends at offset " + range.end() + ", but the table is published up"
                                + " to offset " + progress.next() + "; publish the topic to another table");
            }
            if (progress != null) {
                long start = Math.max(range.start(), progress.start());
                ranges.put(partition, new OffsetRange(Math.min(start, progress.next()), progress.next()));
            }
        });
        return ranges;
    }

    @Override
    public Map<Integer, Long> offsetsAt(long timestampMs) {
        return log.offsetsAt(timestampMs);
    }

    @Override
    public void seek(Map<Integer, Long> offsets) {
        pending = new RecordSet();
        Map<Integer, Long> unfinished = new HashMap<>(offsets);
        unfinished.entrySet().removeIf(offset -> offset.getValue() >= end(offset.getKey()));
        assigned = Set.copyOf(unfinished.keySet());
        if (!assigned.isEmpty()) {
            log.seek(unfinished);
        }
    }

    @Override
    public List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> poll(Duration timeout) {
        if (assigned.isEmpty()) {
            return List.of();
        }
        var records = log.poll(timeout).stream()
                .filter(record -> record.offset() < end(record.partition()) && !isOmitted.test(record))
                .toList();
        records.forEach(record -> pending.add(new RowPlace(record.partition(), record.offset())));
        return records;
    }

    @Override
    public Optional<FreshetException> blocker() {
        return remaining() == 0 ? Optional.empty() : log.blocker();
    }

    @Override
    public long position(int partition) {
        return assigned.contains(partition) ? Math.min(log.position(partition), end(partition)) : end(partition);
    }

    @Override
    public TopicLog withAborted() {
        return log.withAborted();
    }

    @Override
    public void close() {}
}
