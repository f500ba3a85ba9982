// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Compares a range of offsets. Batches with the same offsets and CRC are equal. The others are compared record by record, because
 * compaction, recompression, LogAppendTime and the feed's producer IDs change the CRC.
 *
 * @param mayLackAtSource whether compaction may have removed records from the source
 * @param mayLackLocally the source's records that compaction may have removed from this cluster
 */
public record RecordComparer(boolean mayLackAtSource, Predicate<Entry> mayLackLocally) {
    public record Entry(RecordBatch batch, Record record) {}

    /** @param difference empty if there is none, and then {@code differingOffset} is -1 */
    public record Result(long equalRecords, long differingOffset, String difference) {}

    public Result compare(List<RecordBatch> local, List<RecordBatch> source, long startOffset, long endOffset) {
        Map<Long, RecordBatch> byEnd =
                source.stream().collect(Collectors.toMap(RecordBatch::lastOffset, batch -> batch));
        Map<Long, Integer> identical = local.stream()
                .filter(batch -> batch.baseOffset() >= startOffset && batch.lastOffset() < endOffset)
                .filter(batch -> isIdentical(batch, byEnd.get(batch.lastOffset())))
                .collect(Collectors.toMap(
                        RecordBatch::lastOffset, batch -> Objects.requireNonNullElse(batch.countOrNull(), 0)));
        Predicate<RecordBatch> differs = batch -> !identical.containsKey(batch.lastOffset());
        Iterator<Entry> ours = entries(local, differs, startOffset, endOffset);
        Iterator<Entry> theirs = entries(source, differs, startOffset, endOffset);
        long equal = identical.values().stream().mapToLong(count -> count).sum();
        Entry our = next(ours);
        Entry their = next(theirs);
        while (our != null || their != null) {
            if (our != null && offset(our) < offset(their)) {
                if (!mayLackAtSource) {
                    return new Result(equal, offset(our), "is missing at the source");
                }
                our = next(ours);
            } else if (their != null && offset(their) < offset(our)) {
                if (!mayLackLocally.test(their)) {
                    return new Result(equal, offset(their), "is missing in this cluster");
                }
                their = next(theirs);
            } else if (our != null && their != null && isEqual(our, their)) {
                equal++;
                our = next(ours);
                their = next(theirs);
            } else {
                return new Result(equal, offset(our), "differs between the clusters");
            }
        }
        return new Result(equal, -1, "");
    }

    private static boolean isIdentical(RecordBatch ours, @Nullable RecordBatch theirs) {
        return theirs != null && ours.checksum() == theirs.checksum() && ours.sizeInBytes() == theirs.sizeInBytes();
    }

    private static boolean isEqual(Entry our, Entry their) {
        if (our.batch.isControlBatch() || their.batch.isControlBatch()) {
            // The key is the type of the marker. Its time and value are those of the coordinator that wrote it.
            return our.batch.isControlBatch() == their.batch.isControlBatch()
                    && Objects.equals(our.record.key(), their.record.key());
        }
        boolean hasBrokerTime = our.batch.timestampType() == TimestampType.LOG_APPEND_TIME
                || their.batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        return (hasBrokerTime || our.record.timestamp() == their.record.timestamp())
                && Objects.equals(our.record.key(), their.record.key())
                && Objects.equals(our.record.value(), their.record.value())
                && Arrays.equals(our.record.headers(), their.record.headers());
    }

    /** Decompresses one batch at a time. */
    private static Iterator<Entry> entries(
            List<RecordBatch> batches, Predicate<RecordBatch> isWanted, long startOffset, long endOffset) {
        return batches.stream()
                .filter(batch -> batch.lastOffset() >= startOffset && batch.baseOffset() < endOffset)
                .filter(isWanted)
                .flatMap(batch -> StreamSupport.stream(batch.spliterator(), false)
                        .filter(record -> record.offset() >= startOffset && record.offset() < endOffset)
                        .map(record -> new Entry(batch, record)))
                .iterator();
    }

    private static @Nullable Entry next(Iterator<Entry> entries) {
        return entries.hasNext() ? entries.next() : null;
    }

    private static long offset(@Nullable Entry entry) {
        return entry == null ? Long.MAX_VALUE : entry.record.offset();
    }
}
