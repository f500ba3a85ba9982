// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.CatalogStore;
import java.util.List;

/**
 * How namespaces and tables are called in the quorum: a kind and the parts of the name, with a character between them that names cannot
 * have. Needs nothing of Iceberg.
 */
public final class EntryNames {
    /** A property of each table that a cluster creates: its name as a JSON list, so that the table can be identified from its files. */
    public static final String TABLE_PROPERTY = "freshet.table";

    static final String SEPARATOR = "\u001f";
    static final String NAMESPACE = "namespace" + SEPARATOR;
    static final String TABLE = "table" + SEPARATOR;

    private EntryNames() {}

    public static String namespace(List<String> levels) {
        return CatalogStore.namespaceEntry(levels);
    }

    /** @param parts the namespace's and the table's own */
    public static String table(List<String> parts) {
        return TABLE + String.join(SEPARATOR, parts);
    }

    /** Value of {@link #TABLE_PROPERTY}. */
    public static String property(List<String> parts) {
        try {
            return new ObjectMapper().writeValueAsString(parts);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write a name as JSON: " + e.getMessage(), e);
        }
    }

    static boolean isPossible(String part) {
        return !part.isEmpty() && !part.contains(SEPARATOR);
    }
}
