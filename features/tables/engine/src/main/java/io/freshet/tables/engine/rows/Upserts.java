// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one commit to an upsert table, reduced to the latest version of each key. They are held in memory until
 * {@link UpsertFiles} writes them. Used by one thread.
 */
public final class Upserts {
    private static final long MAX_BYTES = 96L << 20;

    private final long maxBytes = Math.min(MAX_BYTES, WriterMemory.slotBytes() / 4);
    private final boolean isOrdered;
    private final Map<List<Object>, RowVersion> latest = new LinkedHashMap<>();

    /** The versions that deletes have removed, which the second half of a key change may need. */
    private final Map<RowVersion.Source, RowVersion> removed = new HashMap<>();

    /** The deletes that are the first half of a key change, and the positions of the second halves. */
    private final Map<RowVersion.Source, Origin> moves = new LinkedHashMap<>();

    private final Set<Long> arrivals = new HashSet<>();

    /** The keys that a key change has written before any other change of this commit, and that have not been deleted since. */
    private final Map<List<Object>, Origin> firstArrivals = new HashMap<>();

    /** The latest TRUNCATE of each partition. */
    private final Map<Integer, Origin> truncates = new HashMap<>();

    private @Nullable Origin newTruncate;
    private boolean hasTombstones;
    private long sizeBytes;
    private long keyMovedMs = Origin.UNKNOWN;

    /**
     * @param isOrdered whether the topic has one partition, so that changes arrive in the order of their source
     * @param truncated the latest TRUNCATE of earlier commits
     */
    public Upserts(boolean isOrdered, Optional<Origin> truncated) {
        this.isOrdered = isOrdered;
        truncated.ifPresent(origin -> truncates.put(origin.partition(), origin));
    }

    /** @param row the row of a {@link RowChange.Write}, in {@code layout} */
    public void apply(
            RowChange change,
            @Nullable Record row,
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record,
            RowLayout layout) {
        if (isTruncated(change.origin())) {
            return;
        }
        if (change instanceof RowChange.Write write) {
            write(write, Objects.requireNonNull(row), record, layout);
        } else if (change instanceof RowChange.Delete delete) {
            hasTombstones = true;
            delete(delete);
        } else {
            truncates.put(change.origin().partition(), change.origin());
            newTruncate = change.origin();
            latest.values().removeIf(version -> isTruncated(version.origin()));
            removed.values().removeIf(version -> isTruncated(version.origin()));
            moves.keySet().retainAll(removed.keySet());
        }
    }

    private void write(
            RowChange.Write write,
            Record row,
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record,
            RowLayout layout) {
        Origin origin = write.origin();
        List<Object> oldKey = write.oldKey();
        RowVersion version;
        if (write.unchanged() == null) {
            version = RowVersion.of(origin, write.key(), row, null);
        } else {
            List<Object> from = oldKey == null ? write.key() : oldKey;
            RowVersion.Source source = write.isMove() ? move(from, origin) : RowVersion.Source.stored(from);
            RowVersion earlier = write.isMove() ? beforeMove(write, source) : latest.get(from);
            version = RowVersion.of(
                    origin,
                    write.key(),
                    row,
                    new RowVersion.Gap(write.unchanged(), source, new RowVersion.Waiting(record, null)));
            version = earlier == null ? version : version.after(earlier, layout);
        }
        if (write.isMove()) {
            arrivals.add(origin.position());
            if (!latest.containsKey(write.key())) {
                firstArrivals.put(write.key(), origin);
            }
        } else if (oldKey != null) {
            put(oldKey, RowVersion.of(origin, oldKey, null, null));
        }
        put(write.key(), version);
    }

    /** The version of this commit that has the unchanged values of a key change; null if they are not known yet. */
    private @Nullable RowVersion beforeMove(RowChange.Write write, RowVersion.Source source) {
        RowVersion own = live(write.key());
        if (own != null && own.origin().position() >= write.origin().position()) {
            return own; // the new key was free in the source, so the connector has repeated this change
        }
        RowVersion deleted = removed.get(source);
        return deleted == null && isOrdered ? live(source.key()) : deleted;
    }

    private @Nullable RowVersion live(List<Object> key) {
        RowVersion version = latest.get(key);
        return version == null || version.isDeleted() ? null : version;
    }

    private void delete(RowChange.Delete delete) {
        List<Object> key = delete.key();
        RowVersion before = put(key, RowVersion.of(delete.origin(), key, null, null));
        RowVersion.Source source = move(key, delete.origin());
        boolean isRepeated = source.position() >= 0 && removed.containsKey(source);
        boolean removesRow =
                before == null ? delete.isEvent() : !before.isDeleted() && (delete.isEvent() || delete.isMove());
        if (removesRow && !isRepeated) {
            RowVersion version = before == null ? RowVersion.stored(delete.origin(), key) : before;
            removed.put(source, version);
            sizeBytes += version.sizeBytes();
            if (delete.isMove()) {
                moves.put(source, delete.origin());
            }
        }
    }

    /** With one partition, the latest delete of a key is the one that a create belongs to. */
    private RowVersion.Source move(List<Object> oldKey, Origin origin) {
        return new RowVersion.Source(oldKey, true, isOrdered ? Origin.UNKNOWN : origin.position());
    }

    private @Nullable RowVersion put(List<Object> key, RowVersion version) {
        RowVersion before = latest.get(key);
        if (before != null && before.origin().partition() != version.origin().partition()) {
            keyMovedMs = Math.max(
                    keyMovedMs,
                    Math.max(before.origin().timestampMs(), version.origin().timestampMs()));
        }
        if (before != null && version.origin().isSupersededBy(before.origin())) {
            return before;
        }
        latest.put(key, version);
        if (version.isDeleted()) {
            firstArrivals.remove(key);
        }
        // The record of a version with a gap may still be waiting.
        sizeBytes += version.sizeBytes() - (before == null || before.gap() != null ? 0 : before.sizeBytes());
        return before;
    }

    /** Whether it is time to commit. */
    public boolean isFull() {
        return sizeBytes >= maxBytes;
    }

    /** The latest timestamp of a key that has changes in several partitions; negative if there is none. */
    public long keyMovedMs() {
        return keyMovedMs;
    }

    /** The latest TRUNCATE of this commit. */
    public Optional<Origin> truncate() {
        return Optional.ofNullable(newTruncate);
    }

    boolean hasTombstones() {
        return hasTombstones;
    }

    boolean isOrdered() {
        return isOrdered;
    }

    boolean isTruncated(Origin origin) {
        return !truncates.isEmpty() && truncates.values().stream().anyMatch(origin::isBefore);
    }

    Map<List<Object>, RowVersion> latest() {
        return latest;
    }

    /** Whether the table's row for {@code key}, which came from {@code stored}, is the result of a key change that this commit repeats. */
    boolean repeatsMoveTo(List<Object> key, Origin stored) {
        Origin arrival = firstArrivals.get(key);
        return arrival != null && (isOrdered || stored.position() >= arrival.position());
    }

    /** The version that a key change of this commit has deleted; null if it has none. */
    @Nullable
    RowVersion removedBy(RowVersion.Source move) {
        return removed.get(move);
    }

    /** Reports the versions that key changes have deleted, with their positions, unless this commit also has the create. */
    void forEachOpenMove(BiConsumer<RowVersion, Long> reader) {
        moves.forEach((move, origin) -> {
            if (origin.position() < 0 || !arrivals.contains(origin.position())) {
                reader.accept(Objects.requireNonNull(removed.get(move)), origin.position());
            }
        });
    }
}
