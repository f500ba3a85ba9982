// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Which records are rows and which are dead letters, according to the manual. Not thread-safe. */
final class Model {
    private final Plan plan;
    private final List<Sent> records = new ArrayList<>();
    private final List<Fate> fates = new ArrayList<>();
    private final Map<Integer, Long> startOffsets = new HashMap<>();
    private final Map<Integer, Long> endOffsets = new TreeMap<>();

    /** The records whose rows were removed on purpose. Nothing brings them back. */
    private final Set<Integer> erased = new HashSet<>();

    enum Fate {
        APPLIED,
        DEAD_LETTER,
        SKIPPED,
        /** The table has started over after the record. */
        OUTSIDE
    }

    Model(Plan plan) {
        this.plan = plan;
    }

    void add(int partition, long timestampMs, String key, JsonNode value) {
        long offset = endOffsets.merge(partition, 1L, Long::sum) - 1;
        records.add(new Sent(records.size(), new Sent.Place(partition, offset), timestampMs, key, value));
        fates.add(published(records.getLast()));
    }

    List<Sent> records() {
        return records;
    }

    /** Of the partitions that have had records. */
    Map<Integer, Long> endOffsets() {
        return endOffsets;
    }

    long startOffset(int partition) {
        return startOffsets.getOrDefault(partition, 0L);
    }

    boolean isInTopic(Sent record) {
        return record.place().offset() >= startOffset(record.place().partition());
    }

    /** Whether the last record of each partition is in the topic, and within the table's offsets. */
    boolean coversTheEndOfEachPartition() {
        return records.stream()
                .filter(record -> record.place().offset() + 1
                        == endOffsets.getOrDefault(record.place().partition(), 0L))
                .allMatch(record -> isInTopic(record) && fates.get(record.id()) != Fate.OUTSIDE);
    }

    /** Whether the topic has this record and all later ones. */
    boolean hasRecordsFrom(int id) {
        return records.stream().skip(id).allMatch(this::isInTopic);
    }

    List<Sent> rows() {
        Map<Object, Sent> latest = new LinkedHashMap<>();
        with(Fate.APPLIED).forEach(record -> latest.put(plan.isUpsert() ? record.key() : record.id(), record));
        return latest.values().stream()
                .filter(record -> !erased.contains(record.id()) && !(plan.isUpsert() && record.isTombstone()))
                .toList();
    }

    /** Whether the row of a key differs from the key's latest valid record in the topic, because the table has skipped that. */
    boolean hasSkippedALatestRecord() {
        Set<String> keys = rows().stream().map(Sent::key).collect(Collectors.toSet());
        Map<String, Sent> latest = new HashMap<>();
        records.stream()
                .filter(record -> record.isValid() && isInTopic(record))
                .forEach(record -> latest.put(record.key(), record));
        return with(Fate.SKIPPED).stream()
                .filter(record -> latest.containsValue(record) && !erased.contains(record.id()))
                .anyMatch(record -> !record.isTombstone() || keys.contains(record.key()));
    }

    List<Sent> with(Fate fate) {
        return records.stream().filter(record -> fates.get(record.id()) == fate).toList();
    }

    void deleteRecords(int partition, long beforeOffset) {
        startOffsets.put(partition, beforeOffset);
    }

    void set(Fate fate, Predicate<Sent> isSelected) {
        records.stream().filter(isSelected).forEach(record -> fates.set(record.id(), fate));
    }

    /** The table reads the selected records again, if the topic has them. */
    void republish(Predicate<Sent> isSelected) {
        records.stream()
                .filter(record ->
                        isSelected.test(record) && isInTopic(record) && fates.get(record.id()) != Fate.OUTSIDE)
                .forEach(record -> fates.set(record.id(), published(record)));
    }

    /** @param needsRecord the dead letters that can be replayed only while the topic has their records */
    void replay(Predicate<Sent> needsRecord) {
        set(
                Fate.APPLIED,
                record -> fates.get(record.id()) == Fate.DEAD_LETTER
                        && record.isValid()
                        && (isInTopic(record) || !needsRecord.test(record)));
    }

    void erase(Predicate<Sent> isSelected) {
        with(Fate.APPLIED).stream().filter(isSelected).forEach(record -> erased.add(record.id()));
    }

    boolean hasErasures() {
        return !erased.isEmpty();
    }

    /** Dead letters and skipped records expire too. */
    void expireRows() {
        IntStream.range(0, plan.oldRecords()).forEach(erased::add);
    }

    List<Sent> deadLetters() {
        return with(Fate.DEAD_LETTER).stream()
                .filter(record -> !erased.contains(record.id()))
                .toList();
    }

    List<Fate> fates() {
        return List.copyOf(fates);
    }

    /** Returns to earlier {@link #fates}, and publishes the later records again. */
    void rollBack(List<Fate> earlier) {
        records.forEach(record ->
                fates.set(record.id(), record.id() < earlier.size() ? earlier.get(record.id()) : published(record)));
    }

    private static Fate published(Sent record) {
        return record.isValid() ? Fate.APPLIED : Fate.DEAD_LETTER;
    }
}
