// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.verify;

import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.rows.OffsetSet;
import io.freshet.tables.engine.rows.PartitionRows;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Looks up the records of a topic among the rows of a table, and finds rows of aborted records. Records that were deleted or compacted since are
 * not missed.
 */
final class TopicComparison {
    private static final Duration POLL = Duration.ofMillis(200);

    private final StreamHead head;
    private final Map<Integer, PartitionRows> found;
    private final Map<Integer, PartitionRows> letters;
    private final List<String> findings;
    private final Map<Integer, Long> compared = new TreeMap<>();
    private final Map<Integer, Long> missing = new TreeMap<>();
    private final Map<Integer, OffsetSet> committed = new HashMap<>();

    TopicComparison(
            StreamHead head,
            Map<Integer, PartitionRows> found,
            Map<Integer, PartitionRows> letters,
            List<String> findings) {
        this.head = head;
        this.found = found;
        this.letters = letters;
        this.findings = findings;
    }

    /** Returns how many records were looked up, by partition; adds what is missing to the findings. */
    Map<Integer, Long> run(TopicLog topic) {
        Map<Integer, OffsetRange> ranges = topic.ranges();
        Map<Integer, Long> ends = new HashMap<>();
        Map<Integer, Long> starts = new HashMap<>();
        head.partitions().forEach((partition, progress) -> {
            OffsetRange range = ranges.getOrDefault(partition, new OffsetRange(0, 0));
            long end = Math.min(progress.next(), range.end());
            if (range.end() < progress.next()) {
                findings.add("Partition " + partition + ": the topic ends at offset " + range.end()
                        + ", but the table is published up to offset " + progress.next());
            }
            if (range.start() < end) {
                starts.put(partition, Math.max(range.start(), progress.start()));
                ends.put(partition, end);
            }
        });
        read(topic, starts, ends, this::lookUp);
        missing.forEach((partition, count) -> {
            if (count > accountedFor(partition)) {
                findings.add(
                        "Partition " + partition + ": " + count + " records of the topic are missing from the table");
            }
        });
        findAborted(topic, starts, ends);
        return compared;
    }

    private static void read(
            TopicLog topic, Map<Integer, Long> starts, Map<Integer, Long> ends, Consumer<ConsumerRecord<?, ?>> reader) {
        topic.seek(starts);
        while (starts.keySet().stream()
                .anyMatch(partition -> topic.position(partition) < ends.getOrDefault(partition, 0L))) {
            topic.poll(POLL).forEach(reader);
        }
    }

    /** A row without a committed record is valid if log compaction removed the record. Only partitions with such rows are read again. */
    private void findAborted(TopicLog topic, Map<Integer, Long> starts, Map<Integer, Long> ends) {
        Map<Integer, Long> suspect = new HashMap<>(starts);
        suspect.entrySet()
                .removeIf(start -> at(found, start.getKey()).offsets().countFrom(start.getValue())
                        == committedRows(start.getKey()).countFrom(start.getValue()));
        if (suspect.isEmpty()) {
            return;
        }
        Map<Integer, LongSummaryStatistics> aborted = new TreeMap<>();
        try (TopicLog all = topic.withAborted()) {
            all.ranges()
                    .forEach((partition, range) ->
                            suspect.computeIfPresent(partition, (key, start) -> Math.max(start, range.start())));
            read(all, suspect, ends, record -> {
                if (record.offset() < ends.getOrDefault(record.partition(), 0L)
                        && at(found, record.partition()).offsets().contains(record.offset())
                        && !committedRows(record.partition()).contains(record.offset())) {
                    aborted.computeIfAbsent(record.partition(), key -> new LongSummaryStatistics())
                            .accept(record.offset());
                }
            });
        }
        aborted.forEach((partition, offsets) -> findings.add("Partition " + partition + ": " + offsets.getCount()
                + " rows belong to aborted transactions; remove them with freshet table seek --to " + partition + ":"
                + offsets.getMin()));
    }

    /** Offsets of the rows whose committed records were seen. */
    private OffsetSet committedRows(int partition) {
        return committed.computeIfAbsent(partition, key -> new OffsetSet());
    }

    /** Counts the records that are legitimately in no table: skipped records and deleted dead letters. */
    private long accountedFor(int partition) {
        PartitionProgress progress = head.partitions().get(partition);
        return progress == null
                ? 0
                : progress.skipped()
                        + progress.deadLetters()
                        - at(letters, partition).count();
    }

    private static PartitionRows at(Map<Integer, PartitionRows> rows, int partition) {
        return rows.getOrDefault(partition, new PartitionRows());
    }

    private void lookUp(ConsumerRecord<?, ?> record) {
        int partition = record.partition();
        PartitionProgress progress = head.partitions().get(partition);
        if (progress == null || record.offset() >= progress.next()) {
            return;
        }
        compared.merge(partition, 1L, Long::sum);
        OffsetSet offsets = at(found, partition).offsets();
        if (offsets.contains(record.offset())) {
            committedRows(partition).add(record.offset());
        } else if (!at(letters, partition).offsets().contains(record.offset())) {
            missing.merge(partition, 1L, Long::sum);
        }
    }
}
