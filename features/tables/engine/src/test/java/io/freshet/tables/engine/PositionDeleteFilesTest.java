// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.FileRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.util.ContentFileUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How position delete files and deletion vectors are merged, read, expired and upgraded. */
class PositionDeleteFilesTest extends PositionMaintenanceFixture {
    @Test
    @Tag("slow")
    @Tag("tables")
    void thePublisherMergesItsDeleteFiles() {
        create(2, false, DeleteMode.positions);
        put(0, KEYS);
        for (int i = 0; i < 17; i++) {
            update(8);
        }
        assertThat(tasks()).allMatch(task -> task.deletes().size() <= 4);
        check();
    }

    @Test
    void aSharedDeleteFileIsReadOnce() {
        create(2, false, DeleteMode.positions);
        for (int i = 0; i < 5; i++) {
            update(KEYS / 2);
        }
        Collection<String> opened = new ConcurrentLinkedQueue<>();
        try (Warehouse noting = FaultyWarehouse.noting(directory, opened)) {
            List<Record> rows = new ArrayList<>();
            FileRows.read(orders.table(noting), tasks(), table().schema(), rows::add);
            assertThat(rows).hasSameSizeAs(expected.keySet());
        }
        assertThat(opened.stream().filter(file -> file.contains("-positions")))
                .hasSize(4)
                .doesNotHaveDuplicates();
    }

    /** Iceberg's own expiration would delete a Puffin file of two vectors when the first one is obsolete. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    @Tag("tables")
    void expirationAndOrphanRemovalKeepLiveVectors(boolean isForeign) throws IOException {
        create(3, false, DeleteMode.positions);
        table().updateProperties()
                .set("history.expire.max-snapshot-age-ms", "1")
                .set("history.expire.min-snapshots-to-keep", "1")
                .commit();
        put(0, 50);
        put(50, 100);
        for (List<Integer> ids : List.of(List.of(0, 50), List.of(1), List.of(2))) {
            ids.forEach(this::delete);
            orders.publish(fast);
        }
        if (isForeign) {
            table().expireSnapshots().commit();
        } else {
            maintenance(Duration.ofSeconds(-10)).run(table(), Set.of());
        }
        assertThat(table().snapshots()).hasSize(1);
        check();
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith(".puffin")))
                    .as("one for each data file; without orphan removal, also the one that the last commit replaced")
                    .hasSize(isForeign ? 3 : 2);
        }
    }

    @Test
    void maintenanceReplacesPositionDeletesAfterAnUpgradeToFormatThree() {
        create(2, false, DeleteMode.positions);
        put(0, 20);
        put(0, 1);
        table().updateProperties().set("format-version", "3").commit();

        compact(fast);

        assertThat(tasks().stream().flatMap(task -> task.deletes().stream()))
                .singleElement()
                .matches(ContentFileUtil::isDV);
        assertThat(table().currentSnapshot().summary()).containsEntry("total-delete-files", "1");
        assertThat(rows(table(), table().currentSnapshot().snapshotId(), table().schema()))
                .hasSize(20);
    }
}
