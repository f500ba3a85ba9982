// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a decoded value does to a table.
 *
 * @param before the fields of the row before an update or a delete, in the form of the value; null if the event does not have them
 * @param unchanged top-level fields of the value, by their names in it, that the source omitted because the update did not change them.
 *     They are null in the value
 * @param isKeyChange whether this is the insert of a row whose key has changed. Then {@code before} has only the old key, under which
 *     the unchanged values are stored, and a separate event deletes that key
 * @param position in the log of the source database, which orders changes across partitions; or {@link #NO_POSITION}
 * @param source the name of the source table; empty if the event lacks it, and null if the value is not from Debezium
 */
public record Change(
        Kind kind,
        @Nullable Object before,
        Set<String> unchanged,
        boolean isKeyChange,
        long position,
        @Nullable String source) {
    public static final long NO_POSITION = -1;

    /** An ordinary value. */
    public static final Change WRITE = new Change(Kind.WRITE, null, Set.of());

    public static final Change DELETE = new Change(Kind.DELETE, null, Set.of());

    public Change(Kind kind, @Nullable Object before, Set<String> unchanged) {
        this(kind, before, unchanged, false, NO_POSITION, null);
    }

    Change from(String sourceTable, long sourcePosition) {
        return new Change(kind, before, unchanged, isKeyChange, sourcePosition, sourceTable);
    }

    /** The kinds of changes. */
    public enum Kind {
        /** Adds a row, or replaces the row with the same key. */
        WRITE,
        /** Deletes the row with the key of the record, or of the value's fields. */
        DELETE,
        /** Deletes all earlier rows. */
        TRUNCATE,
        /** Changes no row, and is no bad record either. */
        NONE
    }
}
