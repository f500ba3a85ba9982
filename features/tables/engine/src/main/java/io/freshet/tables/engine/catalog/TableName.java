// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.catalog.TableIdentifier;

/** The name of a table in its catalog: one or more namespaces and the table, with dots between them. */
public record TableName(List<String> parts) {
    /** The end of the name of a dead-letter table. */
    public static final String DEAD_LETTERS = "__dlq";

    /** Begins the name of the temporary namespace of a rehearsal. */
    public static final String REHEARSAL_PREFIX = "rehearsal_";

    private static final String DEFAULT_NAMESPACE = "topics";

    public TableName {
        parts = List.copyOf(parts);
    }

    /** Parses {@code namespace.table}; INVALID if it is not such a name. */
    public static TableName parse(String text) {
        List<String> parts = Arrays.asList(text.split("\\.", -1));
        if (parts.size() < 2 || !parts.stream().allMatch(TableName::isName)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "'" + text + "' is not a valid table name; use namespace.table, where both parts contain only "
                            + "letters, digits, _ and -");
        }
        return new TableName(parts);
    }

    /** A table in a namespace, which may have dots between its parts; INVALID if that is no name. */
    public static TableName in(String namespace, String table) {
        return parse(namespace + "." + table);
    }

    /** The default table name for a topic. Dots separate namespaces, so they become underscores. */
    public static TableName ofTopic(String topic) {
        return new TableName(List.of(DEFAULT_NAMESPACE, topic.replace('.', '_')));
    }

    /** The option that selects this table of the topic in the commands for which {@code --topic} means the default name. */
    public String option(String topic) {
        return equals(ofTopic(topic)) ? "--topic " + topic : "--table " + this;
    }

    /** Where records go that do not fit into this table. */
    public TableName deadLetters() {
        List<String> names = new ArrayList<>(parts);
        names.set(names.size() - 1, names.get(names.size() - 1) + DEAD_LETTERS);
        return new TableName(names);
    }

    /** The table whose dead-letter table would have this name. */
    Optional<TableName> main() {
        List<String> names = new ArrayList<>(parts);
        String last = names.remove(names.size() - 1);
        if (!last.endsWith(DEAD_LETTERS) || last.equals(DEAD_LETTERS)) {
            return Optional.empty();
        }
        names.add(last.substring(0, last.length() - DEAD_LETTERS.length()));
        return Optional.of(new TableName(names));
    }

    /** Names are also used as directory names. */
    private static boolean isName(String part) {
        return !part.isEmpty() && part.codePoints().allMatch(c -> Character.isLetterOrDigit(c) || c == '_' || c == '-');
    }

    TableIdentifier identifier() {
        return TableIdentifier.of(parts.toArray(String[]::new));
    }

    @Override
    public String toString() {
        return String.join(".", parts);
    }
}
