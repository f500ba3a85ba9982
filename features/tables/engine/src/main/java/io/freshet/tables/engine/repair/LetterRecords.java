// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.deadletters.WithheldRecords;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.topic.TopicLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Reads the records of {@link WithheldRecords} from the topic. */
final class LetterRecords {
    private static final String DELETED =
            "The dead letter has no value, because the table excludes fields, and the topic"
                    + " no longer has the record; remove it with freshet table dlq discard";
    private static final Duration POLL = Duration.ofMillis(200);

    private LetterRecords() {}

    /**
     * The dead letters with their complete records.
     *
     * @param topic is only called if a record is withheld
     * @param unavailable gets the other dead letters, with the reason
     */
    static List<DeadLetter> complete(
            Collection<DeadLetter> letters, Supplier<TopicLog> topic, BiConsumer<RowPlace, String> unavailable) {
        Map<Integer, NavigableSet<Long>> offsets = new HashMap<>();
        letters.stream()
                .filter(letter -> WithheldRecords.isOne(letter.record()))
                .map(DeadLetter::place)
                .forEach(place -> offsets.computeIfAbsent(place.partition(), _ -> new TreeSet<>())
                        .add(place.offset()));
        Map<RowPlace, ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = new HashMap<>();
        offsets.forEach((partition, wanted) -> read(topic.get(), partition, wanted, records));
        List<DeadLetter> complete = new ArrayList<>();
        for (DeadLetter letter : letters) {
            var record = WithheldRecords.isOne(letter.record()) ? records.get(letter.place()) : letter.record();
            if (record == null) {
                unavailable.accept(letter.place(), DELETED);
            } else {
                complete.add(new DeadLetter(record, letter.reason(), letter.digest()));
            }
        }
        return complete;
    }

    private static void read(
            TopicLog log,
            int partition,
            NavigableSet<Long> offsets,
            Map<RowPlace, ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        TopicLog.OffsetRange range = log.ranges().getOrDefault(partition, new TopicLog.OffsetRange(0, 0));
        NavigableSet<Long> wanted = offsets.subSet(range.start(), true, range.end(), false);
        long position = -1;
        while (!wanted.isEmpty()) {
            if (wanted.first() != position) {
                log.seek(Map.of(partition, wanted.first()));
            }
            log.poll(POLL).stream()
                    .filter(record -> record.partition() == partition && wanted.contains(record.offset()))
                    .forEach(record -> records.put(new RowPlace(partition, record.offset()), record));
            position = log.position(partition);
            wanted.headSet(position).clear();
        }
    }
}
