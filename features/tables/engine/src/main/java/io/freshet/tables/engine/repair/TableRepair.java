// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import java.util.Optional;
import org.apache.iceberg.Table;

/** What can be repaired in the table of one topic. Used by one thread. */
public final class TableRepair {
    private final Table table;
    private final DeadLetterTable letters;
    private final PublishSettings settings;
    private final Randomness randomness;

    /** @throws io.freshet.common.FreshetException MISSING if there is no such table */
    public TableRepair(Warehouse warehouse, PublishSettings settings, Randomness randomness) {
        this.settings = settings;
        this.randomness = randomness;
        table = warehouse.open(settings.table());
        letters = Tables.letters(warehouse, settings.table());
    }

    public DeadLetterTable letters() {
        return letters;
    }

    /** Makes rows of dead letters. */
    public Replay replay() {
        return new Replay(table, letters, settings.rows(), randomness);
    }

    /** Writes a range of the topic again. */
    public Backfill backfill() {
        return new Backfill(table, letters, settings.rows(), randomness);
    }

    /** Ends a backfill, wherever it runs; returns how many files are gone, empty if there is none. */
    public Optional<Integer> abortBackfill() {
        return Backfill.abort(table, letters);
    }

    /** Lets the table go on from elsewhere. */
    public Seek seek() {
        return new Seek(table, letters, settings.rows(), randomness);
    }
}
