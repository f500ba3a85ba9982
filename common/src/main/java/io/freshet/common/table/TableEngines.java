// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.table;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Finds the engine with its libraries. A distribution has them in {@code lib/table}, and no server has that on its class path; in tests all
 * lies on one. Thread-safe; the engine is loaded once, and stays.
 */
public final class TableEngines {
    private static final String LIBRARIES = "table";

    private TableEngines() {}

    /** Loads on first use. */
    private static final class Loaded {
        static final TableEngine ENGINE = find(TableEngine.class);
    }

    /** The same for what needs nothing of Iceberg. */
    private static final class LoadedTexts {
        static final RecordTexts TEXTS = find(RecordTexts.class);
    }

    private static final class LoadedChecks {
        static final SchemaChecks CHECKS = find(SchemaChecks.class);
    }

    /** The engine; INVALID if this installation has none. */
    public static TableEngine get() {
        try {
            return Loaded.ENGINE;
        } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
            throw missing("create tables", e);
        }
    }

    /** What reads records by their schemas; INVALID if this installation has nothing that does. */
    public static RecordTexts texts() {
        try {
            return LoadedTexts.TEXTS;
        } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
            throw missing("decode records with their schemas", e);
        }
    }

    /** What compares records with their schemas; INVALID if this installation has nothing that does. */
    public static SchemaChecks checks() {
        try {
            return LoadedChecks.CHECKS;
        } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
            throw missing("validate records against schemas", e);
        }
    }

    /** The built-in schema registry, which needs the same libraries; INVALID if this installation has none. */
    public static RegistryEngine registry() {
        try {
            return LoadedRegistry.ENGINE;
        } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
            throw missing("serve the schema registry", e);
        }
    }

    private static final class LoadedRegistry {
        static final RegistryEngine ENGINE = find(RegistryEngine.class);
    }

    /** The client of external schema registries; INVALID if this installation has none. */
    public static RegistryReaders registryReaders() {
        try {
            return LoadedReaders.READERS;
        } catch (ExceptionInInitializerError | NoClassDefFoundError e) {
            throw missing("read another schema registry", e);
        }
    }

    private static final class LoadedReaders {
        static final RegistryReaders READERS = find(RegistryReaders.class);
    }

    private static FreshetException missing(String what, LinkageError e) {
        return new FreshetException(
                ErrorKind.INVALID,
                "This server cannot " + what + " because libraries are missing (" + e.getCause()
                        + "): install the complete distribution, including lib/table",
                e);
    }

    private static <T> T find(Class<T> service) {
        return ServiceLoader.load(service, Libraries.LOADER).findFirst().orElseThrow();
    }

    /** One class loader for the engine and the schema module, created on first use. */
    private static final class Libraries {
        static final ClassLoader LOADER = loader();
    }

    private static ClassLoader loader() {
        String entry = "META-INF/services/" + TableEngine.class.getName();
        ClassLoader server = TableEngines.class.getClassLoader();
        try {
            URL found = server.getResource(entry);
            return found == null ? server : loader(found, server);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ClassLoader loader(URL found, ClassLoader server) throws IOException {
        if (!(found.openConnection() instanceof JarURLConnection jar)) {
            return server;
        }
        Path own = Path.of(URI.create(jar.getJarFileURL().toString()));
        Path libraries = own.resolveSibling(LIBRARIES);
        if (!Files.isDirectory(libraries)) {
            return server;
        }
        List<URL> all = new ArrayList<>(List.of(own.toUri().toURL()));
        try (Stream<Path> files = Files.list(libraries)) {
            for (Path file : files.sorted().toList()) {
                all.add(file.toUri().toURL());
            }
        }
        return new EngineLoader(all.toArray(URL[]::new), server);
    }

    /** Loads the engine itself, which the server's class path has too, so that it sees its libraries; all else comes from the server first. */
    private static final class EngineLoader extends URLClassLoader {
        private static final String ENGINE = "io.freshet.table.";

        static {
            registerAsParallelCapable();
        }

        EngineLoader(URL[] files, ClassLoader server) {
            super("freshet-table", files, server);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(ENGINE)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                return known == null ? findClass(name) : known;
            }
        }
    }
}
