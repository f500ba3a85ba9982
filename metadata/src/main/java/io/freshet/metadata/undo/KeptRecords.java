// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The records of a stream that are deleted for clients, but still stored. The partition's log start offset is that of the last step.
 *
 * @param steps in offset order; never empty
 * @param removedBy the retention that removed all of them, or {@link RetentionLimits#NONE} if DeleteRecords removed some
 */
public record KeptRecords(long streamId, List<Step> steps, RetentionLimits removedBy) implements UndoEntry {
    /** The records below {@code endOffset}. They cannot be restored once {@code untilMs} is 0, and the leader then trims them. */
    public record Step(long endOffset, long sizeBytes, long untilMs) {
        public boolean isReleased() {
            return untilMs == 0;
        }
    }

    @Override
    public Object subject() {
        return streamId;
    }

    public Step last() {
        return steps.get(steps.size() - 1);
    }

    /** The offset from which records can be restored, unless the stream starts later. */
    public long releasedOffset() {
        return steps.stream()
                .filter(Step::isReleased)
                .mapToLong(Step::endOffset)
                .max()
                .orElse(0);
    }

    /** The size of the records that a stream with this start offset still has. A negative step corrects a partly trimmed one. */
    public long sizeBytes(long streamStartOffset) {
        return Math.max(
                0,
                steps.stream()
                        .filter(step -> step.endOffset > streamStartOffset)
                        .mapToLong(Step::sizeBytes)
                        .sum());
    }

    /** Adds a step, or extends the last one if that is kept long enough. */
    public KeptRecords plus(Step step, RetentionLimits limits) {
        List<Step> all = new ArrayList<>(steps);
        if (last().untilMs >= step.untilMs) {
            all.set(all.size() - 1, new Step(step.endOffset, last().sizeBytes + step.sizeBytes, last().untilMs));
        } else {
            all.add(step);
        }
        return new KeptRecords(streamId, List.copyOf(all), limits);
    }

    /** Releases the steps that are due, and drops those that are trimmed. Empty if none remains. */
    public Optional<KeptRecords> at(long nowMs, long streamStartOffset) {
        return with(steps.stream()
                .filter(step -> step.endOffset > streamStartOffset)
                .map(step -> step.untilMs <= nowMs ? new Step(step.endOffset, step.sizeBytes, 0) : step));
    }

    /** Released steps stay released. */
    public KeptRecords keptUntil(long timeMs) {
        return new KeptRecords(
                streamId,
                steps.stream()
                        .map(step -> step.isReleased() ? step : new Step(step.endOffset, step.sizeBytes, timeMs))
                        .toList(),
                removedBy);
    }

    /** For a log that has lost its records from {@code endOffset} on. */
    public KeptRecords truncatedTo(long endOffset) {
        return new KeptRecords(
                streamId,
                steps.stream()
                        .map(step -> new Step(Math.min(step.endOffset, endOffset), step.sizeBytes, step.untilMs))
                        .toList(),
                removedBy);
    }

    /** What remains after a restore. */
    public Optional<KeptRecords> onlyReleased() {
        return with(steps.stream().filter(Step::isReleased));
    }

    private Optional<KeptRecords> with(Stream<Step> others) {
        return Optional.of(others.toList())
                .filter(list -> !list.isEmpty())
                .map(list -> new KeptRecords(streamId, list, removedBy));
    }
}
