// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.verify.TableCheck;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three commits of five offsets each: three rows, a dead letter and a gap. */
class TableRangeTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private final List<DataFile> files = new ArrayList<>();
    private Warehouse warehouse;

    @BeforeEach
    void publish() throws IOException {
        warehouse = Warehouse.create(directory);
        for (int commit = 0; commit < 3; commit++) {
            List.of("{\"v\": 1}", "no JSON", "{\"v\": 2}", "{\"v\": 3}")
                    .forEach(value -> orders.topic.add(0, "a", value));
            orders.topic.addGap(0, 1);
            orders.publish(warehouse);
            try (CloseableIterable<FileScanTask> newest = orders.table(warehouse)
                    .newScan()
                    .filter(Expressions.equal("_kafka.offset", 5L * commit))
                    .includeColumnStats()
                    .planFiles()) {
                newest.forEach(task -> files.add(task.file()));
            }
        }
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private TableReport verify(String from, String to) {
        TableRange range = new TableRange(LogPoint.parse(from), LogPoint.parse(to));
        return new TableCheck(orders.table(warehouse), Tables.letters(warehouse, PublishedTopic.NAME), "orders", range)
                .run(Optional.of(orders.topic.open()));
    }

    private long digest(String from, String to) {
        return HexFormat.fromHexDigitsToLong(
                verify(from, to).partitions().get(0).digest());
    }

    @Test
    void aRangeGrowsToCommitsAndAccountsForEachOffset() {
        TableReport report = verify("6", "8");

        assertThat(report.findings()).isEmpty();
        assertThat(report.partitions())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("digest")
                .containsExactly(new PartitionReport(0, 5, 10, 3, 1, 0, 0, 4, 1, 0, 0, ""));
        assertThat(digest("0", "5") + digest("5", "15")).isNotZero().isEqualTo(digest("earliest", "latest"));
    }

    @Test
    void damageIsFoundInItsRangeOnly() {
        Table table = orders.table(warehouse);
        Deletions.asFault(table, table.newDelete().deleteFile(files.get(0)));
        orders.table(warehouse).newFastAppend().appendFile(files.get(2)).commit();

        assertThat(verify("0", "5").findings()).anyMatch(finding -> finding.contains("the table contains 0"));
        assertThat(verify("5", "10").findings()).isEmpty();
        assertThat(verify("10", "latest").findings()).anyMatch(finding -> finding.contains("are duplicates"));
    }

    @Test
    void filesOutsideOfTheRangeAreNotRead() {
        orders.table(warehouse).io().deleteFile(files.get(0).location());

        assertThat(verify("5", "latest").findings()).isEmpty();
    }

    @Test
    void anEmptyRangeProvesNothing() {
        assertThatThrownBy(() -> verify("20", "30")).hasMessageContaining("No records are published between");
    }
}
