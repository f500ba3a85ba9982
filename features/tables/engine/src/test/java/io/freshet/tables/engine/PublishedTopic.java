// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.verify.TableCheck;
import io.freshet.tables.engine.verify.TableReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Table;

/** A topic of one partition and its table in a warehouse, with what tests do with both. */
final class PublishedTopic {
    static final TableName NAME = TableName.parse("topics.orders");

    final MemoryTopic topic = new MemoryTopic("orders");
    final Map<String, String> settings = new HashMap<>();

    PublishedTopic(String keyFormat, String valueFormat) {
        topic.createPartition(0);
        settings.put("table.key.format", keyFormat);
        settings.put("table.value.format", valueFormat);
    }

    /** JSON that does not fit is a bad record, as in the tables of release 0.5.0. */
    PublishedTopic rejectingMismatches() {
        settings.put("table.json.mismatches", "reject");
        return this;
    }

    Table table(Warehouse warehouse) {
        return Tables.openOrCreate(warehouse, PublishSettings.of("orders", NAME, settings));
    }

    List<CommitReport> publish(Warehouse warehouse) {
        return publish(warehouse, Clock.system());
    }

    List<CommitReport> publish(Warehouse warehouse, Clock clock) {
        List<CommitReport> commits = new ArrayList<>();
        try (KeyIndexes indexes = KeyIndexes.temporary()) {
            new Publisher(
                            table(warehouse),
                            Tables.letters(warehouse, NAME),
                            topic.open(),
                            PublishSettings.of("orders", NAME, settings).endingWhenCaughtUp(true),
                            new PublisherParts(Writers.NONE, indexes),
                            clock,
                            Randomness.secure())
                    .run(() -> false, commits::add);
        }
        return commits;
    }

    TableReport check(Warehouse warehouse) {
        return new TableCheck(table(warehouse), Tables.letters(warehouse, NAME), "topics.orders")
                .run(Optional.of(topic.open()), RowSettings.of(settings));
    }

    List<String> rows(Warehouse warehouse) throws IOException {
        return TableRows.withFields(table(warehouse));
    }

    /** Records that did not fit, with the reasons. */
    List<String> letters(Warehouse warehouse) throws IOException {
        Optional<Table> letters = warehouse.find(NAME.deadLetters());
        return letters.isEmpty() ? List.of() : TableRows.withReasons(letters.get());
    }

    String type(Warehouse warehouse, String column) {
        return String.valueOf(table(warehouse).schema().findType(column));
    }
}
