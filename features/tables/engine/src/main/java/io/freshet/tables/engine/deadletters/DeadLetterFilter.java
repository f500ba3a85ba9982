// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;

/**
 * Selects dead letters. An empty criterion matches all of them.
 *
 * @param reason a case-insensitive substring of the reason
 * @param fromOffset the start of the offset range; {@code toOffset} is its exclusive end
 * @param fromMs the start of the range of record timestamps, which ends at {@code toMs}
 */
public record DeadLetterFilter(
        Optional<Integer> partition,
        Optional<String> reason,
        Optional<Long> fromOffset,
        Optional<Long> toOffset,
        Optional<Long> fromMs,
        Optional<Long> toMs) {
    public static final DeadLetterFilter ALL = new DeadLetterFilter(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Gives those letters of {@code table} to {@code reader}, in no order. */
    public void read(Table table, String topic, Consumer<DeadLetter> reader) {
        try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
            for (Record row : rows) {
                DeadLetter letter = DeadLetter.of(row, topic);
                if (matches(letter)) {
                    reader.accept(letter);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read the files of " + table.name() + ": " + e.getMessage(), e);
        }
    }

    private boolean matches(DeadLetter letter) {
        long offset = letter.record().offset();
        long timeMs = letter.record().timestamp();
        return partition.filter(wanted -> wanted != letter.record().partition()).isEmpty()
                && reason.filter(wanted ->
                                !letter.reason().toLowerCase(Locale.ROOT).contains(wanted.toLowerCase(Locale.ROOT)))
                        .isEmpty()
                && fromOffset.orElse(0L) <= offset
                && offset < toOffset.orElse(Long.MAX_VALUE)
                && fromMs.orElse(Long.MIN_VALUE) <= timeMs
                && timeMs < toMs.orElse(Long.MAX_VALUE);
    }
}
