// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.ExternalCatalog.Kind;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tables.engine.store.FileOwnership;
import io.freshet.tables.engine.store.TableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NamespaceNotEmptyException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.jdbc.UncheckedSQLException;
import org.apache.iceberg.rest.RESTCatalog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tables and their catalog. In a local directory, the catalog is a SQLite file that Iceberg's JDBC catalog and other clients can read, and
 * that several processes may write concurrently. The caller must close the warehouse.
 */
public final class Warehouse implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Warehouse.class);

    /** The catalog property with which a broker passes {@code storage.erasure.deadline.ms} to commands. */
    public static final String ERASURE_DEADLINE_MS = "freshet.erasure.deadline.ms";

    private final String where;
    private final Catalog catalog;
    private final SupportsNamespaces namespaces;
    private final Closeable resources;
    private final BooleanSupplier areTablesWanted;
    private final TableCreation creation;
    private final ClusterScope scope;

    /** Null unless the catalog is an external REST catalog, or forwards to one. */
    private final @Nullable DelegatedAccess access;

    /** Null for a local warehouse, whose files all belong to the user who opens it. */
    private final @Nullable TableLocations locations;

    private final @Nullable TopicBinding owner;

    <C extends Catalog & SupportsNamespaces & Closeable> Warehouse(
            String where, C catalog, @Nullable TableLocations locations) {
        this(where, catalog, locations, TableCreation.STANDARD, null);
    }

    <C extends Catalog & SupportsNamespaces & Closeable> Warehouse(
            String where,
            C catalog,
            @Nullable TableLocations locations,
            TableCreation creation,
            @Nullable DelegatedAccess access) {
        this.creation = creation;
        this.access = access;
        this.where = where;
        this.catalog = catalog;
        this.namespaces = catalog;
        this.resources = catalog;
        this.locations = locations;
        this.areTablesWanted = () -> true;
        this.owner = null;
        this.scope = ClusterScope.WHOLE_CATALOG;
    }

    private Warehouse(
            Warehouse base, BooleanSupplier areTablesWanted, @Nullable TopicBinding owner, ClusterScope scope) {
        this.scope = scope;
        this.creation = base.creation;
        this.access = base.access;
        this.where = base.where;
        this.catalog = base.catalog;
        this.namespaces = base.namespaces;
        this.resources = base.resources;
        this.locations = base.locations;
        this.areTablesWanted = areTablesWanted;
        this.owner = owner;
    }

    /** The same warehouse for one topic: the tables that it creates are bound to the topic, and opening any other table is INVALID. */
    public Warehouse forTopic(TopicTable topic) {
        return new Warehouse(this, areTablesWanted, new TopicBinding(topic.topic(), topic.topicId()), scope);
    }

    Warehouse within(ClusterScope part) {
        return new Warehouse(this, areTablesWanted, owner, part);
    }

    public Optional<DelegatedAccess> access() {
        return Optional.ofNullable(access);
    }

    public ClusterScope scope() {
        return scope;
    }

    /** Where tables may store files. A local warehouse has no such rules. */
    public TableLocations locations() {
        return Objects.requireNonNull(locations);
    }

    /**
     * Returns a view that creates tables only while {@code areWanted} is true, as of the call. A table that is dropped after the condition
     * was observed to be false is therefore not re-created.
     */
    public Warehouse creatingTablesWhile(BooleanSupplier areWanted) {
        return new Warehouse(this, areWanted, owner, scope);
    }

    /** The underlying catalog. The file access of its tables is not confined; use {@link #load} to work with files. */
    public Catalog catalog() {
        return catalog;
    }

    /** The namespaces of {@link #catalog}. */
    public SupportsNamespaces namespaces() {
        return namespaces;
    }

    /** Whether a broker could choose this location for a new table. */
    public boolean isUsualLocation(TableIdentifier name, String location) {
        return creation.isUsual(namespaces, name, location);
    }

    public CatalogDialect dialect() {
        return creation.dialect();
    }

    /** The catalog properties with which commands name and create tables as the brokers do. */
    public Map<String, String> clientProperties() {
        return creation.forClients();
    }

    /** Empty unless the warehouse was opened through a broker that reports it. */
    public Optional<Duration> erasureDeadline() {
        return catalog instanceof RESTCatalog rest
                ? Optional.ofNullable(rest.properties().get(ERASURE_DEADLINE_MS))
                        .map(text -> Duration.ofMillis(Long.parseLong(text)))
                : Optional.empty();
    }

    /** The tables of a cluster. */
    public static Warehouse of(QuorumCatalog catalog) {
        return new Warehouse("the cluster's catalog", catalog, catalog.locations());
    }

    /**
     * The tables of a cluster, from outside of it. Files are accessed with this process's own credentials, unless the broker delegates access.
     */
    public static Warehouse of(CatalogAddress address) {
        RESTCatalog catalog = new RESTCatalog();
        try {
            Map<String, String> properties = address.properties();
            properties.put("io-impl", ClientFiles.class.getName());
            catalog.initialize(LocalCatalog.NAME, properties);
            return new Warehouse(
                    "the catalog at " + address.node(),
                    catalog,
                    new TableLocations(null, null, ClientFiles.reserved(catalog.properties()), null),
                    TableCreation.of(CatalogDialect.of(Kind.rest, catalog.properties()), catalog.properties()),
                    ExternalCatalogs.throughBroker(catalog));
        } catch (RuntimeException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot reach a table catalog at " + address.node() + ": " + e.getMessage()
                            + (e.getCause() == null ? "" : " (" + e.getCause().getMessage() + ")")
                            + "; specify a broker's HTTP listener (http.listener) with --http, and check --command-config",
                    e);
        }
    }

    /** Opens the warehouse in {@code directory}, which is made if it is new. */
    public static Warehouse create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot create the directory " + directory + " (" + e
                            + "); specify another directory with --warehouse",
                    e);
        }
        return connect(directory, () -> new LongNameJdbcCatalog(new LocalFiles()));
    }

    /** Opens a warehouse that is there. */
    public static Warehouse open(Path directory) {
        if (!Files.isRegularFile(directory.resolve(LocalCatalog.FILE))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "No warehouse found in " + directory.toAbsolutePath().normalize() + " (no " + LocalCatalog.FILE
                            + "); specify the directory that the tables were published to");
        }
        return connect(directory, () -> new LongNameJdbcCatalog(new LocalFiles()));
    }

    /** @param catalogs makes a catalog that is not initialized; tests put faults in */
    static Warehouse connect(Path given, Supplier<JdbcCatalog> catalogs) {
        Path directory = given.toAbsolutePath().normalize();
        return new Warehouse(directory.toString(), LocalCatalog.connect(directory, catalogs), null);
    }

    /** The table; MISSING if there is none. */
    public Table open(TableName name) {
        try {
            Table table = load(name.identifier());
            return owner == null ? table : owner.require(name, table);
        } catch (NoSuchTableException e) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    "Table " + name + " does not exist in " + where + "; check --table and --warehouse",
                    e);
        }
    }

    /** Loads a table of any topic or engine; throws Iceberg's exceptions. */
    public Table load(TableIdentifier name) {
        TableIdentifier stored = stored(name);
        return confined(stored, access == null ? catalog.loadTable(stored) : access.load(stored));
    }

    /** The name in the catalog. A table that an earlier release created with capitals in its name keeps that name. */
    private TableIdentifier stored(TableIdentifier name) {
        Namespace namespace = Namespace.of(
                Arrays.stream(name.namespace().levels()).map(dialect()::spell).toArray(String[]::new));
        TableIdentifier spelled = TableIdentifier.of(namespace, dialect().spell(name.name()));
        try {
            return spelled.equals(name) || catalog.tableExists(name) ? name : spelled;
        } catch (BadRequestException | IllegalArgumentException | ForbiddenException e) {
            return spelled; // the catalog rejects the other spelling
        }
    }

    private boolean exists(TableIdentifier name) {
        return catalog.tableExists(stored(name));
    }

    private Table confined(TableIdentifier name, Table table) {
        return locations == null ? table : locations.confine(name, table);
    }

    /** The table, if it exists and belongs to {@code topic}. */
    public Optional<Table> findOwned(TableName name, TopicTable topic) {
        try {
            return Optional.of(load(name.identifier())).filter(new TopicBinding(topic.topic(), topic.topicId())::owns);
        } catch (NoSuchTableException e) {
            return Optional.empty();
        }
    }

    /** The table, if there is one. */
    public Optional<Table> find(TableName name) {
        return exists(name.identifier()) ? Optional.of(open(name)) : Optional.empty();
    }

    /** All tables, in order of their names. */
    public List<TableName> names() {
        List<TableName> names = new ArrayList<>();
        collect(Namespace.empty(), names);
        names.sort(Comparator.comparing(TableName::toString));
        return names;
    }

    private void collect(Namespace parent, List<TableName> names) {
        for (Namespace namespace : LoadedDirectories.children(namespaces, parent)) {
            for (TableIdentifier table : catalog.listTables(namespace)) {
                List<String> parts = new ArrayList<>(Arrays.asList(namespace.levels()));
                parts.add(table.name());
                names.add(new TableName(parts));
            }
            collect(namespace, names);
        }
    }

    /** The table, made with these formats of keys and values if it is new. */
    public Table openOrCreate(TableName name, ColumnFormat key, ColumnFormat value) {
        return openOrCreate(name, new NewTable(RowLayout.schema(key, value), RowLayout.properties(key, value)));
    }

    /** The table, which begins as {@code wanted} if it is new. */
    public Table openOrCreate(TableName name, NewTable wanted) {
        if (exists(name.identifier())) {
            return openAndClaim(name);
        }
        requireWanted(name);
        requireNotReserved(name);
        TableIdentifier stored = stored(name.identifier());
        boolean isNamespaceNew = createNamespace(stored.namespace());
        Table created;
        try {
            created =
                    creation.create(catalog, namespaces, stored, wanted, owner == null ? Map.of() : owner.properties());
        } catch (AlreadyExistsException e) {
            return openAndClaim(name);
        }
        try {
            requireWanted(name); // it may have been dropped, with its topic, since the first look
        } catch (FreshetException e) {
            if (find(name).filter(found -> found.uuid().equals(created.uuid())).isPresent()) {
                drop(name);
            }
            if (isNamespaceNew) {
                dropNamespace(name);
            }
            throw e;
        }
        return access == null ? confined(stored, created) : open(name);
    }

    private Table openAndClaim(TableName name) {
        Table table = open(name);
        if (owner == null) {
            return table;
        }
        creation.upgrade(table);
        if (scope.isMissingIn(table)) {
            requireWanted(name);
            Optional.of(name.deadLetters().identifier())
                    .filter(this::exists)
                    .map(this::load)
                    .filter(owner::owns)
                    .ifPresent(scope::recordIn);
            scope.recordIn(table);
        }
        if (owner.isRecordedIn(table)) {
            return table;
        }
        requireWanted(name); // the publisher of a deleted topic must not take the table back
        return owner.claim(name, table);
    }

    /** The name of a dead-letter table is taken as soon as its main table belongs to a topic. */
    private void requireNotReserved(TableName name) {
        TopicBinding creator = owner;
        Optional<TableIdentifier> main = name.main().map(TableName::identifier);
        if (creator == null || main.isEmpty() || !exists(main.get())) {
            return;
        }
        if (TopicBinding.of(TopicBinding.metadata(load(main.get())))
                .filter(found -> !found.topicId().equals(creator.topicId()))
                .isPresent()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The name " + name
                            + " is reserved for the dead letters of another topic; set table.name to an unused name");
        }
    }

    private void requireWanted(TableName name) {
        if (!areTablesWanted.getAsBoolean()) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    "The topic of " + name
                            + " was deleted or is no longer published as a table; see freshet table info");
        }
    }

    /** Deletes a table and its files. Returns false if the table does not exist. */
    public boolean drop(TableName name) {
        Optional<Table> table = find(name);
        if (table.isEmpty()) {
            return false;
        }
        TableTraits traits = TableTraits.of(table.get());
        // S3 Tables rejects a drop without purge.
        boolean isPurgedByCatalog =
                catalog instanceof RESTCatalog && (traits.isSelfMaintained() || dialect() == CatalogDialect.S3TABLES);
        TableFiles.requireExclusive(table.get());
        catalog.dropTable(stored(name.identifier()), isPurgedByCatalog);
        if (!isPurgedByCatalog && traits.canDeleteFiles()) {
            Table dropped = table.get();
            TableFiles.listOwned(dropped, () -> {})
                    .ifPresentOrElse(
                            files -> CatalogUtil.deleteFiles(
                                    dropped.io(),
                                    FileOwnership.proven(
                                            dropped,
                                            files.stream()
                                                    .map(FileInfo::location)
                                                    .toList()),
                                    "table"),
                            () -> CatalogUtil.dropTableData(dropped.io(), TopicBinding.metadata(dropped)));
        }
        return true;
    }

    /** Drops a table and deletes the files in its directory that its metadata refers to; throws Iceberg's exceptions. */
    public void purge(TableIdentifier name) {
        Table table = load(name);
        TableFiles.requireExclusive(table);
        boolean isRemote = catalog instanceof RESTCatalog; // deletes the files with its own credentials
        // Iceberg would keep only the data files, which another registration cannot read without the manifests.
        boolean deletesFiles = !isRemote && TableTraits.isGcEnabled(table.properties());
        if (!catalog.dropTable(name, isRemote)) {
            throw new NoSuchTableException("Table does not exist: %s", name);
        }
        if (deletesFiles) {
            try {
                CatalogUtil.dropTableData(table.io(), TopicBinding.metadata(table));
            } catch (RuntimeException e) {
                LOG.warn(
                        "Dropped the table {}, but some of its files remain in {}: {}",
                        name,
                        table.location(),
                        e.toString());
            }
        }
    }

    /** Removes the namespace of a table, if no other is in it. */
    public void dropNamespace(TableName name) {
        try {
            namespaces.dropNamespace(stored(name.identifier()).namespace());
        } catch (NamespaceNotEmptyException e) {
            // The namespace is still in use.
        }
    }

    /** Returns whether it is new. */
    private boolean createNamespace(Namespace namespace) {
        if (!namespaces.namespaceExists(namespace)) {
            if (namespace.length() > 1) { // some catalogs require the parent
                createNamespace(Namespace.of(Arrays.copyOf(namespace.levels(), namespace.length() - 1)));
            }
            try {
                namespaces.createNamespace(namespace, Collections.emptyMap()); // Iceberg asks it for null
                return true;
            } catch (AlreadyExistsException | UncheckedSQLException e) {
                // The JDBC catalog reports a concurrent creation with a database-specific error.
                if (!namespaces.namespaceExists(namespace)) {
                    throw e;
                }
            }
        }
        return false;
    }

    /** Does something that changes a table; DENIED, with the catalog's reason, if its catalog does not let this process do so. */
    public static <T> T changing(Supplier<T> change) {
        try {
            return change.get();
        } catch (ForbiddenException e) {
            throw new FreshetException(ErrorKind.DENIED, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        try (resources) {
            if (access != null) {
                access.close();
            }
        } catch (IOException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Cannot close " + where + ": " + e.getMessage(), e);
        }
    }
}
