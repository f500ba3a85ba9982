// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the files in a table's directory for operations that delete them. */
public final class TableFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TableFiles.class);
    private static final int LIST_ATTEMPTS = 3;

    private TableFiles() {}

    /** Why the table's files must not be cleaned up; empty if they can be. */
    public static Optional<String> conflict(Table table) {
        return table.io() instanceof ConfinedFiles confined ? confined.conflict() : Optional.empty();
    }

    /** INVALID if the directory may contain files that are not the table's. */
    public static void requireExclusive(Table table) {
        Optional<String> conflict = conflict(table);
        if (conflict.isPresent()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The files of the table " + table.name() + " are not maintained or deleted because its location "
                            + table.location() + " " + conflict.get()
                            + ". Move the misplaced table to a directory of its own, or drop it without purging");
        }
    }

    /** The files below the table's location, except those of tables that are nested in it. Empty if the store cannot list files. */
    public static List<FileInfo> list(Table table) {
        requireExclusive(table);
        List<FileInfo> found = new ArrayList<>();
        if (table.io() instanceof SupportsPrefixOperations files) {
            files.listPrefix(withSlash(table.location())).forEach(found::add);
        }
        TableDirectory own = TableDirectory.of(table.location());
        List<TableDirectory> nested = found.stream()
                .map(FileInfo::location)
                .filter(TableFiles::isMetadata)
                .map(TableDirectory::ofMetadataFile)
                .filter(directory -> !directory.equals(own))
                .distinct()
                .toList();
        found.removeIf(file -> nested.stream().anyMatch(directory -> directory.contains(file.location())));
        return found;
    }

    /**
     * The result of {@link #list}, if the directory is proven to be this table's alone: it has metadata of this table, and of no other. A
     * catalog cannot prove that, because the other table may be hidden, or in another catalog. Without proof, the reason is logged, and only
     * files that the table has written or referenced may be deleted.
     */
    public static Optional<List<FileInfo>> listOwned(Table table) {
        for (int attempt = 1; ; attempt++) {
            List<FileInfo> files = list(table);
            try {
                Optional<String> fault = files.isEmpty() ? Optional.empty() : ownershipFault(table, files);
                fault.ifPresent(reason -> LOG.warn(
                        "Not deleting unreferenced files of the table {} because its directory {} {}",
                        table.name(),
                        table.location(),
                        reason));
                return fault.isEmpty() ? Optional.of(files) : Optional.empty();
            } catch (NotFoundException e) { // a commit to either table has replaced a listed file
                if (attempt == LIST_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static Optional<String> ownershipFault(Table table, List<FileInfo> files) {
        TableMetadata current = ((HasTableOperations) table).operations().current();
        Set<String> own = new HashSet<>();
        addHistory(current, own);
        // Each file lists its predecessors, so in this order few need to be read.
        List<String> newestFirst = files.stream()
                .filter(file -> isMetadata(file.location()))
                .sorted(Comparator.comparingLong(FileInfo::createdAtMillis).reversed())
                .map(FileInfo::location)
                .toList();
        for (String file : newestFirst) {
            if (own.contains(TableDirectory.normalize(file))) {
                continue;
            }
            try {
                TableMetadata found = TableMetadataParser.read(table.io(), file);
                if (found.uuid() == null || !found.uuid().equals(current.uuid())) {
                    return Optional.of("contains " + file + ", which belongs to another table. If that table is no"
                            + " longer needed, drop it and delete its metadata files");
                }
                addHistory(found, own);
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof JsonProcessingException)) { // a killed writer leaves incomplete JSON
                    throw e;
                }
            }
        }
        return newestFirst.stream().map(TableDirectory::normalize).anyMatch(own::contains)
                ? Optional.empty()
                : Optional.of("contains none of its metadata files. Remove the table property write.metadata.path, or"
                        + " use the catalog's own cleanup");
    }

    private static void addHistory(TableMetadata metadata, Set<String> files) {
        Stream.concat(
                        Stream.ofNullable(metadata.metadataFileLocation()),
                        metadata.previousFiles().stream().map(TableMetadata.MetadataLogEntry::file))
                .map(TableDirectory::normalize)
                .forEach(files::add);
    }

    /** S3 matches a prefix as text, so {@code orders} without a slash also matches {@code orders_v2}. */
    static String withSlash(String directory) {
        return directory.endsWith("/") ? directory : directory + "/";
    }

    static boolean isMetadata(String location) {
        return location.endsWith(".metadata.json") || location.endsWith(".metadata.json.gz");
    }
}
