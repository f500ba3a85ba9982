// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.batch.Trial;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.SchemaChange;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.RowConverter;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowChange;
import io.freshet.tables.engine.rows.RowKeys;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.TypeUtil;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Collects the keys of the selected records, the other changes of those keys, and their rows in the table. Used by one thread. */
final class KeyHistory {
    private static final int KEY_BYTES = 20;
    private static final String COMPACTED =
            "The key has no row, and log compaction can have removed its delete, because the"
                    + " table's key is not the record key. Produce the key's current record again";
    private static final String DELETED =
            "The key has no row, and the topic no longer has all records since this one, so the"
                    + " key may have been deleted. Produce the key's current record again";

    private final Table table;
    private final KeySpill spill;
    private final Decoders decoders;
    private final GrowingTable growing;
    private final RowConverter converter;
    private final Trial trial;
    private final boolean isCompacted;

    private final MessageDigest digest;
    private final Set<Origin> truncates = new HashSet<>();
    /** By partition, the offset before which changes are missing, and why. */
    private final Map<Integer, Gap> gaps = new HashMap<>();

    private @Nullable Tombstones tombstones;

    private record Gap(long end, String reason) {}

    /** @param converter of tombstones for these columns; null if the table's key is the record key anyway */
    private record Tombstones(RowLayout layout, @Nullable RowConverter converter) {}

    KeyHistory(Table table, RowSettings settings, KeySpill spill, int partitions, boolean isCompacted) {
        this.table = table;
        this.spill = spill;
        decoders = Decoders.of(table, settings, () -> true);
        growing = new GrowingTable(table, ConfiguredArrangement.of(settings));
        converter = new RowConverter(growing, decoders, settings.envelope() == Envelope.debezium, partitions > 1);
        trial = new Trial(table, settings, decoders);
        this.isCompacted = isCompacted;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    Decoders decoders() {
        return decoders;
    }

    /** The columns that the records need. */
    Optional<SchemaChange> columns() {
        return growing.change();
    }

    /**
     * Adds records that are to be repaired.
     *
     * @param isLetter the records that may make the file writer fail
     * @param listener receives each record, with the reason why it cannot be applied, or an empty one
     */
    void select(
            List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records,
            Predicate<RowPlace> isLetter,
            BiConsumer<RowPlace, String> listener) {
        Set<RowPlace> rejected = new HashSet<>();
        for (Trial.Part part : trial.split(
                records.stream().filter(one -> isLetter.test(place(one))).toList())) {
            if (!part.reason().isEmpty()) {
                rejected.add(place(part.records().get(0)));
                listener.accept(place(part.records().get(0)), part.reason());
            }
        }
        for (ConvertedRecord converted : converter.convert(
                records.stream().filter(one -> !rejected.contains(place(one))).toList())) {
            RowPlace place = place(converted.record());
            // Its delete of the old key must not be applied without the rest.
            boolean isSplit = converted.change() instanceof RowChange.Write write
                    && write.oldKey() != null
                    && !write.isMove()
                    && write.unchanged() != null;
            if (isSplit && isLetter.test(place)) {
                listener.accept(place, KeyOutcome.OTHER_KEY);
            } else {
                add(converted, true, (key, event) -> {});
                listener.accept(place, converted.reason());
            }
        }
    }

    /**
     * Adds records that the table has applied, as far as they affect the selected keys.
     *
     * @param unfit receives those that cannot be converted any more
     * @param listener receives the events that were added
     */
    void follow(
            List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records,
            BiConsumer<RowPlace, String> unfit,
            BiConsumer<byte[], KeyEvent> listener) {
        for (ConvertedRecord converted : converter.convert(records)) {
            if (converted.isFitting()) {
                add(converted, false, listener);
            } else {
                unfit.accept(place(converted.record()), converted.reason());
            }
        }
    }

    static RowPlace place(ConsumerRecord<?, ?> record) {
        return new RowPlace(record.partition(), record.offset());
    }

    private void add(ConvertedRecord converted, boolean isSelected, BiConsumer<byte[], KeyEvent> listener) {
        RowChange change = converted.change();
        Map<List<Object>, KeyEvent.Kind> effects = new HashMap<>();
        Set<Integer> unchanged = Set.of();
        if (change instanceof RowChange.Write write) {
            KeyEvent.Kind partial =
                    write.isMove() || write.oldKey() != null ? KeyEvent.Kind.ARRIVAL : KeyEvent.Kind.UPDATE;
            effects.put(write.key(), write.unchanged() == null ? KeyEvent.Kind.WRITE : partial);
            unchanged = write.unchanged() == null ? Set.of() : write.unchanged();
            if (write.oldKey() != null && !write.isMove()) {
                effects.put(write.oldKey(), KeyEvent.Kind.DEPARTURE);
            }
        } else if (change instanceof RowChange.Delete delete) {
            effects.put(delete.key(), KeyEvent.Kind.DELETE);
        } else if (change != null) {
            truncate(change.origin());
        }
        long recordId = 0;
        for (Map.Entry<List<Object>, KeyEvent.Kind> effect : effects.entrySet()) {
            byte[] key = digest(effect.getKey());
            if (change != null && (isSelected || spill.contains(key))) {
                recordId = recordId == 0 ? spill.store(converted.record()) : recordId;
                boolean isExposed = !effect.getValue().isDelete() && isExposed(converted.record(), effect.getKey());
                KeyEvent event =
                        new KeyEvent(change.origin(), effect.getValue(), unchanged, isSelected, isExposed, recordId);
                spill.add(key, event);
                listener.accept(key, event);
            }
        }
    }

    /** Log compaction removes a delete only after the earlier records with the same record key, so that must be the table's key. */
    private boolean isExposed(ConsumerRecord<byte @Nullable [], byte @Nullable []> record, List<Object> key) {
        byte[] recordKey = record.key();
        RowConverter byRecordKey = isCompacted ? tombstones() : null;
        if (byRecordKey == null || recordKey == null) {
            return byRecordKey != null;
        }
        ConsumerRecord<byte @Nullable [], byte @Nullable []> tombstone =
                new ConsumerRecord<>(record.topic(), record.partition(), record.offset(), recordKey, null);
        record.headers().forEach(tombstone.headers()::add);
        boolean isSame =
                byRecordKey.convert(List.of(tombstone)).iterator().next().change() instanceof RowChange.Delete delete
                        && delete.key().equals(key);
        return !isSame
                || (decoders.keys().decode(recordKey, record.headers()).value() instanceof Map<?, ?> fields
                        && fields.size() > key.size());
    }

    private @Nullable RowConverter tombstones() {
        RowLayout layout = converter.layout();
        if (tombstones == null || tombstones.layout() != layout) {
            boolean isOfRecord = RowKeys.of(growing.table(), layout).isOfRecord(layout);
            tombstones = new Tombstones(layout, isOfRecord ? null : new RowConverter(growing, decoders, false));
        }
        return tombstones.converter();
    }

    private byte[] digest(List<Object> key) {
        return Arrays.copyOf(digest.digest(RowKeys.text(key).getBytes(StandardCharsets.UTF_8)), KEY_BYTES);
    }

    /** Notes the table's rows of the selected keys, and passes the origins of all rows to {@code listener}. */
    void readRows(Consumer<Origin> listener) {
        RowKeys keys = RowKeys.of(table);
        Set<Integer> ids = new HashSet<>();
        table.schema().findType(RowLayout.KAFKA).asStructType().fields().stream()
                .filter(field -> field.type().isPrimitiveType())
                .forEach(field -> ids.add(field.fieldId()));
        keys.paths().forEach(path -> ids.add(path.get(path.size() - 1).fieldId()));
        Schema columns = TypeUtil.select(table.schema(), ids);
        List<FileScanTask> tasks = new ArrayList<>();
        try (CloseableIterable<FileScanTask> all = table.newScan().planFiles()) {
            all.forEach(tasks::add);
        } catch (IOException | UncheckedIOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read the files of " + table.name() + ": " + e.getMessage(), e);
        }
        FileRows.read(table, tasks, columns, row -> {
            Origin origin = Origin.of(row);
            listener.accept(origin);
            List<Object> values = keys.keyOf(row);
            byte[] key = values == null ? null : digest(values);
            if (key != null && spill.contains(key)) {
                KeySpill.Row other = spill.row(key);
                spill.setRow(
                        key,
                        other == null
                                ? new KeySpill.Row(origin, 1)
                                : new KeySpill.Row(
                                        origin.isBefore(other.origin()) ? other.origin() : origin, other.count() + 1));
            }
        });
    }

    void truncate(Origin origin) {
        if (truncates.stream().noneMatch(known -> known.partition() == origin.partition() && origin.isBefore(known))) {
            truncates.removeIf(known -> known.partition() == origin.partition());
            truncates.add(origin);
        }
    }

    boolean isTruncated(Origin origin) {
        return !truncates.isEmpty() && truncates.stream().anyMatch(origin::isBefore);
    }

    /** The latest TRUNCATE of each partition. */
    Set<Origin> truncates() {
        return Set.copyOf(truncates);
    }

    /** Notes that the topic has deleted records before {@code end}. */
    void deletedBefore(int partition, long end) {
        addGap(partition, new Gap(end, DELETED));
    }

    /** Notes that a record cannot be converted any more, although the table has applied it. */
    void unreadable(RowPlace place, String reason) {
        addGap(
                place.partition(),
                new Gap(
                        place.offset(),
                        "The key has no row, and may have been deleted by a later record that can no longer be converted, such"
                                + " as offset " + place.offset() + " in partition " + place.partition() + ". "
                                + reason));
    }

    private void addGap(int partition, Gap gap) {
        gaps.merge(partition, gap, (one, other) -> one.end() >= other.end() ? one : other);
    }

    /** Changes whenever the outcome of any key can, other than by a new event of that key. */
    Object version() {
        return List.of(truncates(), Map.copyOf(gaps));
    }

    /**
     * Why the topic may lack a later change of the event's key; empty if it has all.
     *
     * @param isInTopic whether the topic still has the event's record
     */
    String doubt(KeyEvent event, boolean isInTopic) {
        Gap gap = gaps.get(event.origin().partition());
        if (gap != null && event.origin().offset() < gap.end()) {
            return gap.reason();
        } else if (!isInTopic) {
            return DELETED;
        }
        return event.isExposed() ? COMPACTED : "";
    }
}
