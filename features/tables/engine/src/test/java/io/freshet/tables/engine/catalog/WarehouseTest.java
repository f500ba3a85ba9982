// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several writers open the catalog of one directory, as separate processes would. */
final class WarehouseTest {
    private static final int WRITERS = 4;
    private static final int NAMESPACES = 20;

    @TempDir
    Path directory;

    @Test
    void writersThatCreateTheSameTableAtTheSameMomentShareIt() throws Exception {
        CyclicBarrier together = new CyclicBarrier(WRITERS);
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try {
            List<Future<List<String>>> created = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                created.add(threads.submit(() -> tables(together)));
            }
            List<String> first = created.get(0).get();
            assertThat(first).hasSize(NAMESPACES).doesNotHaveDuplicates();
            for (Future<List<String>> tables : created) {
                assertThat(tables.get()).isEqualTo(first);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A topic may be deleted, and then its table, while a publisher is about to make that. */
    @Test
    void aTableThatNobodyWantsAnyMoreDoesNotComeBack() {
        TableName name = TableName.parse("topics.orders");
        for (int looks = 0; looks < 2; looks++) {
            AtomicInteger left = new AtomicInteger(looks);
            try (Warehouse warehouse = Warehouse.create(directory)) {
                Warehouse publisher = warehouse.creatingTablesWhile(() -> left.getAndDecrement() > 0);
                assertThatThrownBy(() -> publisher.openOrCreate(name, ColumnFormat.string, ColumnFormat.string))
                        .isInstanceOf(FreshetException.class)
                        .hasMessageContaining("was deleted or is no longer published");
                assertThat(warehouse.names()).isEmpty();
            }
        }
    }

    private List<String> tables(CyclicBarrier together) throws Exception {
        List<String> identities = new ArrayList<>();
        together.await(1, TimeUnit.MINUTES);
        try (Warehouse warehouse = Warehouse.create(directory)) {
            for (int i = 0; i < NAMESPACES; i++) {
                together.await(1, TimeUnit.MINUTES);
                Table table = warehouse.openOrCreate(
                        TableName.parse("space" + i + ".events"), ColumnFormat.string, ColumnFormat.string);
                identities.add(table.uuid().toString());
            }
        }
        return identities;
    }
}
