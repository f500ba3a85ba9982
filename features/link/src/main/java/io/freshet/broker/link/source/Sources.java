// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link.source;

import io.freshet.broker.link.state.Link;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;

/** The settings and admin clients for the source clusters of links. Thread-safe; it may block. */
public final class Sources implements AutoCloseable {
    private final Function<Link, SourceSettings> decrypt;
    private final Map<String, Opened> opened = new ConcurrentHashMap<>();
    private final Map<String, Client> admins = new HashMap<>();
    private final ExecutorService opener = Threads.pool("freshet-link-admin", 2, 10_000);
    private boolean isClosed;

    private record Opened(Link link, Map<String, Object> settings) {}

    private record Client(Map<String, Object> settings, Admin admin) {}

    /** For links without TLS and SASL. */
    public Sources() {
        this(link -> SourceSettings.NONE);
    }

    public Sources(Function<Link, SourceSettings> decrypt) {
        this.decrypt = decrypt;
    }

    /**
     * For any Kafka client of the source; immutable, and never to be logged. UNAVAILABLE if this broker cannot decrypt the credentials yet.
     */
    public Map<String, Object> clientSettings(Link link) {
        Opened known = opened.get(link.name());
        if (known == null || !known.link.equals(link)) {
            known = new Opened(link, decrypt.apply(link).forClient(link.name(), link.bootstrap()));
            opened.put(link.name(), known);
        }
        return known.settings;
    }

    /** Shared; the caller must not close it. */
    public synchronized Admin admin(Link link) {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The broker is shutting down; retry with another broker");
        }
        Map<String, Object> settings = clientSettings(link);
        Client client = admins.get(link.name());
        if (client == null || !client.settings.equals(settings)) {
            closeAdmin(link.name());
            client = new Client(settings, Admin.create(settings));
            admins.put(link.name(), client);
        }
        return client.admin;
    }

    /** As {@link #admin}, without blocking. */
    public CompletableFuture<Admin> adminAsync(Link link) {
        return CompletableFuture.completedFuture(link).thenApplyAsync(this::admin, opener);
    }

    /** Whether {@link #retain} may have something to release. Does not block. */
    public boolean isInUse() {
        return !opened.isEmpty();
    }

    /** Releases the clients and credentials of deleted links. */
    public synchronized void retain(Predicate<String> exists) {
        for (String name : opened.keySet()) {
            if (!exists.test(name)) {
                opened.remove(name);
                closeAdmin(name);
            }
        }
    }

    private void closeAdmin(String link) {
        Client client = admins.remove(link);
        if (client != null) {
            client.admin.close(Duration.ZERO);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        opener.shutdown();
        admins.values().forEach(client -> client.admin.close(Duration.ZERO));
        admins.clear();
    }
}
