// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rewrite that would discard rows, or publish outdated or skipped records, requires confirmation. */
class RewriteConfirmationTest extends RewriteFixture {
    @Test
    void rowsWhoseKeyCannotBeConvertedAreDiscardedOnlyWithConfirmation() throws IOException {
        upsertBy("at");
        write(1, 0);
        event("c", "{\"id\":2,\"born\":20000,\"at\":0,\"price\":\"B88=\"}");
        publish();
        orders.topic.deleteBefore(0, 1);

        assertThatThrownBy(() -> rewrite(NOTHING)).hasMessageContaining("--accept-loss");
        assertThat(rows()).contains(old(0, 1, 0));
        assertThat(countFiles(".parquet")).isOne();

        assertThat(rewrite(new Rewrite.Accepted(false, true, false)).discardedRows())
                .isOne();
        assertThat(rows()).containsExactly("1: 2 2024-10-04 1970-01-01T00:00 19.99");
        assertValid();
    }

    @Test
    void outdatedRowsFromAnotherPartitionReturnOnlyWithConfirmation() throws IOException {
        upsertBy("id");
        orders.settings.remove("table.envelope");
        orders.topic.createPartition(1);
        for (int partition = 0; partition < 2; partition++) {
            orders.topic.add(partition, (String) null, "{\"id\":" + partition + ",\"n\":1}");
        }
        orders.publish(warehouse);
        for (int partition = 0; partition < 2; partition++) {
            orders.topic.add(1 - partition, (String) null, "{\"id\":" + partition + ",\"n\":2}");
        }
        orders.publish(warehouse);
        orders.topic.deleteBefore(1, 2);
        List<String> before = orders.rows(warehouse);

        assertThatThrownBy(() -> rewrite(NOTHING)).hasMessageContaining("1 rows that were already replaced");

        assertThat(orders.rows(warehouse)).isEqualTo(before).hasSize(2).allMatch(row -> row.contains("n=2"));
        assertThat(rewrite(new Rewrite.Accepted(false, true, false)).rows()).isEqualTo(2);
    }

    @Test
    void aRewriteNeedsARecordAndConfirmationForSkippedOffsets() {
        write(1, 0);
        publish();
        write(2, 0);
        new TableRepair(warehouse, settings(), Randomness.secure())
                .seek()
                .run(orders.topic.open(), LogPoint.parse("latest"));
        assertThatThrownBy(() -> rewrite(NOTHING)).hasMessageContaining("--include-skipped");

        orders.topic.deleteBefore(0, 2);
        assertThatThrownBy(() -> rewrite(new Rewrite.Accepted(false, false, true)))
                .hasMessageContaining("no valid published record");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTableThatSkipsBadRecordsNeedsConfirmationOnlyIfSkippedRecordsBecomeRows(boolean isUpsert) throws IOException {
        orders.settings.put("table.errors", "skip");
        if (isUpsert) {
            upsertBy("id");
        }
        write(1, 0);
        write(1, 1);
        orders.topic.add(0, (String) null, "{torn");
        publish();
        rewrite(NOTHING);
        List<String> before = rows();

        write(2, 0);
        new TableRepair(warehouse, settings(), Randomness.secure())
                .seek()
                .run(orders.topic.open(), LogPoint.parse("latest"));
        orders.topic.deleteBefore(0, 1);
        assertThatThrownBy(() -> rewrite(NOTHING)).hasMessageContaining("--include-skipped");
        assertThat(rows()).isEqualTo(before);

        rewrite(new Rewrite.Accepted(false, false, true));
        assertThat(rows()).hasSize(before.size() + 1).contains(right(3, 2, 0));
    }
}
