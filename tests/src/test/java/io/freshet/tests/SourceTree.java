// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The source tree of this build, from which a feature may have been deleted. */
@NullMarked
final class SourceTree {
    private static final Path ROOT = Path.of("..");

    private SourceTree() {}

    static boolean hasFeature(String name) {
        return Files.exists(ROOT.resolve("features").resolve(name).resolve("pom.xml"));
    }

    /** The directories {@code src/SOURCE_SET/java} of all modules. */
    static List<Path> roots(String sourceSet) throws IOException {
        return roots(ROOT, Path.of("src", sourceSet, "java"));
    }

    private static List<Path> roots(Path module, Path sources) throws IOException {
        List<Path> roots = new ArrayList<>();
        if (Files.isDirectory(module.resolve(sources))) {
            roots.add(module.resolve(sources));
        }
        try (Stream<Path> children = Files.list(module)) {
            for (Path child : children.toList()) {
                if (child.endsWith("features") || Files.exists(child.resolve("pom.xml"))) {
                    roots.addAll(roots(child, sources));
                }
            }
        }
        return roots;
    }
}
