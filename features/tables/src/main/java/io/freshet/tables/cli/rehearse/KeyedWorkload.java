// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import io.freshet.command.rehearsal.Outcome;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.rehearsal.OtherEngine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Inserts, updates and tombstones of random keys, and a record of those that were acknowledged. The keys keep growing, so that most rows
 * stay unchanged for long and a wrongly deleted one is noticed. Thread-safe.
 */
final class KeyedWorkload implements CopyWriter.Workload {
    private static final int SHOWN = 5;

    private final String topic;
    private final int partitions;
    private final Randomness randomness;

    /** In the order of offsets within each partition. */
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    /** Keys with a failed record, which may be in the topic nevertheless. */
    private final Set<String> uncertain = new HashSet<>();

    private long keys;
    private long sent;

    private record Acknowledged(
            int partition,
            long offset,
            String key,
            @Nullable String value) {}

    KeyedWorkload(String topic, int partitions, Randomness randomness) {
        this.topic = topic;
        this.partitions = partitions;
        this.randomness = randomness;
    }

    @Override
    public synchronized ProducerRecord<byte[], byte[]> next() {
        long choice = randomness.nextLong(10);
        long key = keys == 0 || choice < 4 ? keys++ : randomness.nextLong(keys);
        sent++;
        return new ProducerRecord<>(
                topic, (int) (key % partitions), bytes("k" + key), choice == 9 ? null : bytes("v" + sent));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public synchronized void completed(ProducerRecord<byte[], byte[]> record, long offset) {
        String key = new String(record.key(), StandardCharsets.UTF_8);
        if (offset < 0) {
            uncertain.add(key);
        } else {
            String value = record.value() == null ? null : new String(record.value(), StandardCharsets.UTF_8);
            acknowledged.add(new Acknowledged(record.partition(), offset, key, value));
        }
    }

    /** Fails the step unless the rows are what the acknowledged records before the table's offsets have left. Returns the evidence. */
    synchronized String compare(OtherEngine.Content table) {
        Map<String, List<String>> expected = new HashMap<>();
        long records = 0;
        for (Acknowledged one : acknowledged) {
            if (one.offset() < table.nextOffsets().getOrDefault(one.partition(), 0L)) {
                String value = one.value();
                expected.put(one.key(), value == null ? List.of() : List.of(value));
                records++;
            }
        }
        Set<String> all = new TreeSet<>(expected.keySet());
        all.addAll(table.values().keySet());
        all.removeAll(uncertain);
        List<String> wrong = new ArrayList<>();
        for (String key : all) {
            List<String> found = table.values().getOrDefault(key, List.of());
            List<String> wanted = expected.getOrDefault(key, List.of());
            if (!found.equals(wanted)) {
                wrong.add(key + " has " + found + " instead of " + wanted);
            }
        }
        if (!wrong.isEmpty()) {
            throw Outcome.failed(wrong.size() + " keys differ from the acknowledged records: "
                    + String.join(", ", wrong.subList(0, Math.min(SHOWN, wrong.size()))));
        }
        return all.size() + " keys match " + records + " acknowledged records";
    }
}
