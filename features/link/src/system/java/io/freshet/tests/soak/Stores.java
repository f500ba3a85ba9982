// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.soak;

import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One S3 server with the cluster's store, the three express stores and the backup. Brokers reach each store through its own proxy. */
record Stores(Path directory, Store server, List<Store> proxies) implements AutoCloseable {
    static final int EXPRESS_STORES = 3;

    static Stores start(Path directory) throws Exception {
        Stores stores = new Stores(directory, Store.start(directory, "backup"), new ArrayList<>());
        for (int i = 0; i <= EXPRESS_STORES; i++) {
            stores.proxies.add(stores.server.newEndpoint());
        }
        return stores;
    }

    /** Creates the buckets of a cluster, and returns the settings that select them. */
    Map<String, String> create(String name) throws IOException {
        for (int i = 0; i <= EXPRESS_STORES; i++) {
            Files.createDirectories(directory.resolve(name + i));
        }
        return Map.of(
                "storage.uri", proxied(name, 0),
                "wal.express.uris",
                        IntStream.rangeClosed(1, EXPRESS_STORES)
                                .mapToObj(i -> proxied(name, i))
                                .collect(Collectors.joining(",")));
    }

    /** @param store 0 for the cluster's store, and from 1 for the express stores */
    String proxied(String name, int store) {
        return proxies.get(store).uri(name + store);
    }

    Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(server.credentials());
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        return environment;
    }

    @Override
    public void close() throws IOException {
        for (Store proxy : proxies) {
            proxy.close();
        }
        server.close();
    }
}
