// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The modules of docs/design/overview.md and what each may import. A class belongs to the module whose source directory holds its package,
 * because several modules have packages below {@code io.freshet.broker}. Every directory in {@code features} is a feature.
 */
final class ModuleGraph {
    private static final Path ROOT = Path.of("..");
    private static final Set<String> BELOW_BROKER =
            Set.of("common", "objectstore", "wal", "storage", "metadata", "protocol", "console");
    private static final List<String> FEATURES = listFeatures();
    private static final Map<String, Set<String>> ALLOWED = allowedImports();
    private static final Map<String, String> MODULE_BY_PACKAGE = locatePackages();

    private ModuleGraph() {}

    private static Map<String, Set<String>> allowedImports() {
        Map<String, Set<String>> allowed = new HashMap<>(Map.of(
                "common", Set.of(),
                "objectstore", Set.of("common"),
                "wal", Set.of("common", "objectstore"),
                "storage", Set.of("common", "objectstore", "wal"),
                "metadata", Set.of("common"),
                "protocol", Set.of("common"),
                "console", Set.of("common"),
                "broker", BELOW_BROKER,
                "table", Set.of("common", "objectstore", "schema"),
                "recovery",
                        Set.of("common", "objectstore", "wal", "storage", "metadata", "broker", "server", "table")));
        allowed.put("schema", Set.of("common"));
        allowed.put("registry", Set.of("common", "schema"));
        Set<String> upToBroker = union(BELOW_BROKER, List.of("broker"));
        FEATURES.forEach(feature -> allowed.put(feature, upToBroker));
        allowed.put("server", union(upToBroker, FEATURES));
        allowed.put("cli", Set.copyOf(allowed.keySet()));
        return allowed;
    }

    static Set<String> modules() {
        return new TreeSet<>(ALLOWED.keySet());
    }

    static List<String> features() {
        return FEATURES;
    }

    /** The package's name for a class outside the graph. */
    static String moduleOf(JavaClass type) {
        return MODULE_BY_PACKAGE.getOrDefault(type.getPackageName(), type.getPackageName());
    }

    static DescribedPredicate<JavaClass> isIn(String module) {
        return DescribedPredicate.describe(
                "are in " + module, type -> moduleOf(type).equals(module));
    }

    static DescribedPredicate<JavaClass> isForbiddenFor(String module) {
        Set<String> forbidden = modules();
        forbidden.remove(module);
        forbidden.removeAll(ALLOWED.getOrDefault(module, Set.of()));
        return DescribedPredicate.describe("are in " + forbidden, type -> forbidden.contains(moduleOf(type)));
    }

    private static Set<String> union(Set<String> some, List<String> more) {
        return Stream.concat(some.stream(), more.stream()).collect(Collectors.toSet());
    }

    private static List<String> listFeatures() {
        try (Stream<Path> directories = Files.list(ROOT.resolve("features"))) {
            return directories
                    .filter(directory -> Files.exists(directory.resolve("pom.xml")))
                    .map(directory -> "features/" + directory.getFileName())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> locatePackages() {
        Map<String, String> modules = new HashMap<>();
        for (String module : ALLOWED.keySet()) {
            for (String name : packagesOf(module)) {
                String other = modules.put(name, module);
                if (other != null) {
                    throw new IllegalStateException(
                            "The package " + name + " is split between " + other + " and " + module);
                }
            }
        }
        return modules;
    }

    private static Set<String> packagesOf(String module) {
        Path sources = ROOT.resolve(module).resolve("src/main/java");
        try (Stream<Path> files = Files.walk(sources.resolve("io/freshet"))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .map(file -> sources.relativize(file.getParent()).toString().replace('/', '.'))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
