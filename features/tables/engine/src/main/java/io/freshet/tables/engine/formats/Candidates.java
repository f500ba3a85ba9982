// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.formats.Encoding.Overlap;
import io.freshet.tables.engine.formats.Encoding.Reading;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a subject that may have written a value without a schema ID. The newest one that fits decodes it, provided that all others
 * that fit yield the same row. A version is tried only if the schemas alone cannot decide that. Used by one thread.
 */
final class Candidates {
    static final String ADVICE = "Register the versions that the producers have used under a new subject whose name"
            + " does not end in -key or -value, and set table.schema.subject to it; if they conflict, delete that"
            + " setting and produce the records with schema IDs";

    private final String subject;
    private final List<Version> newestFirst;
    private final Map<Integer, Relations> relations = new HashMap<>();

    /** The index of the version to try first. Consecutive values usually have the same one. */
    private int expected;

    record Version(int number, Encoding encoding) {}

    /**
     * @param rivals the older versions that can give its values another meaning, newest first
     * @param excludesNewer whether its values fit no newer version
     */
    private record Relations(List<Version> rivals, boolean excludesNewer) {}

    /** @param newestFirst not empty */
    Candidates(String subject, List<Version> newestFirst) {
        this.subject = subject;
        this.newestFirst = newestFirst;
    }

    /** Null if no version fits; INVALID if the value is ambiguous. */
    @Nullable
    DecodedValue decode(byte[] bytes) {
        int first = expected;
        DecodedValue value = decode(first, bytes, true);
        for (int i = 0; value == null && i < newestFirst.size(); i++) {
            value = i == first ? null : decode(i, bytes, true);
        }
        return value != null ? value : decode(0, bytes, false);
    }

    /** For a value that no version fits. Fails with the newest version's reason. */
    DecodedValue decodeWithNewest(byte[] bytes) {
        return newestFirst.get(0).encoding.read(bytes).value();
    }

    /** Whether a version that {@code earlier} lacks can give another meaning to values that it has decoded. */
    boolean contradicts(Candidates earlier) {
        return newestFirst.stream()
                .filter(version -> !earlier.newestFirst.contains(version))
                .anyMatch(added -> earlier.newestFirst.stream()
                        .anyMatch(known -> added.encoding.overlap(known.encoding) == Overlap.UNKNOWN));
    }

    private @Nullable DecodedValue decode(int index, byte[] bytes, boolean mustBeComplete) {
        Version newer = newestFirst.get(index);
        Reading chosen = read(newer, bytes, mustBeComplete);
        if (chosen == null) {
            return null;
        }
        Relations related = relations.computeIfAbsent(index, this::relate);
        Reading previous = chosen;
        // Each is compared with the next newer one, because an alias may be dropped in later versions.
        for (Version older : related.rivals) {
            Reading other = read(older, bytes, mustBeComplete);
            if (other != null) {
                Optional<String> field = previous.conflict(other);
                if (field.isPresent()) {
                    throw ambiguous(older, newer, field.get());
                }
                previous = other;
                newer = older;
            }
        }
        expected = related.excludesNewer ? index : 0;
        return index == 0 ? chosen.value() : chosen.supersededValue();
    }

    private @Nullable Reading read(Version version, byte[] bytes, boolean mustBeComplete) {
        try {
            Reading reading = version.encoding.read(bytes);
            return !mustBeComplete || newestFirst.size() == 1 || reading.isComplete() ? reading : null;
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            return null;
        } catch (DateTimeException | ArithmeticException e) {
            return null; // a number of another version is out of range for a logical type
        }
    }

    private Relations relate(int index) {
        Encoding own = newestFirst.get(index).encoding;
        return new Relations(
                newestFirst.stream()
                        .skip(index + 1L)
                        .filter(older -> own.overlap(older.encoding) == Overlap.UNKNOWN)
                        .toList(),
                IntStream.range(0, index)
                        .allMatch(i -> newestFirst.get(i).encoding.overlap(own) == Overlap.NONE));
    }

    private FreshetException ambiguous(Version older, Version newer, String field) {
        return RecordErrors.because("The value has no schema ID, and versions " + older.number + " and " + newer.number
                + " of subject " + subject + " decode " + (field.isEmpty() ? "it" : "its field " + field)
                + " differently. " + ADVICE);
    }
}
