// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;

/** The limits of catalog requests. Each check throws a {@link BadRequestException}. */
final class CatalogLimits {
    /** Levels of JSON. A nested struct takes three. */
    static final int MAX_NESTING_DEPTH = 200;

    static final int MAX_NAME_LENGTH = 255;
    static final int MAX_NAMESPACE_LEVELS = 16;

    /** Older clients send one update for each snapshot that they expire. */
    static final int MAX_UPDATES = 10_000;

    static final int MAX_REQUIREMENTS = 1_000;
    static final int MAX_PROPERTIES = 10_000;
    static final int MAX_PROPERTY_CHARACTERS = 1 << 20;

    private CatalogLimits() {}

    /** The unit separator delimits the parts of a name, so a part that contains it could address another table. */
    static Namespace addressable(Namespace namespace) {
        if (namespace.isEmpty()) {
            throw new BadRequestException("The namespace must not be empty");
        }
        Arrays.stream(namespace.levels()).forEach(CatalogLimits::requireAddressable);
        return namespace;
    }

    static TableIdentifier addressable(TableIdentifier table) {
        addressable(table.namespace());
        requireAddressable(table.name());
        return table;
    }

    private static void requireAddressable(String name) {
        if (name.isEmpty() || name.indexOf('\u001f') >= 0) {
            throw new BadRequestException("A name must not be empty or contain the character U+001F");
        }
    }

    static void requireNewName(Namespace namespace) {
        requireAtMost("levels in a namespace", addressable(namespace).length(), MAX_NAMESPACE_LEVELS);
        Arrays.stream(namespace.levels()).forEach(CatalogLimits::requireNewName);
    }

    static void requireNewName(String name) {
        requireAtMost("characters in a name", name.length(), MAX_NAME_LENGTH);
        if (name.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw new BadRequestException("A name must not contain control characters or unpaired surrogates");
        }
    }

    /** Properties that already exceed a limit can still shrink. */
    static void requireProperties(Map<String, String> before, Map<String, String> after) {
        if (after.values().stream().anyMatch(Objects::isNull)) {
            throw new BadRequestException("The value of a property must not be null");
        }
        requireAtMost("properties", after.size(), Math.max(MAX_PROPERTIES, before.size()));
        requireAtMost(
                "characters in properties", characters(after), Math.max(MAX_PROPERTY_CHARACTERS, characters(before)));
    }

    /** Excludes the saved offsets, which grow with the partitions of the topic. The size of a request limits them. */
    private static long characters(Map<String, String> properties) {
        return properties.entrySet().stream()
                .filter(property -> !property.getKey().equals("freshet.head"))
                .mapToLong(property ->
                        property.getKey().length() + property.getValue().length())
                .sum();
    }

    static void requireAtMost(String what, long count, long maximum) {
        if (count > maximum) {
            throw new BadRequestException("The request has %d %s, but the maximum is %d", count, what, maximum);
        }
    }
}
