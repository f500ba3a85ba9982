// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import java.nio.file.Path;
import java.util.Map;

/** The topic orders with two partitions, and its table, for tests of other packages. */
public final class OrdersTable implements AutoCloseable {
    public final Warehouse warehouse;
    private final PublishedTopic orders = new PublishedTopic("string", "json");

    public OrdersTable(Path directory) {
        warehouse = Warehouse.create(directory);
        orders.topic.createPartition(1);
    }

    public Map<String, String> settings() {
        return orders.settings;
    }

    public void add(int partition, String json) {
        orders.topic.add(partition, "key", json);
    }

    public void add(int partition, byte[] value) {
        orders.topic.add(partition, null, value);
    }

    private PublishSettings parsed() {
        return PublishSettings.of("orders", PublishedTopic.NAME, orders.settings)
                .endingWhenCaughtUp(true);
    }

    /** One round, with a new publisher as on a broker. */
    public void publish(TypeMapping mapping, CommitListener listener) {
        Tables.publish(warehouse, orders.topic.open(), parsed().creatingWith(mapping), () -> false, listener);
    }

    public void backfill(String from, String to) {
        new TableRepair(warehouse, parsed(), Randomness.secure())
                .backfill()
                .run(orders.topic.open(), LogPoint.parse(from), LogPoint.parse(to), () -> false, progress -> {});
    }

    public void rewrite() {
        new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                .run(orders.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, message -> {});
    }

    @Override
    public void close() {
        warehouse.close();
    }
}
