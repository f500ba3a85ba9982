// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.verify;

import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.KeyColumns;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Table;

/** Reports the dead letters of an upsert table, because each may be an update or a delete that a row has missed. */
public final class DeadLetterCheck {
    private DeadLetterCheck() {}

    public static TableReport addTo(TableReport report, Warehouse warehouse, TableName name) {
        Table table = warehouse.open(name);
        long letters = CommitStream.recorded(table)
                .map(new DeadLetters(Tables.letters(warehouse, name))::remaining)
                .orElse(0L);
        if (letters == 0 || !KeyColumns.of(table).isPresent()) {
            return report;
        }
        List<String> findings = new ArrayList<>(report.findings());
        findings.add(
                letters + " changes are dead letters, so rows may be missing or outdated. freshet table dlq list shows"
                        + " the reasons; apply the changes with dlq replay, or with rewrite if the type of a column has changed."
                        + " Remove invalid records with dlq discard");
        return new TableReport(
                report.table(), report.topic(), report.snapshotId(), report.partitions(), findings, report.index());
    }
}
