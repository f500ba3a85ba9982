// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.CatalogStore;
import io.freshet.tables.api.CatalogStore.Change;
import io.freshet.tables.engine.store.ConfinedFiles;
import io.freshet.tables.engine.store.ReservedPaths;
import io.freshet.tables.engine.store.StoreFiles;
import io.freshet.tables.engine.store.TableDirectory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.iceberg.BaseMetastoreCatalog;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NamespaceNotEmptyException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.FileIO;
import org.jspecify.annotations.Nullable;

/** An Iceberg catalog whose pointers are consistent across the cluster, so any server may change a table concurrently. Thread-safe. */
public final class QuorumCatalog extends BaseMetastoreCatalog implements SupportsNamespaces {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int SWAP_TRIES = 10;

    /** Leaves room for the random suffix in a file name of 255 bytes. */
    private static final int MAX_DIRECTORY_NAME = 240;

    /** Spreads files over an object store's partitions, and keeps what rows hold out of their names. */
    private static final Map<String, String> PROPERTIES = Map.of(
            "table-default.write.object-storage.enabled", "true",
            "table-default.write.object-storage.partitioned-paths", "false");

    private final CatalogStore store;
    private final FileIO files;
    private final String warehouse;
    private final Randomness randomness;
    private final TableLocations locations;
    private final ParsedMetadata parsed;

    /** @param warehouse address below which tables get their places */
    public QuorumCatalog(CatalogStore store, FileIO files, String warehouse, Randomness randomness) {
        this(store, files, warehouse, randomness, new ParsedMetadata(0));
    }

    public QuorumCatalog(
            CatalogStore store, FileIO files, String warehouse, Randomness randomness, ParsedMetadata parsed) {
        this.parsed = parsed;
        this.store = store;
        this.files = files;
        this.warehouse = warehouse;
        this.randomness = randomness;
        this.locations = new TableLocations(
                warehouse,
                files,
                files instanceof StoreFiles stored ? stored.reserved() : ReservedPaths.NONE,
                this::directories);
    }

    TableLocations locations() {
        return locations;
    }

    /** The pointers suffice, because {@link QuorumTable} stores metadata in a fixed subdirectory of the table. */
    private Map<TableIdentifier, TableDirectory> directories() {
        Map<TableIdentifier, TableDirectory> directories = new HashMap<>();
        store.entries(EntryNames.TABLE).forEach((name, pointer) -> {
            List<String> parts = CatalogNames.parts(name, EntryNames.TABLE);
            if (parts.stream().allMatch(EntryNames::isPossible)) {
                directories.put(
                        TableIdentifier.of(parts.toArray(String[]::new)), TableDirectory.ofMetadataFile(pointer));
            }
        });
        return directories;
    }

    @Override
    public String name() {
        return "freshet";
    }

    @Override
    protected Map<String, String> properties() {
        return PROPERTIES;
    }

    @Override
    protected TableOperations newTableOps(TableIdentifier table) {
        return new QuorumTable(store, files, table, locations, parsed);
    }

    /** A new place each time: a table that was dropped may have left files. */
    @Override
    protected String defaultWarehouseLocation(TableIdentifier table) {
        List<String> parts = Stream.concat(Arrays.stream(table.namespace().levels()), Stream.of(table.name()))
                .map(part -> part.substring(0, Math.min(part.length(), MAX_DIRECTORY_NAME))
                        .replaceAll("[^A-Za-z0-9_-]", "_"))
                .toList();
        String suffix = "-" + randomness.nextUuid().toString().substring(0, 8);
        String nested = warehouse + "/" + String.join("/", parts) + suffix;
        // Another table may occupy the directory of the namespace.
        return locations.isUnused(table, nested) ? nested : warehouse + "/" + parts.get(parts.size() - 1) + suffix;
    }

    /** Clients derive metadata tables such as {@code orders.snapshots} themselves. */
    @Override
    protected boolean isValidMetadataIdentifier(TableIdentifier table) {
        return false;
    }

    @Override
    protected boolean isValidIdentifier(TableIdentifier table) {
        return !table.namespace().isEmpty()
                && EntryNames.isPossible(table.name())
                && Arrays.stream(table.namespace().levels()).allMatch(EntryNames::isPossible);
    }

    @Override
    public List<TableIdentifier> listTables(Namespace namespace) {
        loadNamespaceMetadata(namespace);
        String prefix = CatalogNames.tablesIn(namespace);
        return store.entries(prefix).keySet().stream()
                .map(name -> CatalogNames.parts(name, prefix))
                .filter(parts -> parts.size() == 1)
                .map(parts -> TableIdentifier.of(namespace, parts.get(0)))
                .toList();
    }

    @Override
    public boolean dropTable(TableIdentifier table, boolean purge) {
        QuorumTable operations = new QuorumTable(store, files, table, locations, parsed);
        TableMetadata last = purge ? operations.current() : null;
        boolean isDropped = change(CatalogNames.of(table), present -> null);
        if (isDropped && last != null) {
            CatalogUtil.dropTableData(new ConfinedFiles(files, locations.bounds(table, last)), last);
        }
        return isDropped;
    }

    /** Changes an entry that is there; false if it is not. */
    private boolean change(String name, UnaryOperator<@Nullable String> next) {
        for (int i = 0; i < SWAP_TRIES; i++) {
            String present = store.entries(name).get(name);
            if (present == null) {
                return false;
            }
            if (store.swap(List.of(new Change(name, present, next.apply(present))))) {
                return true;
            }
        }
        throw new CommitFailedException("%s is being modified concurrently; retry the operation", name);
    }

    @Override
    public void renameTable(TableIdentifier from, TableIdentifier to) {
        requireEntry(store, to.namespace());
        String name = CatalogNames.of(from);
        for (int i = 0; i < SWAP_TRIES; i++) {
            String pointer = store.entries(name).get(name);
            if (pointer == null) {
                throw new NoSuchTableException("Table does not exist: %s", from);
            }
            if (tableExists(to)) {
                throw new AlreadyExistsException("Table already exists: %s", to);
            }
            if (store.swap(List.of(new Change(name, pointer, null), new Change(CatalogNames.of(to), null, pointer)))) {
                return;
            }
        }
        throw new CommitFailedException("%s is being modified concurrently; retry the operation", from);
    }

    @Override
    public void createNamespace(Namespace namespace, Map<String, String> properties) {
        if (namespace.isEmpty() || !Arrays.stream(namespace.levels()).allMatch(EntryNames::isPossible)) {
            throw new IllegalArgumentException("'" + namespace + "' is not a valid namespace name");
        }
        String name = CatalogNames.of(namespace);
        boolean isThere = store.entries(name).containsKey(name);
        if (isThere || !store.swap(List.of(new Change(name, null, write(properties))))) {
            throw new AlreadyExistsException("Namespace already exists: %s", namespace);
        }
    }

    @Override
    public List<Namespace> listNamespaces(Namespace namespace) {
        if (!namespace.isEmpty()) {
            loadNamespaceMetadata(namespace);
        }
        String prefix = CatalogNames.namespacesIn(namespace);
        return store.entries(prefix).keySet().stream()
                .map(name -> CatalogNames.parts(name, prefix).get(0))
                .distinct()
                .map(level -> Namespace.of(Stream.concat(Arrays.stream(namespace.levels()), Stream.of(level))
                        .toArray(String[]::new)))
                .toList();
    }

    @Override
    public Map<String, String> loadNamespaceMetadata(Namespace namespace) {
        String name = CatalogNames.of(namespace);
        String properties = store.entries(name).get(name);
        if (properties == null) {
            requireChildren(store, namespace);
            return new HashMap<>();
        }
        return read(properties);
    }

    /** A namespace without an entry exists as long as it has child namespaces. */
    private static void requireChildren(CatalogStore store, Namespace namespace) {
        if (namespace.isEmpty()
                || store.entries(CatalogNames.namespacesIn(namespace)).isEmpty()) {
            throw new NoSuchNamespaceException("Namespace does not exist: %s", namespace);
        }
    }

    /** Gives an existing namespace an entry, so that it outlasts its child namespaces. */
    static void requireEntry(CatalogStore store, Namespace namespace) {
        String name = CatalogNames.of(namespace);
        if (!store.entries(name).containsKey(name)) {
            requireChildren(store, namespace);
            store.swap(List.of(new Change(name, null, write(Map.of())))); // fails only if the entry exists now
        }
    }

    @Override
    public boolean dropNamespace(Namespace namespace) {
        boolean isEmpty = store.entries(CatalogNames.tablesIn(namespace)).isEmpty()
                && store.entries(CatalogNames.namespacesIn(namespace)).isEmpty();
        if (!isEmpty) {
            throw new NamespaceNotEmptyException("Namespace %s is not empty", namespace);
        }
        return change(CatalogNames.of(namespace), present -> null);
    }

    @Override
    public boolean setProperties(Namespace namespace, Map<String, String> properties) {
        return alter(namespace, present -> present.putAll(properties));
    }

    @Override
    public boolean removeProperties(Namespace namespace, Set<String> properties) {
        return alter(namespace, present -> present.keySet().removeAll(properties));
    }

    private boolean alter(Namespace namespace, java.util.function.Consumer<Map<String, String>> alteration) {
        requireEntry(store, namespace);
        boolean isThere = change(CatalogNames.of(namespace), present -> {
            Map<String, String> properties = new HashMap<>(read(present));
            alteration.accept(properties);
            return write(properties);
        });
        if (!isThere) {
            throw new NoSuchNamespaceException("Namespace does not exist: %s", namespace);
        }
        return true;
    }

    private static String write(Map<String, String> properties) {
        try {
            return JSON.writeValueAsString(new TreeMap<>(properties));
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write properties as JSON: " + e.getMessage(), e);
        }
    }

    private static Map<String, String> read(String json) {
        try {
            return JSON.readValue(json, new TypeReference<Map<String, String>>() {});
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "The properties of a namespace cannot be read: " + e.getMessage(), e);
        }
    }
}
