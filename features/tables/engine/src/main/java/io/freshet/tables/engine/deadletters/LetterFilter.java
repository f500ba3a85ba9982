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
 * Which dead letters somebody means; what is empty says nothing.
 *
 * @param reason a part of the reason, in capitals or not
 * @param fromOffset and {@code toOffset}, which is not meant itself
 * @param fromMs time stamp of the record, and {@code toMs}
 */
public record LetterFilter(
        Optional<Integer> partition,
        Optional<String> reason,
        Optional<Long> fromOffset,
        Optional<Long> toOffset,
        Optional<Long> fromMs,
        Optional<Long> toMs) {
    public static final LetterFilter ALL = new LetterFilter(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Gives those letters of {@code table} to {@code reader}, in no order. */
    public void read(Table table, String topic, Consumer<Letter> reader) {
        try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
            for (Record row : rows) {
                Letter letter = Letter.of(row, topic);
                if (matches(letter)) {
                    reader.accept(letter);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read the files of " + table.name() + ": " + e.getMessage(), e);
        }
    }

    private boolean matches(Letter letter) {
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
