// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import java.util.List;
import java.util.Locale;

/**
 * The directories of the storage engine, which table code must not read, write, list or delete. The rest of a store stays accessible, because
 * an external catalog may keep its tables in the same bucket; the built-in catalog allows only {@code tables/}. Immutable.
 */
public final class ReservedPaths {
    public static final ReservedPaths NONE = of(List.of());

    private final List<TableDirectory> directories;

    private ReservedPaths(List<TableDirectory> directories) {
        this.directories = directories;
    }

    /** @param stores the locations of object stores */
    public static ReservedPaths of(List<String> stores) {
        return new ReservedPaths(stores.stream()
                .flatMap(store -> ObjectKeys.RESERVED_PREFIXES.stream().map(name -> folded(store + "/" + name)))
                .toList());
    }

    /** Host names and some file systems ignore case. */
    private static TableDirectory folded(String location) {
        return TableDirectory.of(location.toLowerCase(Locale.ROOT));
    }

    /** Whether {@code location} is in a reserved directory, contains one, or could resolve to one. */
    public boolean overlaps(String location) {
        return TableDirectory.hasDotSegment(location) || directories.stream().anyMatch(folded(location)::overlaps);
    }

    /** Returns {@code location}; INVALID if it is reserved. */
    String requireOutside(String location) {
        if (overlaps(location)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Tables cannot access " + location + ": the path is relative or is reserved for the storage engine."
                            + " Keep the files of a table in its own directory below tables/");
        }
        return location;
    }

    /**
     * The same for a read. An earlier release may have stored the metadata of a table anywhere, and that table must still load so that it
     * can be moved or dropped. No object of the storage engine has such a name.
     */
    String requireReadable(String location) {
        boolean isTableMetadata = TableFiles.isMetadata(location)
                && !TableDirectory.hasDotSegment(location)
                && location.indexOf('?') < 0
                && location.indexOf('#') < 0;
        return isTableMetadata ? location : requireOutside(location);
    }
}
