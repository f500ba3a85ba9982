// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.tables.engine.catalog.MemoryCatalogStore;
import io.freshet.tables.engine.catalog.ParsedMetadata;
import io.freshet.tables.engine.catalog.QuorumCatalog;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.store.StoreFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.io.FileInfo;

/**
 * A table in memory, published and maintained as by a broker. Iceberg takes timestamps from the system clock, so time passes by moving those
 * of the table's metadata into the past.
 */
final class AgingTable implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    final PublishedTopic orders = new PublishedTopic("string", "json");
    final Warehouse warehouse;
    final StoreFiles files;

    private final SchedulerThread scheduler = Threads.scheduler("aging-table");
    private final KeyIndexes indexes = KeyIndexes.temporary();
    private final ObjectStore store;
    private final Warehouse forRounds;

    AgingTable(Map<String, String> settings) {
        String uri = "memory:tables";
        store = ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
        String address = ObjectStores.address(uri).location();
        files = new StoreFiles(store, address);
        MemoryCatalogStore entries = new MemoryCatalogStore();
        warehouse = Warehouse.of(new QuorumCatalog(entries, files, address + "/tables", Randomness.secure()));
        forRounds = Warehouse.of(new QuorumCatalog(
                entries, files, address + "/tables", Randomness.secure(), new ParsedMetadata(8 << 20)));
        orders.settings.putAll(settings);
    }

    Table table() {
        return orders.table(warehouse);
    }

    /** The table as a round opens it. */
    TableMetadata metadataOfRound() {
        return TopicBinding.metadata(forRounds.open(PublishedTopic.NAME));
    }

    void round() {
        PublishSettings settings = PublishSettings.of("orders", PublishedTopic.NAME, orders.settings)
                .endingWhenCaughtUp(true);
        Tables.publish(
                forRounds,
                orders.topic.open(),
                settings,
                new PublisherParts(Writers.NONE, indexes),
                () -> false,
                commit -> {});
    }

    void maintain() {
        TableMaintenance.Limits limits =
                new TableMaintenance.Limits(128 << 20, TableMaintenance.Limits.DEFAULT_ORPHAN_AGE);
        Tables.maintain(
                warehouse, PublishedTopic.NAME, new TableMaintenance(Clock.system(), Randomness.secure(), limits));
    }

    void pass(Duration time) throws IOException {
        for (TableName name : List.of(PublishedTopic.NAME, PublishedTopic.NAME.deadLetters())) {
            Optional<Table> table = warehouse.find(name);
            if (table.isPresent()) {
                backdate(TopicBinding.metadata(table.get()), time);
            }
        }
    }

    private void backdate(TableMetadata metadata, Duration time) throws IOException {
        JsonNode json = JSON.readTree(TableMetadataParser.toJson(metadata));
        for (JsonNode entry : json.findParents("timestamp-ms")) {
            ((ObjectNode) entry).put("timestamp-ms", entry.get("timestamp-ms").asLong() - time.toMillis());
        }
        // The file is replaced in place, so a cached copy must differ in length.
        long length = files.newInputFile(metadata.metadataFileLocation()).getLength();
        byte[] text = (json
                        + " ".repeat((int)
                                Math.max(1, length + 1 - json.toString().length())))
                .getBytes(StandardCharsets.UTF_8);
        files.deleteFile(metadata.metadataFileLocation());
        try (OutputStream out =
                files.newOutputFile(metadata.metadataFileLocation()).create()) {
            out.write(text);
        }
    }

    long bytes(Predicate<String> locations) {
        return StreamSupport.stream(files.listPrefix(table().location()).spliterator(), false)
                .filter(file -> locations.test(file.location()))
                .mapToLong(FileInfo::size)
                .sum();
    }

    @Override
    public void close() {
        indexes.close();
        store.close();
        scheduler.close();
    }
}
