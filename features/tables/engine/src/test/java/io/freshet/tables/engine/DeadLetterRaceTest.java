// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dead-letter table stays consistent with the main table, even if a writer is late or has a stale epoch. */
class DeadLetterRaceTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "json");

    private void publish(Warehouse warehouse, String value) {
        orders.topic.add(0, "key", value);
        orders.publish(warehouse);
    }

    @Test
    void aPublisherThatKnowsAnOldCommitTakesNoNewerLettersBack() throws IOException {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            publish(warehouse, "no JSON");
            CommitStream late = new CommitStream(orders.table(warehouse));
            StreamHead old = late.read().head().orElseThrow();
            publish(warehouse, "no JSON either");
            publish(warehouse, "{}");

            new DeadLetters(Tables.letters(warehouse, PublishedTopic.NAME)).settle(late, old, "late");

            assertThat(orders.letters(warehouse)).hasSize(2);
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void lettersFollowACorrectionWhoseEpochIsBelowTheirOwn() throws IOException {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            publish(warehouse, "no JSON");
            long first = orders.table(warehouse).currentSnapshot().snapshotId();
            publish(warehouse, "no JSON either");
            new TableHistory(orders.table(warehouse)).rollBack(first);

            new Backfill(
                            orders.table(warehouse),
                            Tables.letters(warehouse, PublishedTopic.NAME),
                            RowSettings.of(orders.settings),
                            Randomness.secure())
                    .run(
                            orders.topic.open(),
                            LogPoint.parse("earliest"),
                            LogPoint.parse("latest"),
                            () -> false,
                            progress -> {});
            publish(warehouse, "{}");

            assertThat(orders.letters(warehouse)).hasSize(2);
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }
}
