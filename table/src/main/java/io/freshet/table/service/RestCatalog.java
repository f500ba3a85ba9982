// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.service;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.freshet.common.table.TableService.Reply;
import io.freshet.common.table.TableService.Request;
import io.freshet.objectstore.StoreAddress;
import io.freshet.table.catalog.Warehouse;
import io.freshet.table.store.ClientFiles;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.Endpoint;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.RESTCatalogProperties.SnapshotMode;
import org.apache.iceberg.rest.RESTSerializers;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.requests.CreateNamespaceRequest;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.RegisterTableRequest;
import org.apache.iceberg.rest.requests.RenameTableRequest;
import org.apache.iceberg.rest.requests.UpdateNamespacePropertiesRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ConfigResponse;

/** Iceberg's REST protocol over the catalog that a cluster's tables are in. Calls block; safe for use by many threads. */
final class RestCatalog {
    private static final List<Endpoint> ENDPOINTS = List.of(
            Endpoint.V1_LIST_NAMESPACES,
            Endpoint.V1_LOAD_NAMESPACE,
            Endpoint.V1_NAMESPACE_EXISTS,
            Endpoint.V1_CREATE_NAMESPACE,
            Endpoint.V1_UPDATE_NAMESPACE,
            Endpoint.V1_DELETE_NAMESPACE,
            Endpoint.V1_LIST_TABLES,
            Endpoint.V1_LOAD_TABLE,
            Endpoint.V1_TABLE_EXISTS,
            Endpoint.V1_CREATE_TABLE,
            Endpoint.V1_UPDATE_TABLE,
            Endpoint.V1_DELETE_TABLE,
            Endpoint.V1_RENAME_TABLE,
            Endpoint.V1_REGISTER_TABLE,
            Endpoint.V1_REPORT_METRICS);

    /** What another catalog says of its files, and what is no secret. */
    private static final List<String> PLACES =
            List.of(ClientFiles.STORE_URI, "s3.endpoint", "client.region", "s3.path-style-access");

    private static final String ALL_ON_ONE_PAGE = "1000000";
    private static final Reply NOTHING = new Reply(204, "");

    private final Catalog catalog;
    private final SupportsNamespaces namespaces;
    private final Map<String, String> clientDefaults;
    private final ObjectMapper json = new ObjectMapper();

    /** @param clientDefaults how clients find the files */
    RestCatalog(Warehouse warehouse, Map<String, String> clientDefaults) {
        this.catalog = warehouse.catalog();
        this.namespaces = warehouse.namespaces();
        this.clientDefaults = new HashMap<>(clientDefaults); // Iceberg asks it for null
        if (catalog instanceof RESTCatalog outer) {
            PLACES.forEach(name -> Optional.ofNullable(outer.properties().get(name))
                    .ifPresent(told -> this.clientDefaults.put(name, told)));
        }
        json.setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY);
        json.configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false);
        json.setPropertyNamingStrategy(new PropertyNamingStrategies.KebabCaseStrategy());
        RESTSerializers.registerAll(json);
    }

    /**
     * How a client finds the files, unless it knows better. Credentials are its own.
     *
     * @param storeUri of the warehouse, which holds no secrets
     */
    static Map<String, String> clientDefaults(String storeUri, StoreAddress store) {
        Map<String, String> defaults = new HashMap<>();
        defaults.put(ClientFiles.STORE_URI, storeUri);
        store.endpoint().ifPresent(endpoint -> defaults.put("s3.endpoint", endpoint.toString()));
        store.region().ifPresent(region -> defaults.put("client.region", region));
        if (store.isPathStyle()) {
            defaults.put("s3.path-style-access", "true");
        }
        return defaults;
    }

    Reply answer(Request request) {
        try {
            Object answer = execute(request);
            return answer instanceof Reply reply ? reply : new Reply(200, json.writeValueAsString(answer));
        } catch (JsonProcessingException e) {
            return RestErrors.reply(
                    json, new BadRequestException("Malformed request body: %s", e.getOriginalMessage()));
        } catch (RuntimeException e) {
            return RestErrors.reply(json, e);
        }
    }

    private Object execute(Request request) throws JsonProcessingException {
        return switch (request.operation()) {
            case CONFIG ->
                ConfigResponse.builder()
                        .withDefaults(clientDefaults)
                        .withEndpoints(ENDPOINTS)
                        .build();
            case LIST_NAMESPACES -> listNamespaces(request);
            case CREATE_NAMESPACE ->
                CatalogHandlers.createNamespace(namespaces, read(request, CreateNamespaceRequest.class));
            case LOAD_NAMESPACE -> CatalogHandlers.loadNamespace(namespaces, namespace(request));
            case NAMESPACE_EXISTS -> noContent(() -> CatalogHandlers.namespaceExists(namespaces, namespace(request)));
            case DROP_NAMESPACE -> noContent(() -> CatalogHandlers.dropNamespace(namespaces, namespace(request)));
            case UPDATE_NAMESPACE ->
                CatalogHandlers.updateNamespaceProperties(
                        namespaces, namespace(request), read(request, UpdateNamespacePropertiesRequest.class));
            case LIST_TABLES ->
                CatalogHandlers.listTables(catalog, namespace(request), pageToken(request), pageSize(request));
            case CREATE_TABLE -> createTable(namespace(request), read(request, CreateTableRequest.class));
            case REGISTER_TABLE ->
                CatalogHandlers.registerTable(catalog, namespace(request), read(request, RegisterTableRequest.class));
            case LOAD_TABLE -> loadTable(request);
            case TABLE_EXISTS -> noContent(() -> CatalogHandlers.tableExists(catalog, table(request)));
            case UPDATE_TABLE ->
                CatalogHandlers.updateTable(catalog, table(request), read(request, UpdateTableRequest.class));
            case DROP_TABLE -> noContent(() -> dropTable(request));
            case RENAME_TABLE -> renameTable(read(request, RenameTableRequest.class));
            case REPORT_METRICS -> NOTHING; // scan reports are not stored
        };
    }

    private static Reply noContent(Runnable operation) {
        operation.run();
        return NOTHING;
    }

    private static Namespace namespace(Request request) {
        return RESTUtil.namespaceFromQueryParam(request.namespace());
    }

    private static TableIdentifier table(Request request) {
        return TableIdentifier.of(namespace(request), request.table());
    }

    private Object listNamespaces(Request request) {
        String parent = request.parameters().get("parent");
        Namespace within =
                parent == null || parent.isEmpty() ? Namespace.empty() : RESTUtil.namespaceFromQueryParam(parent);
        return CatalogHandlers.listNamespaces(namespaces, within, pageToken(request), pageSize(request));
    }

    private static String pageToken(Request request) {
        return request.parameters().getOrDefault("pageToken", "");
    }

    private static String pageSize(Request request) {
        return request.parameters().getOrDefault("pageSize", ALL_ON_ONE_PAGE);
    }

    private Object createTable(Namespace namespace, CreateTableRequest wanted) {
        return wanted.stageCreate()
                ? CatalogHandlers.stageTableCreate(catalog, namespace, wanted)
                : CatalogHandlers.createTable(catalog, namespace, wanted);
    }

    private Object loadTable(Request request) {
        String snapshots = request.parameters().getOrDefault("snapshots", "all");
        return CatalogHandlers.loadTable(
                catalog, table(request), SnapshotMode.valueOf(snapshots.toUpperCase(Locale.ROOT)));
    }

    private void dropTable(Request request) {
        if (Boolean.parseBoolean(request.parameters().get("purgeRequested"))) {
            CatalogHandlers.purgeTable(catalog, table(request));
        } else {
            CatalogHandlers.dropTable(catalog, table(request));
        }
    }

    private Reply renameTable(RenameTableRequest rename) {
        return noContent(() -> CatalogHandlers.renameTable(catalog, rename));
    }

    private <T> T read(Request request, Class<T> type) throws JsonProcessingException {
        return json.readValue(request.body(), type);
    }
}
