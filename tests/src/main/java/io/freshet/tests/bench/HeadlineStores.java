// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.objectstore.ListPrices;
import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ServerSocketFactory;

/** The simulated stores of one column: S3, and three S3 Express buckets of which the first is in the broker's zone. */
record HeadlineStores(Store main, List<Store> express) implements AutoCloseable {
    static HeadlineStores start() throws IOException {
        return start(0);
    }

    /** @param reservedBytes the memory that the main store allocates in advance */
    static HeadlineStores start(long reservedBytes) throws IOException {
        List<Store> express = new ArrayList<>();
        for (int zone = 0; zone < 3; zone++) {
            express.add(inMemory(StoreLatency.likeS3Express(11 + zone, zone > 0), 0));
        }
        return new HeadlineStores(inMemory(StoreLatency.likeS3(7), reservedBytes), express);
    }

    private static Store inMemory(StoreLatency latency, long reservedBytes) throws IOException {
        return Store.inMemory(ServerSocketFactory.getDefault(), reservedBytes).latency(latency);
    }

    /** The settings that the single broker and the cluster of a column share. */
    Map<String, String> settings(Column column) {
        return switch (column) {
            case KAFKA -> Map.of();
            // With undo, the deletion load would remove no objects, while Kafka removes its files.
            case BLOCK -> Map.of("wal.lanes", "block", "wal.lane", "block", "undo.retention.ms", "0");
            case REPLICATED -> Map.of("storage.uri", main.uri(), "wal.lanes", "express,s3", "wal.lane", "express");
            case EXPRESS ->
                Map.of(
                        "storage.uri",
                        main.uri(),
                        "wal.lanes",
                        "express,s3",
                        "wal.lane",
                        "express",
                        "wal.express.uris",
                        express.stream().map(Store::uri).collect(Collectors.joining(",")));
            case S3 -> Map.of("storage.uri", main.uri(), "wal.lanes", "s3", "wal.lane", "s3");
        };
    }

    /** What AWS would charge for the WAL requests so far. */
    double walDollars() {
        return main.requests().dollars("wal", ListPrices.S3)
                + express.stream()
                        .mapToDouble(store -> store.requests().dollars("wal", ListPrices.S3_EXPRESS))
                        .sum();
    }

    @Override
    public void close() throws IOException {
        main.close();
        for (Store store : express) {
            store.close();
        }
    }
}
