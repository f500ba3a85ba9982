// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.StoreAddress;
import io.freshet.tables.api.ExternalCatalog.Kind;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.engine.catalog.ExternalCatalogs;
import io.freshet.tables.engine.catalog.ParsedMetadata;
import io.freshet.tables.engine.catalog.QuorumCatalog;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rest.RestCatalog;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tables.engine.store.StoreFiles;
import java.util.Map;

/**
 * The warehouse that a server's settings name.
 *
 * @param forRounds the same tables, with cached metadata. Snapshots cache their manifest lists, so maintenance would miss a lost one there
 * @param clientDefaults what other engines need to reach its files
 */
record HostWarehouse(Warehouse warehouse, Warehouse forRounds, ObjectStore store, Map<String, String> clientDefaults)
        implements AutoCloseable {
    private static final String DIRECTORY = "/tables";
    private static final int HEAP_PER_CACHED_BYTE = 32;

    static HostWarehouse open(TableHost host) {
        StoreAddress address = ObjectStores.address(host.warehouse());
        Map<String, String> clientDefaults = RestCatalog.clientDefaults(host.warehouse(), address);
        if (!host.storage().equals(host.warehouse())) {
            clientDefaults.put(
                    ClientFiles.STORAGE_LOCATION,
                    ObjectStores.address(host.storage()).location());
        }
        clientDefaults.putAll(ClientFiles.walStoreProperties(host.walStores()));
        // The tables of an external REST catalog may be in other buckets, where the store's key does not apply.
        if (host.external().filter(outer -> outer.kind() != Kind.jdbc).isEmpty()) {
            clientDefaults.putAll(RestCatalog.encryptionDefaults(address));
        }
        ObjectStore store =
                ObjectStores.open(host.warehouse(), host.meters(), host.clock(), host.scheduler(), host.randomness());
        try {
            StoreFiles files = new StoreFiles(store, address.location(), ClientFiles.reserved(clientDefaults));
            String location = address.location() + DIRECTORY;
            Warehouse warehouse = host.external()
                    .map(outer -> ExternalCatalogs.open(outer, files, location, clientDefaults))
                    .orElseGet(
                            () -> Warehouse.of(new QuorumCatalog(host.catalog(), files, location, host.randomness())));
            ParsedMetadata parsed = new ParsedMetadata(Runtime.getRuntime().maxMemory() / HEAP_PER_CACHED_BYTE);
            Warehouse forRounds = host.external().isPresent()
                    ? warehouse
                    : Warehouse.of(new QuorumCatalog(host.catalog(), files, location, host.randomness(), parsed));
            clientDefaults.put(
                    Warehouse.ERASURE_DEADLINE_MS,
                    Long.toString(host.erasureDeadline().toMillis()));
            return new HostWarehouse(warehouse, forRounds, store, clientDefaults);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    @Override
    public void close() {
        warehouse.close();
        store.close();
    }
}
