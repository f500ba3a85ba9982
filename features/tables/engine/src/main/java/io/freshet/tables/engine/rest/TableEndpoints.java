// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import io.freshet.tables.api.CatalogPermissions;
import io.freshet.tables.api.CatalogPermissions.Action;
import io.freshet.tables.engine.catalog.DelegatedAccess;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.UpdateRequirement;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.RESTCatalogProperties.SnapshotMode;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.RegisterTableRequest;
import org.apache.iceberg.rest.requests.RemoteSignRequest;
import org.apache.iceberg.rest.requests.RenameTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.responses.ListTablesResponse;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.apache.iceberg.rest.responses.RemoteSignResponse;

/** Authorizes, checks and executes one request's operation on tables. Calls block. */
final class TableEndpoints {
    private final Warehouse warehouse;
    private final Catalog catalog;
    private final TableAuthorization authorization;
    private final TableChangeCheck changes;
    private final ForwardingCheck forwarding;

    TableEndpoints(Warehouse warehouse, CatalogPermissions permissions, ForwardingCheck forwarding) {
        this.warehouse = warehouse;
        this.catalog = warehouse.catalog();
        this.authorization = new TableAuthorization(warehouse, permissions);
        this.changes = new TableChangeCheck(warehouse, forwarding);
        this.forwarding = forwarding;
    }

    ListTablesResponse list(Namespace namespace, String pageToken, String pageSize) {
        forwarding.requireListed(namespace);
        ListTablesResponse page = CatalogHandlers.listTables(catalog, namespace, pageToken, pageSize);
        return ListTablesResponse.builder()
                .addAll(page.identifiers().stream()
                        .filter(forwarding::isListed)
                        .filter(authorization::isVisible)
                        .toList())
                .nextPageToken(page.nextPageToken())
                .build();
    }

    LoadTableResponse create(Namespace namespace, CreateTableRequest request) {
        TableIdentifier table = CatalogLimits.addressable(TableIdentifier.of(namespace, request.name()));
        authorization.require(Action.CREATE, table);
        forwarding.requireToCreate(table);
        authorization.requireForBinding(changes.checkCreate(table, request));
        return request.stageCreate()
                ? CatalogHandlers.stageTableCreate(catalog, namespace, request)
                : CatalogHandlers.createTable(catalog, namespace, request);
    }

    /** The route requires an operator. */
    LoadTableResponse register(Namespace namespace, RegisterTableRequest request) {
        forwarding.requireWholeCatalog("register a table"); // the file could be that of any table
        TableIdentifier table = CatalogLimits.addressable(TableIdentifier.of(namespace, request.name()));
        changes.checkRegister(table, request.metadataLocation());
        return CatalogHandlers.registerTable(catalog, namespace, request);
    }

    LoadTableResponse load(TableIdentifier table, SnapshotMode snapshots, boolean requestsAccess) {
        authorization.require(Action.READ, table);
        forwarding.requireOwn(table);
        Optional<LoadTableResponse> granted = warehouse
                .access()
                .filter(access -> requestsAccess)
                .flatMap(access -> CommandAccess.granted(loadToDelegate(access, table), access.catalogProperties()));
        if (granted.isEmpty()) {
            return CatalogHandlers.loadTable(catalog, table, snapshots);
        }
        authorization.requireFileAccess(table);
        return granted.get();
    }

    RemoteSignResponse sign(TableIdentifier name, Supplier<RemoteSignRequest> body) {
        authorization.requireFileAccess(name);
        forwarding.requireOwn(name);
        Supplier<BadRequestException> unsigned = () -> new BadRequestException(
                "The catalog signs no requests for %s; use your own credentials for the object store", name);
        DelegatedAccess access = warehouse.access().orElseThrow(unsigned);
        Table table = loadToDelegate(access, name);
        if (!DelegatedAccess.isSigned(table)) {
            throw unsigned.get();
        }
        RemoteSignRequest request = body.get();
        CommandAccess.requireWithin(table.location(), table.io().properties().get("s3.endpoint"), request);
        return access.sign(table, request);
    }

    private Table loadToDelegate(DelegatedAccess access, TableIdentifier name) {
        if (!(access.load(name) instanceof BaseTable table)) { // clients derive metadata tables themselves
            throw new NoSuchTableException("Table does not exist: %s", name);
        }
        warehouse.locations().conflict(name, table.location()).ifPresent(reason -> {
            throw new BadRequestException(
                    "The location of %s %s; use your own credentials for the object store", name, reason);
        });
        return table;
    }

    void requireExists(TableIdentifier table) {
        authorization.require(Action.DESCRIBE, table);
        forwarding.requireOwn(table);
        CatalogHandlers.tableExists(catalog, table);
    }

    LoadTableResponse commit(TableIdentifier table, UpdateTableRequest request) {
        boolean isCreate =
                request.requirements().stream().anyMatch(UpdateRequirement.AssertTableDoesNotExist.class::isInstance);
        authorization.require(isCreate ? Action.CREATE : Action.WRITE, table);
        CatalogLimits.requireAtMost("updates", request.updates().size(), CatalogLimits.MAX_UPDATES);
        CatalogLimits.requireAtMost("requirements", request.requirements().size(), CatalogLimits.MAX_REQUIREMENTS);
        if (isCreate) {
            forwarding.requireToCreate(table);
            authorization.requireForBinding(changes.checkCommit(table, null, request));
            return CatalogHandlers.updateTable(catalog, table, request);
        }
        forwarding.requireOwn(table);
        TableMetadata base = TopicBinding.metadata(warehouse.load(table));
        authorization.requireForBinding(base, changes.checkCommit(table, base, request));
        return CatalogHandlers.updateTable(catalog, table, pinned(request, base));
    }

    /** The checks do not hold for a table that has replaced the checked one under the same name. */
    private static UpdateTableRequest pinned(UpdateTableRequest request, TableMetadata base) {
        List<UpdateRequirement> requirements = new ArrayList<>(request.requirements());
        if (base.uuid() != null) {
            requirements.add(new UpdateRequirement.AssertTableUUID(base.uuid()));
        }
        return new UpdateTableRequest(requirements, request.updates());
    }

    /** The route requires an operator for a purge. */
    void drop(TableIdentifier table, boolean isPurge) {
        authorization.require(Action.DELETE, table);
        forwarding.requireOwn(table);
        if (isPurge) {
            warehouse.purge(table);
        } else {
            CatalogHandlers.dropTable(catalog, table);
        }
    }

    void rename(RenameTableRequest request) {
        authorization.require(Action.DELETE, CatalogLimits.addressable(request.source()));
        authorization.require(Action.READ, request.source()); // the ACLs of the new name may allow it afterward
        authorization.require(Action.CREATE, CatalogLimits.addressable(request.destination()));
        CatalogLimits.requireNewName(request.destination().name());
        forwarding.requireToRename(request.source(), request.destination());
        CatalogHandlers.renameTable(catalog, request);
    }
}
