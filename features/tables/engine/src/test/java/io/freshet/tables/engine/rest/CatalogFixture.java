// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.tables.api.CatalogOperation;
import io.freshet.tables.api.CatalogPermissions;
import io.freshet.tables.api.CatalogStore.Change;
import io.freshet.tables.api.TableService.Reply;
import io.freshet.tables.api.TableService.Request;
import io.freshet.tables.engine.catalog.EntryNames;
import io.freshet.tables.engine.catalog.MemoryCatalogStore;
import io.freshet.tables.engine.catalog.QuorumCatalog;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.store.StoreFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;

/** The built-in catalog over a directory store, with the namespace {@code topics}. JSON in tests uses single quotes. */
final class CatalogFixture implements AutoCloseable {
    static final String SCHEMA =
            "{'type': 'struct', 'fields': [{'id': 1, 'name': 'n', 'type': 'int', 'required': true}]}";

    final MemoryCatalogStore entries = new MemoryCatalogStore();
    final String address;
    final StoreFiles files;
    final Warehouse warehouse;

    private final Path directory;
    private final SchedulerThread scheduler = Threads.scheduler("test");
    private final ObjectStore store;
    private final RestCatalog catalog;

    CatalogFixture(Path directory) {
        this.directory = directory;
        String uri = directory.toUri().toString();
        store = ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
        address = ObjectStores.address(uri).location();
        files = new StoreFiles(store, address);
        warehouse = Warehouse.of(new QuorumCatalog(entries, files, address + "/tables", Randomness.secure()));
        catalog = new RestCatalog(warehouse, Map.of());
        warehouse.namespaces().createNamespace(Namespace.of("topics"));
    }

    Reply send(CatalogPermissions caller, CatalogOperation operation, String table, String body) {
        return send(new Request(operation, "topics", table, Map.of(), body.replace('\'', '"'), caller));
    }

    Reply send(CatalogOperation operation, String table, String body) {
        return send(TestPermissions.ALL, operation, table, body);
    }

    Reply send(Request request) {
        return catalog.handle(request);
    }

    static String commit(String updates) {
        return "{'requirements': [], 'updates': [" + updates + "]}";
    }

    static String snapshot(String files, String summary) {
        return "{'action': 'add-snapshot', 'snapshot': {'snapshot-id': 7, 'sequence-number': 9, 'timestamp-ms': "
                + Clock.system().wallMs() + ", " + files + ", 'summary': {'operation': 'append'" + summary + "}}}";
    }

    /** A table with a topic's columns and without a binding, as earlier releases created it. */
    Table create(String name) {
        return warehouse.openOrCreate(TableName.in("topics", name), ColumnFormat.string, ColumnFormat.string);
    }

    /** Changes a table without any check, as earlier releases allowed. */
    void store(String name, Consumer<TableMetadata.Builder> change) throws IOException {
        TableMetadata base = TopicBinding.metadata(warehouse.load(TableIdentifier.of("topics", name)));
        TableMetadata.Builder builder = TableMetadata.buildFrom(base);
        change.accept(builder);
        TableMetadata next = builder.build();
        String file = next.location() + "/metadata/00009-" + Randomness.secure().nextUuid() + ".metadata.json";
        Files.writeString(oldFile(file), TableMetadataParser.toJson(next));
        entries.swap(List.of(new Change(EntryNames.table(List.of("topics", name)), base.metadataFileLocation(), file)));
    }

    /** Creates a file that is old enough to be an orphan. */
    Path oldFile(String location) throws IOException {
        Path file = directory.resolve(location.substring(address.length() + 1));
        Files.createDirectories(file.getParent());
        Files.writeString(file, "contents");
        return Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }

    @Override
    public void close() {
        store.close();
        scheduler.close();
    }
}
