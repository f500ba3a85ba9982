// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;

/** {@link EntryNames} of what Iceberg knows. */
final class CatalogNames {
    private static final String SEPARATOR = EntryNames.SEPARATOR;
    private static final String NAMESPACE = EntryNames.NAMESPACE;
    private static final String TABLE = EntryNames.TABLE;

    private CatalogNames() {}

    static String of(Namespace namespace) {
        return EntryNames.namespace(Arrays.asList(namespace.levels()));
    }

    static String of(TableIdentifier table) {
        return tablesIn(table.namespace()) + table.name();
    }

    /** What the names of all tables in {@code namespace}, and of those in namespaces below it, begin with. */
    static String tablesIn(Namespace namespace) {
        return TABLE
                + String.join(
                        "",
                        Arrays.stream(namespace.levels())
                                .map(level -> level + SEPARATOR)
                                .toList());
    }

    /** What the names of all namespaces below {@code namespace} begin with. */
    static String namespacesIn(Namespace namespace) {
        return namespace.isEmpty() ? NAMESPACE : of(namespace) + SEPARATOR;
    }

    /** The parts of a name that begins with {@code prefix}, after it. */
    static List<String> parts(String name, String prefix) {
        return new ArrayList<>(Arrays.asList(name.substring(prefix.length()).split(SEPARATOR, -1)));
    }
}
