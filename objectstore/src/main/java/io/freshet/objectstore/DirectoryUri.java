// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Resolves a {@code file:} URI to a directory. The path may be literal or percent-encoded. */
final class DirectoryUri {
    private static final List<String> CONTENT = List.of("data", "wal", "meta");

    private DirectoryUri() {}

    /** Prefers a directory that contains objects and has the escapes in its name, because versions up to 0.1 did not decode them. */
    static Path directory(String target) {
        Path literal = Path.of(target);
        if (target.indexOf('%') < 0 || CONTENT.stream().map(literal::resolve).anyMatch(Files::isDirectory)) {
            return literal;
        }
        boolean isAbsolute = target.startsWith("/");
        try {
            Path decoded = Path.of(URI.create(isAbsolute ? "file://" + target : "file:///" + target));
            return isAbsolute ? decoded : Path.of("/").relativize(decoded);
        } catch (IllegalArgumentException e) {
            return literal; // a '%' that is none of an escape
        }
    }
}
