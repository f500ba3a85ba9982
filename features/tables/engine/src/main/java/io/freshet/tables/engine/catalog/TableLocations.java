// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.store.ConfinedFiles;
import io.freshet.tables.engine.store.ReservedPaths;
import io.freshet.tables.engine.store.TableDirectory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.jspecify.annotations.Nullable;

/** Decides where the tables of a catalog may store files. Each table has one directory that no other table shares. Calls may block. */
public final class TableLocations {
    /** Table properties that send new files to another directory. */
    public static final List<String> PATH_PROPERTIES =
            List.of("write.data.path", "write.metadata.path", "write.object-storage.path", "write.folder-storage.path");

    private static final Pattern STORE_KEY = Pattern.compile("([A-Za-z0-9._-]{1,255}(/|$))++");
    private static final int MAX_LENGTH = 800;

    private final @Nullable String root;
    private final @Nullable FileIO files;
    private final ReservedPaths reserved;
    private final @Nullable Directories directories;

    /** The directories of a catalog's tables. */
    interface Directories {
        Map<TableIdentifier, TableDirectory> all();

        /** Those that {@code table} is likely to be nested in, for a catalog in which {@link #all} is expensive. */
        default Map<TableIdentifier, TableDirectory> near(TableIdentifier table) {
            return all();
        }
    }

    /**
     * @param root the directory that contains all tables; null if an external catalog decides
     * @param files access to {@code root}; null if there is none
     * @param directories null in a client, which reads with its own credentials and cannot see all tables
     */
    TableLocations(
            @Nullable String root, @Nullable FileIO files, ReservedPaths reserved, @Nullable Directories directories) {
        this.files = files;
        this.root = root;
        this.reserved = reserved;
        this.directories = directories;
    }

    /** Access to files that belong to no table yet; empty if only an external catalog has it. */
    public Optional<FileIO> files() {
        return Optional.ofNullable(files);
    }

    /** INVALID unless {@code table} can be created at {@code location}, or moved there. */
    public void requireAvailable(TableIdentifier table, String location) {
        Optional<String> fault = syntaxFault(location)
                .or(() -> placementFault(location))
                .or(() -> overlap(table, location, all()).map(other -> "overlaps the directory of another table"));
        if (fault.isPresent()) {
            throw invalid(location, fault.get() + "; omit the location, or specify an unused directory");
        }
    }

    /**
     * The metadata files of dropped tables whose directories overlap {@code location}, the latest of each. The location must be {@linkplain
     * #requireAvailable available}. Empty if an external catalog decides.
     */
    public Collection<String> droppedTablesAt(String location) {
        if (root == null || !location.startsWith(root + "/") || !(files instanceof SupportsPrefixOperations store)) {
            return List.of();
        }
        List<String> prefixes = new ArrayList<>(List.of(location));
        for (int end = location.lastIndexOf('/'); end > root.length(); end = location.lastIndexOf('/', end - 1)) {
            prefixes.add(location.substring(0, end) + "/metadata");
        }
        Map<TableDirectory, String> latest = new HashMap<>();
        for (String prefix : prefixes) {
            for (FileInfo file : store.listPrefix(prefix)) {
                if (file.location().endsWith(".metadata.json")) {
                    latest.merge(
                            TableDirectory.ofMetadataFile(file.location()),
                            file.location(),
                            BinaryOperator.maxBy(Comparator.naturalOrder()));
                }
            }
        }
        latest.keySet().removeIf(directory -> !directory.overlaps(TableDirectory.of(location)));
        return latest.values();
    }

    /** INVALID unless tables can be created below {@code location}. */
    public void requireNamespaceLocation(String location) {
        String child = location.replaceFirst("/$", "") + "/t";
        Optional<String> fault = syntaxFault(child).or(() -> placementFault(child));
        if (fault.isEmpty()
                && (reserved.overlaps(location)
                        || others(all()).anyMatch(other -> other.getValue().contains(location)))) {
            fault = Optional.of("is in use by a table or by the storage engine");
        }
        if (fault.isPresent()) {
            throw invalid(location, fault.get() + "; omit the namespace's location, or specify an unused directory");
        }
    }

    /** INVALID unless {@code file} can be the metadata file of a table. */
    public void requireMetadataFile(String file) {
        Optional<String> fault = syntaxFault(file).or(() -> placementFault(file));
        if (fault.isPresent()) {
            throw invalid(file, fault.get() + "; specify a metadata file in the table's own directory");
        }
    }

    private static FreshetException invalid(String location, String reason) {
        String shown = location.length() > MAX_LENGTH ? location.substring(0, MAX_LENGTH) + "..." : location;
        return new FreshetException(ErrorKind.INVALID, "The location '" + shown + "' " + reason);
    }

    /** Why the directory of an existing table may contain files of something else; empty if it is the table's alone. */
    public Optional<String> conflict(TableIdentifier table, String location) {
        return placementFault(location)
                .or(() -> overlap(table, location, directories == null ? Map.of() : directories.near(table))
                        .map(other -> "overlaps the directory of the table " + other));
    }

    boolean isUnused(TableIdentifier table, String location) {
        return overlap(table, location, all()).isEmpty();
    }

    private Optional<String> syntaxFault(String location) {
        if (location.isEmpty() || location.length() > MAX_LENGTH) {
            return Optional.of("must have 1 to " + MAX_LENGTH + " characters");
        }
        if (root == null) {
            return Optional.empty();
        }
        if (!location.startsWith(root + "/")) {
            return Optional.of("is not below " + root + "/");
        }
        return STORE_KEY.matcher(location.substring(root.length() + 1)).matches()
                ? Optional.empty()
                : Optional.of("must continue after " + root + "/ with directory names of A-Z a-z 0-9 . _ -");
    }

    private Optional<String> placementFault(String location) {
        return hazard(location)
                .or(() -> root == null || TableDirectory.of(root).contains(location)
                        ? Optional.empty()
                        : Optional.of("is not below " + root + "/"));
    }

    /** Why nothing may be written or deleted at this location. */
    private Optional<String> hazard(String location) {
        if (TableDirectory.hasDotSegment(location)) {
            return Optional.of("contains a '.' or '..' segment");
        }
        if (reserved.overlaps(location)) {
            return Optional.of("overlaps a directory of the storage engine");
        }
        return containsRoot(TableDirectory.of(location))
                ? Optional.of("contains the directories of all tables")
                : Optional.empty();
    }

    private boolean containsRoot(TableDirectory directory) {
        return root != null && directory.contains(TableDirectory.of(root));
    }

    private Map<TableIdentifier, TableDirectory> all() {
        return directories == null ? Map.of() : directories.all();
    }

    /** A table that an earlier release placed above all others owns no files, and must not block the others. */
    private Stream<Map.Entry<TableIdentifier, TableDirectory>> others(Map<TableIdentifier, TableDirectory> tables) {
        return tables.entrySet().stream().filter(other -> !containsRoot(other.getValue()));
    }

    private Optional<TableIdentifier> overlap(
            TableIdentifier table, String location, Map<TableIdentifier, TableDirectory> tables) {
        TableDirectory directory = TableDirectory.of(location);
        return others(tables)
                .filter(other ->
                        !other.getKey().equals(table) && other.getValue().overlaps(directory))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** The same table with its file access confined to its directory. */
    Table confine(TableIdentifier name, Table table) {
        if (!(table instanceof BaseTable base)) {
            throw new FreshetException(
                    ErrorKind.INVALID, name + " is a metadata table of another table; use a different name");
        }
        TableOperations operations = base.operations();
        return new BaseTable(
                new ConfinedOperations(operations, bounds(name, operations.current())), base.name(), base.reporter());
    }

    ConfinedFiles.Bounds bounds(TableIdentifier table, TableMetadata metadata) {
        return new TableBounds(table, metadata);
    }

    private final class TableBounds implements ConfinedFiles.Bounds {
        private final TableIdentifier table;
        private final TableMetadata metadata;
        private final TableDirectory directory;
        private final boolean isUsable;
        private volatile @Nullable Map<TableIdentifier, TableDirectory> tables;

        TableBounds(TableIdentifier table, TableMetadata metadata) {
            this.table = table;
            this.metadata = metadata;
            this.directory = TableDirectory.of(metadata.location());
            this.isUsable = hazard(metadata.location()).isEmpty();
        }

        @Override
        public String location() {
            return metadata.location();
        }

        @Override
        public boolean isOwn(String file) {
            return isUsable && directory.contains(file);
        }

        /** Earlier releases allowed a table to move, so it can still read files that it left behind. */
        @Override
        public boolean isReadable(String file) {
            if (directories == null) {
                return true;
            }
            if (reserved.overlaps(file) || formerDirectories().noneMatch(former -> former.contains(file))) {
                return false;
            }
            Map<TableIdentifier, TableDirectory> known = tables;
            if (known == null) {
                known = all();
                tables = known;
            }
            return overlap(table, file, known).isEmpty();
        }

        private Stream<TableDirectory> formerDirectories() {
            Stream<String> configured = PATH_PROPERTIES.stream()
                    .flatMap(name -> Stream.ofNullable(metadata.properties().get(name)));
            return Stream.concat(
                    Stream.concat(Stream.ofNullable(root), configured).map(TableDirectory::of),
                    metadata.previousFiles().stream().map(entry -> TableDirectory.ofMetadataFile(entry.file())));
        }

        @Override
        public Optional<String> conflict() {
            return TableLocations.this.conflict(table, metadata.location());
        }
    }
}
