// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.Set;

/**
 * What one record does to one key of an upsert table.
 *
 * @param unchanged the IDs of the columns whose values the record omits
 * @param isSelected whether the user has asked to repair the record; otherwise the table has applied it
 * @param isExposed whether log compaction can have removed a later delete of the key without removing this record
 * @param recordId of the record in the {@link KeySpill}
 */
record KeyEvent(
        Origin origin, Kind kind, Set<Integer> unchanged, boolean isSelected, boolean isExposed, long recordId) {
    /** The effects on a key. */
    enum Kind {
        /** Writes a complete row. */
        WRITE,
        /** Writes a row whose omitted values are those of the key's previous row. */
        UPDATE,
        /** Writes a row whose omitted values are those of another key's row. */
        ARRIVAL,
        DELETE,
        /** Deletes the row, because the record writes it under another key. */
        DEPARTURE;

        boolean isDelete() {
            return this == DELETE || this == DEPARTURE;
        }
    }

    RowPlace place() {
        return new RowPlace(origin.partition(), origin.offset());
    }
}
