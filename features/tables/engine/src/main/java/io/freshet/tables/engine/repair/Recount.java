// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.Map;
import java.util.TreeMap;

/** Changes of a table's counts, by partition, with the offsets that they concern. Not thread-safe. */
final class Recount {
    private final Map<Integer, Correction.Range> ranges = new TreeMap<>();

    /** Counts a row of an append table as skipped. */
    void skipRow(RowPlace place, long digest) {
        add(place, new ProgressChange(-1, -digest, 0, 0, 0, 1, 0));
    }

    /** Counts a dead letter as skipped. */
    void skipLetter(DeadLetter letter) {
        add(letter.place(), new ProgressChange(0, 0, 0, -1, -letter.digest(), 1, 1));
    }

    void add(RowPlace place, ProgressChange change) {
        add(place.partition(), new Correction.Range(place.offset(), place.offset() + 1, change));
    }

    void add(int partition, Correction.Range range) {
        ranges.merge(partition, range, Correction.Range::plus);
    }

    Map<Integer, Correction.Range> ranges() {
        return ranges;
    }
}
