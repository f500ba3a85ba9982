// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import org.apache.iceberg.Table;

/**
 * The latest TRUNCATE, as a table property. The event reaches only one partition, so later commits may still read changes that precede
 * it from the others.
 *
 * @param applied how many records of its partition had been applied with it. A rollback or a seek keeps the property, but lowers the
 *     table's count below this one
 */
public record Truncation(Origin origin, long applied) {
    public static final String PROPERTY = "freshet.truncation";

    /** @param appliedIn how many records of a partition the table has applied */
    public static Optional<Truncation> of(Table table, IntToLongFunction appliedIn) {
        String text = table.properties().getOrDefault(PROPERTY, "");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            long[] parts =
                    Arrays.stream(text.split(",")).mapToLong(Long::parseLong).toArray();
            Origin origin = new Origin(Math.toIntExact(parts[0]), parts[1], parts[2], parts[3]);
            return Optional.of(new Truncation(origin, parts[4]))
                    .filter(found -> appliedIn.applyAsLong(origin.partition()) >= found.applied());
        } catch (NumberFormatException | ArithmeticException | IndexOutOfBoundsException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "The property " + PROPERTY + " of table " + table.name()
                            + " is not valid; restore its previous value",
                    e);
        }
    }

    /** The value of the property. */
    public String text() {
        return origin.partition() + "," + origin.offset() + "," + origin.timestampMs() + "," + origin.position() + ","
                + applied;
    }
}
