// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.UpsertFiles;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The dead letters of a table with erasures that are updates without an earlier row. That row may have been erased, so a rewrite must not
 * take the omitted values from its record. They stay dead letters, which a replay completes from the table. Used by one thread.
 */
final class OrphanedUpdates {
    private final Table table;
    private final DeadLetters letters;
    private final RecordSet places = new RecordSet();

    OrphanedUpdates(Table table, DeadLetters letters) {
        this.table = table;
        this.letters = letters;
        update();
    }

    /** Adds those that were published meanwhile. */
    void update() {
        if (!KeyColumns.of(table).isPresent() || Erasures.of(table).coversNothing()) {
            return;
        }
        letters.table().ifPresent(found -> {
            found.refresh();
            DeadLetterFilter.ALL.read(found, "", letter -> {
                if (UpsertFiles.lacksEarlierRow(letter.reason())) {
                    places.add(letter.place());
                }
            });
        });
    }

    boolean contains(ConsumerRecord<?, ?> record) {
        return places.contains(new RowPlace(record.partition(), record.offset()));
    }
}
