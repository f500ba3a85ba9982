// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.catalog.CatalogDialect;
import io.freshet.tables.engine.catalog.ExternalRestServer;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The size of a table's metadata, as the catalog sees it after each request. */
class MetadataSizeTest {
    @TempDir
    Path store;

    private static StreamHead head(String commitId, int partitions) {
        Map<Integer, PartitionProgress> progress = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            progress.put(
                    partition,
                    PartitionProgress.at(1_000_000_000).plus(9_000_000_000L, 8_000_000_000L, Long.MIN_VALUE));
        }
        return new StreamHead("orders", "first", 99, "writer", commitId, progress);
    }

    /** With a limit of 1/100 of the default. {@code -Dfreshet.metadata.scale=100} measures the real sizes. */
    @ParameterizedTest
    @EnumSource(names = {"GLUE", "S3TABLES"})
    void metadataStaysBelowTheLimitOfTheCatalog(CatalogDialect dialect) throws IOException {
        try (ExternalRestServer server = new ExternalRestServer(dialect, store);
                Warehouse warehouse = server.open(Map.of("freshet.location", "file://" + store + "/lake"))) {
            check(server, warehouse.openOrCreate(PublishedTopic.NAME, ColumnFormat.raw, ColumnFormat.raw));
        }
    }

    @Test
    void anIdleTableWithoutALimitShrinksToTheDefault() {
        try (Warehouse warehouse = Warehouse.create(store)) {
            Table table = warehouse.openOrCreate(PublishedTopic.NAME, ColumnFormat.raw, ColumnFormat.raw);
            CommitStream stream = new CommitStream(table);
            StreamHead head = head("first", 10_000);
            stream.commit(stream.read(), head, TableChange.adding(List.of()));
            Transaction history = table.newTransaction();
            for (int commit = 0; commit < 20; commit++) {
                AppendFiles append = history.newFastAppend();
                table.currentSnapshot().summary().forEach((name, value) -> {
                    if (name.startsWith("freshet.")) {
                        append.set(name, value);
                    }
                });
                append.commit();
            }
            history.commitTransaction();

            assertThat(stream.resume().head()).contains(head);

            assertThat(table.io()
                            .newInputFile(TopicBinding.metadata(table).metadataFileLocation())
                            .getLength())
                    .isBetween(8_000_000L, 16_000_000L);
        }
    }

    private static void check(ExternalRestServer server, Table table) {
        int scale = Integer.getInteger("freshet.metadata.scale", 1);
        assertThat(TableTraits.of(table).maxMetadataBytes()).isEqualTo(8_000_000);
        table.updateProperties()
                .set(TableTraits.MAX_METADATA_BYTES, Integer.toString(80_000 * scale))
                .commit();
        CommitStream stream = new CommitStream(table);
        TablePosition position = stream.read();

        for (int partitions : List.of(100 * scale, 500 * scale)) {
            for (int commit = 0; commit < 8; commit++) {
                position = stream.commit(
                                position, head(partitions + "-" + commit, partitions), TableChange.adding(List.of()))
                        .orElseThrow();
            }
            System.out.println(partitions + " partitions: at most " + server.maxMetadataBytes + " bytes");
            assertThat(server.maxMetadataBytes.get())
                    .isLessThan(scale * (partitions == 100 * scale ? 95_000L : 200_000L));
        }

        TablePosition last = stream.read();
        assertThat(last).isEqualTo(position);
        assertThatThrownBy(() -> stream.commit(last, head("too many", 600 * scale), TableChange.adding(List.of())))
                .hasMessageContaining("partitions do not fit into the metadata");
    }
}
