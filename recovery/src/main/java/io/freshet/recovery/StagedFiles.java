// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.ObjectKeys;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The staged objects on a stopped node's disk. A restore or a rebuild does not read them, and the node deletes them afterward. */
public final class StagedFiles {
    private StagedFiles() {}

    /** Empty if the store has all objects that are staged in {@code directory}. */
    public static Optional<String> warning(Path directory, OpenStore store) {
        String[] names = directory.toFile().list();
        long missing = (names == null ? Stream.<String>empty() : Stream.of(names))
                .map(name -> name.replace('_', '/'))
                .filter(key -> ObjectKeys.objectId(key) >= 0 && store.stat(key).isEmpty())
                .count();
        return missing == 0
                ? Optional.empty()
                : Optional.of(
                        "WARNING: The object store lacks " + missing + " of the staged objects in " + directory
                                + ". They hold acknowledged records, and the node deletes them when it starts with new metadata."
                                + " First copy them to the store, and then rebuild: see docs/operations/restore.md#staged-objects");
    }
}
