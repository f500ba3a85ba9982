// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Loads services that need the libraries in {@code lib/table}, which are not on a server's class path. Outside a distribution, it uses the
 * class path. Thread-safe; each service is loaded once.
 */
public final class OnDemandLibraries {
    private static final String DIRECTORY = "table";

    /** A jar on the class path that needs the libraries has this resource, which lists its packages. */
    private static final String MARKER = "META-INF/freshet/on-demand-package";

    private static final Map<Class<?>, Object> SERVICES = new ConcurrentHashMap<>();

    private OnDemandLibraries() {}

    /**
     * @param purpose completes the message "This server cannot"
     * @throws FreshetException INVALID if the installation is incomplete
     */
    public static <T> T load(Class<T> service, String purpose) {
        Object loaded = SERVICES.get(service);
        try {
            return service.cast(
                    loaded != null
                            ? loaded
                            : SERVICES.computeIfAbsent(
                                    service,
                                    type -> ServiceLoader.load(type, Loader.INSTANCE)
                                            .iterator()
                                            .next()));
        } catch (NoSuchElementException | ServiceConfigurationError | LinkageError e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "This server cannot " + purpose + " because libraries are missing (" + e
                            + "): install the complete distribution, including lib/table",
                    e);
        }
    }

    private static ClassLoader createLoader() {
        ClassLoader server = OnDemandLibraries.class.getClassLoader();
        URL own = OnDemandLibraries.class.getProtectionDomain().getCodeSource().getLocation();
        Path libraries = Path.of(URI.create(own.toString())).resolveSibling(DIRECTORY);
        if (!Files.isDirectory(libraries)) {
            return server;
        }
        List<URL> jars = new ArrayList<>();
        List<String> prefixes = new ArrayList<>();
        try (Stream<Path> files = Files.list(libraries)) {
            for (URL marker : server.resources(MARKER).toList()) {
                if (marker.openConnection() instanceof JarURLConnection jar) {
                    jars.add(jar.getJarFileURL());
                    try (InputStream text = jar.getInputStream()) {
                        new String(text.readAllBytes(), StandardCharsets.UTF_8)
                                .lines()
                                .forEach(name -> prefixes.add(name + "."));
                    }
                }
            }
            for (Path file : files.sorted().toList()) {
                jars.add(file.toUri().toURL());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Loader(jars, prefixes, server);
    }

    /** Defines the classes of the marked jars itself, so that they see the libraries. All others come from the server first. */
    private static final class Loader extends URLClassLoader {
        static {
            registerAsParallelCapable();
        }

        static final ClassLoader INSTANCE = createLoader();

        private final List<String> prefixes;

        Loader(List<URL> jars, List<String> prefixes, ClassLoader server) {
            super("freshet-table", jars.toArray(URL[]::new), server);
            this.prefixes = prefixes;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (prefixes.stream().noneMatch(name::startsWith)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                return known == null ? findClass(name) : known;
            }
        }
    }
}
