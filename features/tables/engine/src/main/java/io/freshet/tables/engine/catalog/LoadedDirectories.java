// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.store.TableDirectory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotFoundException;

/** Finds the directories of the tables in an external catalog by loading the tables. Those that cannot be loaded are omitted. */
record LoadedDirectories(Catalog catalog, SupportsNamespaces namespaces) implements TableLocations.Directories {
    @Override
    public Map<TableIdentifier, TableDirectory> all() {
        Map<TableIdentifier, TableDirectory> found = new HashMap<>();
        collect(namespaces.listNamespaces(), found);
        return found;
    }

    /** A catalog without nested namespaces rejects the request for them, or ignores the parent in it. */
    static List<Namespace> children(SupportsNamespaces namespaces, Namespace parent) {
        if (parent.isEmpty()) {
            return namespaces.listNamespaces();
        }
        try {
            return namespaces.listNamespaces(parent).stream()
                    .filter(child -> child.length() > parent.length())
                    .toList();
        } catch (BadRequestException e) {
            return List.of();
        }
    }

    private void collect(List<Namespace> children, Map<TableIdentifier, TableDirectory> found) {
        for (Namespace namespace : children) {
            try {
                catalog.listTables(namespace).forEach(table -> load(table, found));
                collect(children(namespaces, namespace), found);
            } catch (NoSuchNamespaceException | ForbiddenException | BadRequestException e) {
                // The namespace is gone or hidden.
            }
        }
    }

    /** Catalogs derive locations from names, so the tables of the namespace {@code a.b} are in the directory of the table {@code a.b}. */
    @Override
    public Map<TableIdentifier, TableDirectory> near(TableIdentifier table) {
        Map<TableIdentifier, TableDirectory> found = new HashMap<>();
        String[] levels = table.namespace().levels();
        for (int length = 2; length <= levels.length; length++) {
            load(TableIdentifier.of(Arrays.copyOf(levels, length)), found);
        }
        return found;
    }

    private void load(TableIdentifier table, Map<TableIdentifier, TableDirectory> found) {
        try {
            found.put(table, TableDirectory.of(catalog.loadTable(table).location()));
        } catch (NoSuchTableException | NotFoundException | ForbiddenException e) {
            // The table is gone or hidden.
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) { // INVALID: the table is in another store
                throw e;
            }
        }
    }
}
