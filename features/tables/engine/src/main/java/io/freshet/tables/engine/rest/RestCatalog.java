// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.freshet.common.BoundedResponse;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.StoreAddress;
import io.freshet.tables.api.CatalogOperation;
import io.freshet.tables.api.TableService.Reply;
import io.freshet.tables.api.TableService.Request;
import io.freshet.tables.engine.catalog.DelegatedAccess;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tables.engine.store.MetadataMemory;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.UnprocessableEntityException;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.Endpoint;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.RESTCatalogProperties.SnapshotMode;
import org.apache.iceberg.rest.RESTRequest;
import org.apache.iceberg.rest.RESTSerializers;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.requests.CreateNamespaceRequest;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.RegisterTableRequest;
import org.apache.iceberg.rest.requests.RemoteSignRequest;
import org.apache.iceberg.rest.requests.RenameTableRequest;
import org.apache.iceberg.rest.requests.UpdateNamespacePropertiesRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ConfigResponse;
import org.apache.iceberg.rest.responses.GetNamespaceResponse;
import org.apache.iceberg.rest.responses.ListNamespacesResponse;
import org.apache.iceberg.rest.responses.ListTablesResponse;

/** Iceberg's REST protocol over the catalog that a cluster's tables are in. Calls block; safe for use by many threads. */
public final class RestCatalog {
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

    /** The file access properties of an external catalog that are not secret. */
    private static final List<String> PLACES =
            List.of(ClientFiles.STORE_URI, "s3.endpoint", "client.region", "s3.path-style-access");

    /** Iceberg's names for the algorithms of S3. */
    private static final Map<String, String> SSE_TYPES =
            Map.of("AES256", "s3", "aws:kms", "kms", "aws:kms:dsse", "dsse-kms");

    private static final int MAX_PAGE_SIZE = 1_000_000;
    private static final String LOCATION = "location";
    private static final Reply NOTHING = new Reply(204, "");

    private final Warehouse warehouse;
    private final SupportsNamespaces namespaces;
    private final Map<String, String> clientDefaults;
    private final Set<TableIdentifier> listed = ConcurrentHashMap.newKeySet();
    private final ObjectMapper json = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(CatalogLimits.MAX_NESTING_DEPTH)
                    .build())
            .build());

    /** @param clientDefaults how clients find the files */
    public RestCatalog(Warehouse warehouse, Map<String, String> clientDefaults) {
        this.warehouse = warehouse;
        this.namespaces = warehouse.namespaces();
        this.clientDefaults = new HashMap<>(clientDefaults); // Iceberg asks it for null
        this.clientDefaults.putAll(warehouse.clientProperties());
        if (warehouse.catalog() instanceof RESTCatalog outer) {
            this.clientDefaults.put(DelegatedAccess.OFFERED, "true");
            PLACES.forEach(name -> Optional.ofNullable(outer.properties().get(name))
                    .ifPresent(reported -> this.clientDefaults.put(name, reported)));
        }
        // Clients have their own credentials.
        this.clientDefaults.computeIfPresent(
                ClientFiles.STORE_URI,
                (name, uri) -> uri.replaceFirst("(?<=[?&])profile=[^&]*&|[?&]profile=[^&]*$", ""));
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
    public static Map<String, String> clientDefaults(String storeUri, StoreAddress store) {
        Map<String, String> defaults = new HashMap<>(ClientFiles.endpointProperties(store));
        defaults.put(ClientFiles.STORE_URI, storeUri);
        store.region().ifPresent(region -> defaults.put("client.region", region));
        if (store.isPathStyle()) {
            defaults.put("s3.path-style-access", "true");
        }
        return defaults;
    }

    /** How other engines must encrypt the files that they write into the store. */
    public static Map<String, String> encryptionDefaults(StoreAddress store) {
        Map<String, String> defaults = new HashMap<>();
        store.encryption().map(SSE_TYPES::get).ifPresent(type -> defaults.put("s3.sse.type", type));
        store.kmsKey().ifPresent(key -> defaults.put("s3.sse.key", key));
        return defaults;
    }

    public Reply handle(Request request) {
        try {
            return MetadataMemory.OF_HEAP.limit(() -> toReply(execute(request)));
        } catch (RuntimeException e) {
            return RestErrors.reply(json, e, request.operation() == CatalogOperation.UPDATE_TABLE);
        }
    }

    private Reply toReply(Object result) {
        if (result instanceof ListTablesResponse || result instanceof ListNamespacesResponse) {
            byte[] list = BoundedResponse.serialize(BoundedResponse.MAX_BYTES, out -> json.writeValue(out, result));
            return new Reply(200, new String(list, StandardCharsets.UTF_8));
        }
        try {
            return result instanceof Reply reply ? reply : new Reply(200, json.writeValueAsString(result));
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.INTERNAL, "Cannot write the response as JSON: " + e.getOriginalMessage(), e);
        }
    }

    private Object execute(Request request) {
        return switch (request.operation()) {
            case CONFIG ->
                ConfigResponse.builder()
                        .withDefaults(clientDefaults)
                        .withEndpoints(ENDPOINTS)
                        .build();
            case LIST_NAMESPACES -> listNamespaces(request);
            case CREATE_NAMESPACE -> createNamespace(forwarding(request), read(request, CreateNamespaceRequest.class));
            case LOAD_NAMESPACE -> loadNamespace(forwarding(request), namespace(request));
            case NAMESPACE_EXISTS ->
                noContent(() -> CatalogHandlers.namespaceExists(
                        namespaces, forwarding(request).requireListed(namespace(request))));
            case DROP_NAMESPACE -> noContent(() -> dropNamespace(forwarding(request), namespace(request)));
            case UPDATE_NAMESPACE ->
                updateNamespace(
                        forwarding(request), namespace(request), read(request, UpdateNamespacePropertiesRequest.class));
            case LIST_TABLES -> tables(request).list(namespace(request), pageToken(request), pageSize(request));
            case CREATE_TABLE -> tables(request).create(namespace(request), read(request, CreateTableRequest.class));
            case REGISTER_TABLE ->
                tables(request).register(namespace(request), read(request, RegisterTableRequest.class));
            case LOAD_TABLE ->
                tables(request)
                        .load(
                                table(request),
                                snapshots(request),
                                DelegatedAccess.FOR_COMMANDS.equals(
                                        request.parameters().get(Request.DELEGATION)));
            case SIGN_REQUEST -> tables(request).sign(table(request), () -> read(request, RemoteSignRequest.class));
            case TABLE_EXISTS -> noContent(() -> tables(request).requireExists(table(request)));
            case UPDATE_TABLE -> tables(request).commit(table(request), read(request, UpdateTableRequest.class));
            case DROP_TABLE ->
                noContent(() -> tables(request)
                        .drop(
                                table(request),
                                Boolean.parseBoolean(request.parameters().get("purgeRequested"))));
            case RENAME_TABLE -> noContent(() -> tables(request).rename(read(request, RenameTableRequest.class)));
            case REPORT_METRICS -> NOTHING; // scan reports are not stored
        };
    }

    private static Reply noContent(Runnable operation) {
        operation.run();
        return NOTHING;
    }

    private static Namespace namespace(Request request) {
        return CatalogLimits.addressable(RESTUtil.namespaceFromQueryParam(request.namespace()));
    }

    private static TableIdentifier table(Request request) {
        return CatalogLimits.addressable(TableIdentifier.of(namespace(request), request.table()));
    }

    private Object listNamespaces(Request request) {
        String parent = request.parameters().get("parent");
        Namespace within =
                parent == null || parent.isEmpty() ? Namespace.empty() : RESTUtil.namespaceFromQueryParam(parent);
        ForwardingCheck forwarding = forwarding(request);
        if (!within.isEmpty()) {
            forwarding.requireListed(within);
        }
        ListNamespacesResponse page =
                CatalogHandlers.listNamespaces(namespaces, within, pageToken(request), pageSize(request));
        return ListNamespacesResponse.builder()
                .addAll(page.namespaces().stream().filter(forwarding::isListed).toList())
                .nextPageToken(page.nextPageToken())
                .build();
    }

    private static String pageToken(Request request) {
        String token = request.parameters().getOrDefault("pageToken", "");
        if (!token.matches("[0-9]{0,9}")) {
            throw new BadRequestException("pageToken must be empty or the next-page-token of the previous response");
        }
        return token;
    }

    private static String pageSize(Request request) {
        String size = request.parameters().getOrDefault("pageSize", Integer.toString(MAX_PAGE_SIZE));
        if (!size.matches("[1-9][0-9]{0,17}")) {
            throw new BadRequestException("pageSize must be a positive integer");
        }
        return Long.toString(Math.min(Long.parseLong(size), MAX_PAGE_SIZE));
    }

    private static SnapshotMode snapshots(Request request) {
        return SnapshotMode.valueOf(
                request.parameters().getOrDefault("snapshots", "all").toUpperCase(Locale.ROOT));
    }

    private TableEndpoints tables(Request request) {
        return new TableEndpoints(warehouse, request.permissions(), forwarding(request));
    }

    private ForwardingCheck forwarding(Request request) {
        return new ForwardingCheck(warehouse, request.permissions(), listed);
    }

    private Object loadNamespace(ForwardingCheck forwarding, Namespace namespace) {
        GetNamespaceResponse found = CatalogHandlers.loadNamespace(namespaces, forwarding.requireListed(namespace));
        return forwarding.showsProperties(namespace)
                ? found
                : GetNamespaceResponse.builder().withNamespace(namespace).build();
    }

    private void dropNamespace(ForwardingCheck forwarding, Namespace namespace) {
        forwarding.requireToDrop(namespace);
        CatalogHandlers.dropNamespace(namespaces, namespace);
    }

    private Object createNamespace(ForwardingCheck forwarding, CreateNamespaceRequest request) {
        CatalogLimits.requireNewName(request.namespace());
        forwarding.requireToCreate(request.namespace(), request.properties());
        checkNamespaceProperties(request.properties());
        return CatalogHandlers.createNamespace(namespaces, request);
    }

    private Object updateNamespace(
            ForwardingCheck forwarding, Namespace namespace, UpdateNamespacePropertiesRequest request) {
        forwarding.requireWholeCatalog("change the namespace " + namespace);
        checkNamespaceProperties(request.updates());
        if (request.removals().stream().anyMatch(Objects::isNull)) {
            throw new BadRequestException("The name of a property must not be null");
        }
        return CatalogHandlers.updateNamespaceProperties(namespaces, namespace, request);
    }

    /** Engines such as Trino derive the locations of new tables from the location of their namespace. */
    private void checkNamespaceProperties(Map<String, String> properties) {
        CatalogLimits.requireProperties(Map.of(), properties);
        Optional.ofNullable(properties.get(LOCATION)).ifPresent(warehouse.locations()::requireNamespaceLocation);
    }

    /** Iceberg's parsers report a malformed body with exceptions of any type. */
    private <T extends RESTRequest> T read(Request request, Class<T> type) {
        try {
            T body = json.readValue(request.body(), type);
            if (body == null) {
                throw new IllegalArgumentException("it must be a JSON object");
            }
            body.validate();
            return body;
        } catch (StreamConstraintsException e) {
            throw new BadRequestException(e, "The request body exceeds a limit: %s", e.getOriginalMessage());
        } catch (JsonProcessingException e) {
            throw new BadRequestException(e, "Malformed request body: %s", e.getOriginalMessage());
        } catch (UnprocessableEntityException | UnsupportedOperationException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new BadRequestException(e, "Malformed request body: %s", e.getMessage());
        }
    }
}
