// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.link.state.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/** The settings and admin clients for the source clusters of links. Thread-safe; it may block. */
public final class Sources implements AutoCloseable {
    private final Function<Link, SourceSettings> decrypt;
    private final Map<String, Opened> opened = new ConcurrentHashMap<>();
    private final Map<String, Client> admins = new HashMap<>();
    private final ExecutorService opener = Threads.pool("freshet-link-admin", 2, 10_000);
    private boolean isClosed;

    private record Opened(Link link, SourceSettings inline, Map<String, Object> settings) {}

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
        return open(link).settings;
    }

    /** Fails like {@link #clientSettings}. */
    public SourceSettings settings(Link link) {
        return open(link).inline;
    }

    /** Whether the link has an identity at the source. Settings that this broker cannot use are assumed to have one. */
    public boolean authenticates(Link link) {
        try {
            return settings(link).authenticates();
        } catch (FreshetException e) {
            return true;
        }
    }

    private Opened open(Link link) {
        Opened known = opened.get(link.name());
        if (known == null || !known.link.equals(link)) {
            SourceSettings inline = decrypt.apply(link);
            AllowedTargets.check(inline, link.bootstrap());
            known = new Opened(link, inline, inline.forClient(link.name(), link.bootstrap()));
            opened.put(link.name(), known);
        }
        return known;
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
            client = new Client(settings, create(settings));
            admins.put(link.name(), client);
        }
        return client.admin;
    }

    /** As {@link #admin}, without blocking. */
    public CompletableFuture<Admin> adminAsync(Link link) {
        return CompletableFuture.completedFuture(link).thenApplyAsync(this::admin, opener);
    }

    /** With OAUTHBEARER, this requests a token. */
    private static Admin create(Map<String, Object> settings) {
        try {
            return Admin.create(settings);
        } catch (KafkaException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot create a client for the source: " + messages(e)
                            + "; check the link's credentials, and its token endpoint if it has one",
                    e);
        }
    }

    /** The messages of an error and its causes. */
    public static String messages(Throwable error) {
        List<String> messages = new ArrayList<>();
        for (Throwable next = error; next != null; next = next.getCause()) {
            messages.add(next.getMessage() == null ? next.getClass().getSimpleName() : next.getMessage());
        }
        return messages.stream().distinct().collect(Collectors.joining(": "));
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
