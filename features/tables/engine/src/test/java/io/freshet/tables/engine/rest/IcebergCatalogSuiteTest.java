// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import io.freshet.tables.engine.store.ClientFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.catalog.CatalogTests;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.rest.RESTCatalog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Iceberg's own tests for catalogs, run with its REST client against the built-in catalog. A test that does not apply is overridden without
 * {@code @Test}, because CI fails on skipped tests.
 */
@Tag("slow")
@Tag("tables")
class IcebergCatalogSuiteTest extends CatalogTests<RESTCatalog> {
    /** What the suite expects every catalog to be configured with. */
    private static final Map<String, String> TABLE_PROPERTIES = Map.of(
            "table-default.default-key1", "catalog-default-key1",
            "table-default.default-key2", "catalog-default-key2",
            "table-default.override-key3", "catalog-default-key3",
            "table-override.override-key3", "catalog-override-key3",
            "table-override.override-key4", "catalog-override-key4");

    private final List<RESTCatalog> clients = new ArrayList<>();

    @TempDir
    Path store;

    private TestRestServer server;

    @BeforeEach
    void start() throws IOException {
        server = TestRestServer.asking(store, authorization -> true);
        initCatalog("freshet", Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        for (RESTCatalog client : clients) {
            client.close();
        }
        server.close();
    }

    @Override
    protected RESTCatalog catalog() {
        return clients.get(0);
    }

    @Override
    protected RESTCatalog initCatalog(String name, Map<String, String> additional) {
        Map<String, String> properties = new HashMap<>(TABLE_PROPERTIES);
        properties.put("uri", server.uri());
        properties.put("header.Authorization", "any");
        properties.put("io-impl", ClientFiles.class.getName());
        properties.putAll(additional);
        RESTCatalog client = new RESTCatalog();
        client.initialize(name, properties);
        clients.add(client);
        return client;
    }

    @Override
    protected String baseTableLocation(TableIdentifier table) {
        return "file://" + store + "/there/" + table.namespace() + "/" + table.name();
    }

    @Override
    protected boolean requiresNamespaceCreate() {
        return true;
    }

    @Override
    protected boolean supportsNestedNamespaces() {
        return true;
    }

    @Override
    protected boolean supportsServerSideRetry() {
        return true;
    }

    @Override
    protected boolean supportsVariant() {
        return true;
    }

    /** Excluded: the REST protocol cannot address the empty namespace. */
    @Override
    public void createAndDropEmptyNamespace() {}

    /** Excluded: the REST protocol cannot address the empty namespace. */
    @Override
    public void listTablesInEmptyNamespace() {}

    /** Excluded: the REST protocol cannot address the empty namespace. */
    @Override
    public void namespacePropertiesOnEmptyNamespace() {}

    /** Excluded: the REST protocol cannot address the empty namespace. */
    @Override
    public void listNamespacesWithEmptyNamespace() {}

    /** Excluded: it moves a table, which the catalog rejects so that no other table can take the old directory. */
    @Override
    public void testCompleteReplaceTransaction() {}

    /** Excluded: it moves a table, which the catalog rejects so that no other table can take the old directory. */
    @Override
    public void testCompleteCreateOrReplaceTransactionReplace() {}
}
