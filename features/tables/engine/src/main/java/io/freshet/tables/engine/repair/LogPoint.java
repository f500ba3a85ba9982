// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * A place in a topic as people write it.
 *
 * @param offsets by partition; partitions that are missing are not meant
 * @param everywhere the offset in each partition
 * @param timeMs the first record of this time or later
 */
public record LogPoint(Map<Integer, Long> offsets, Optional<Long> everywhere, Optional<Long> timeMs) {
    /** Parses {@code 100}, {@code 0:100,1:250}, {@code earliest}, {@code latest} or a time in ISO 8601; INVALID if it is something else. */
    public static LogPoint parse(String text) {
        try {
            if (text.equals("earliest") || text.equals("latest")) {
                return new LogPoint(
                        Map.of(), Optional.of(text.equals("latest") ? Long.MAX_VALUE : 0L), Optional.empty());
            }
            if (text.matches("\\d+")) {
                return new LogPoint(Map.of(), Optional.of(Long.parseLong(text)), Optional.empty());
            }
            if (text.matches("\\d+:\\d+(,\\d+:\\d+)*")) {
                Map<Integer, Long> offsets = new HashMap<>();
                for (String one : text.split(",", -1)) {
                    String[] parts = one.split(":", -1);
                    offsets.put(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
                }
                return new LogPoint(offsets, Optional.empty(), Optional.empty());
            }
            return new LogPoint(
                    Map.of(), Optional.empty(), Optional.of(Instant.parse(text).toEpochMilli()));
        } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "'" + text
                            + "' is not a valid position in a topic; use an offset (100), per-partition "
                            + "offsets (0:100,1:250), a timestamp (2026-03-01T12:00:00Z), earliest or latest",
                    e);
        }
    }

    /** The offset in each partition that is meant, within what the topic has. INVALID if it has no such partition. */
    Map<Integer, Long> in(TopicLog log, Map<Integer, OffsetRange> ranges) {
        return within(ranges, log::offsetsAt);
    }

    /** The same within any ranges; {@code offsetsAt} is asked for a time. */
    public Map<Integer, Long> within(Map<Integer, OffsetRange> ranges, LongFunction<Map<Integer, Long>> offsetsAt) {
        Map<Integer, Long> found = new HashMap<>(offsets);
        everywhere.ifPresent(offset -> ranges.keySet().forEach(partition -> found.put(partition, offset)));
        timeMs.ifPresent(time -> offsetsAt.apply(time).forEach((partition, offset) -> {
            if (ranges.containsKey(partition)) {
                found.put(partition, offset);
            }
        }));
        found.replaceAll((partition, offset) -> {
            OffsetRange range = ranges.get(partition);
            if (range == null) {
                throw new FreshetException(ErrorKind.INVALID, "The topic has no partition " + partition);
            }
            return Math.min(Math.max(offset, range.start()), range.end());
        });
        return found;
    }
}
