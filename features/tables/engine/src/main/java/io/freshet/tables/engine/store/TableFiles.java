// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Finds the files in a table's directory for operations that delete them. */
public final class TableFiles {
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

    /** S3 matches a prefix as text, so {@code orders} without a slash also matches {@code orders_v2}. */
    static String withSlash(String directory) {
        return directory.endsWith("/") ? directory : directory + "/";
    }

    static boolean isMetadata(String location) {
        return location.endsWith(".metadata.json");
    }
}
