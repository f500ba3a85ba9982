// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.tables.engine.store.StoreFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.NamespaceNotEmptyException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumCatalogTest {
    private static final Schema SCHEMA = new Schema(Types.NestedField.required(1, "id", Types.LongType.get()));
    private static final TableIdentifier ORDERS = TableIdentifier.of("shop", "orders");

    private final MemoryCatalogStore entries = new MemoryCatalogStore();
    private final SchedulerThread scheduler = Threads.scheduler("test");

    @TempDir
    Path directory;

    private ObjectStore store;
    private StoreFiles files;
    private String address;

    @BeforeEach
    void open() {
        String uri = directory.toUri().toString();
        store = ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
        address = ObjectStores.address(uri).location();
        files = new StoreFiles(store, address);
    }

    @AfterEach
    void close() {
        store.close();
        scheduler.close();
    }

    private QuorumCatalog catalog() {
        return new QuorumCatalog(entries, files, address + "/tables", Randomness.secure());
    }

    @Test
    void serversSeeTheSameTablesAndOneOfTwoCommitsIsTaken() {
        QuorumCatalog one = catalog();
        QuorumCatalog other = catalog();
        one.createNamespace(Namespace.of("shop"), Map.of("owner", "Zoë"));
        Table mine = one.createTable(ORDERS, SCHEMA);
        Table theirs = other.loadTable(ORDERS);
        assertThat(theirs.location())
                .isEqualTo(mine.location())
                .startsWith("file://" + directory + "/tables/shop/orders-");
        var late = theirs.updateProperties().set("b", "2");
        theirs.refresh();
        mine.updateProperties().set("a", "1").commit();
        late.commit(); // after a refresh of its own
        mine.refresh();
        assertThat(mine.properties()).containsEntry("a", "1").containsEntry("b", "2");
        var schemaChange = theirs.updateSchema().addColumn("x", Types.LongType.get());
        mine.updateSchema().addColumn("y", Types.LongType.get()).commit();
        assertThatThrownBy(schemaChange::commit).isInstanceOf(CommitFailedException.class);
    }

    @Test
    void aRepeatedChangeThatHasLeftTheMetadataLogIsNotReportedAsFailed() {
        QuorumCatalog catalog = catalog();
        catalog.createNamespace(Namespace.of("shop"));
        Table table = catalog.buildTable(ORDERS, SCHEMA)
                .withProperty("write.metadata.previous-versions-max", "1")
                .create();
        entries.repeatNextChange(() -> List.of("1", "2")
                .forEach(value -> catalog.loadTable(ORDERS)
                        .updateProperties()
                        .set("b", value)
                        .commit()));

        assertThatThrownBy(() -> table.updateProperties().set("a", "1").commit())
                .isInstanceOf(CommitStateUnknownException.class);
    }

    @Test
    void aLostResponseIsReportedAsOne() {
        QuorumCatalog catalog = catalog();
        catalog.createNamespace(Namespace.of("shop"));
        Table table = catalog.createTable(ORDERS, SCHEMA);
        entries.loseNextResponse();
        assertThatThrownBy(() -> table.updateProperties().set("a", "1").commit())
                .isInstanceOf(CommitStateUnknownException.class);
        assertThat(catalog.loadTable(ORDERS).properties())
                .as("its metadata are kept")
                .containsEntry("a", "1");
    }

    @Test
    void namespacesAndNamesBehaveAsInOtherCatalogs() {
        QuorumCatalog catalog = catalog();
        assertThatThrownBy(() -> catalog.createTable(ORDERS, SCHEMA)).isInstanceOf(NoSuchNamespaceException.class);
        catalog.createNamespace(Namespace.of("shop"));
        catalog.createNamespace(Namespace.of("shop", "eu"));
        catalog.createNamespace(Namespace.of("shop2"));
        assertThatThrownBy(() -> catalog.createNamespace(Namespace.of("shop")))
                .isInstanceOf(AlreadyExistsException.class);
        assertThat(catalog.listNamespaces()).containsExactly(Namespace.of("shop"), Namespace.of("shop2"));
        assertThat(catalog.listNamespaces(Namespace.of("shop"))).containsExactly(Namespace.of("shop", "eu"));
        catalog.createTable(ORDERS, SCHEMA);
        catalog.createTable(TableIdentifier.of(Namespace.of("shop", "eu"), "orders"), SCHEMA);
        assertThat(catalog.listTables(Namespace.of("shop"))).containsExactly(ORDERS);
        assertThatThrownBy(() -> catalog.createTable(ORDERS, SCHEMA)).isInstanceOf(AlreadyExistsException.class);
        assertThatThrownBy(() -> catalog.dropNamespace(Namespace.of("shop")))
                .isInstanceOf(NamespaceNotEmptyException.class);
        TableIdentifier renamed = TableIdentifier.of("shop2", "Bestellungen für Zoë");
        catalog.renameTable(ORDERS, renamed);
        assertThat(catalog.tableExists(ORDERS)).isFalse();
        assertThat(catalog.loadTable(renamed).schema().columns()).hasSize(1);
        catalog.setProperties(Namespace.of("shop2"), Map.of("a", "1", "b", "2"));
        catalog.removeProperties(Namespace.of("shop2"), java.util.Set.of("a"));
        assertThat(catalog.loadNamespaceMetadata(Namespace.of("shop2"))).isEqualTo(Map.of("b", "2"));
        assertThat(catalog.dropTable(renamed, true)).isTrue();
        assertThat(catalog.dropTable(renamed, true)).isFalse();
        assertThatThrownBy(() -> catalog.loadTable(renamed)).isInstanceOf(NoSuchTableException.class);
        assertThat(catalog.dropNamespace(Namespace.of("shop2"))).isTrue();
    }

    @Test
    void filesOfAnySizeComeBackAsTheyWere() throws IOException {
        byte[] bytes = new byte[9_500_000];
        new Random(1).nextBytes(bytes);
        for (int size : new int[] {0, 1, 70_000, 4 << 20, bytes.length}) {
            String location = address + "/tables/f" + size;
            try (PositionOutputStream out = files.newOutputFile(location).create()) {
                for (int at = 0; at < size; ) {
                    int count = Math.min(1_234_567, size - at);
                    out.write(bytes, at, count);
                    at += count;
                }
                assertThat(out.getPos()).isEqualTo(size);
            }
            try (InputStream in = files.newInputFile(location).newStream()) {
                assertThat(in.readAllBytes()).isEqualTo(java.util.Arrays.copyOf(bytes, size));
            }
        }
        try (SeekableInputStream in =
                files.newInputFile(address + "/tables/f" + bytes.length).newStream()) {
            in.seek(7_000_000);
            assertThat((byte) in.read()).isEqualTo(bytes[7_000_000]);
            in.seek(3);
            assertThat((byte) in.read()).isEqualTo(bytes[3]);
            assertThat(in.getPos()).isEqualTo(4);
        }
        assertThat(files.listPrefix(address + "/tables"))
                .extracting(file -> file.location().substring(address.length()) + " " + file.size())
                .containsExactlyInAnyOrder(
                        "/tables/f0 0",
                        "/tables/f1 1",
                        "/tables/f70000 70000",
                        "/tables/f4194304 4194304",
                        "/tables/f9500000 9500000");
        assertThatThrownBy(() -> files.newOutputFile(address + "/tables/f1").create())
                .isInstanceOf(org.apache.iceberg.exceptions.AlreadyExistsException.class);
        assertThatThrownBy(() -> files.newInputFile("file:///etc/hostname"))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("outside the warehouse");
    }
}
