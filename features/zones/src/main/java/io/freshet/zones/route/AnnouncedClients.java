// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.map.Routes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Clients whose fetches show that they need a different Metadata response. The broker that receives such a fetch announces its client to
 * all brokers, since any of them may serve its next Metadata request. Thread-safe.
 */
final class AnnouncedClients {
    static final int MAX_ENTRIES = 50_000;

    private static final String CLIENT = "client";
    private static final long EXPIRY_NANOS = MINUTES.toNanos(10);
    private static final long RETRY_NANOS = SECONDS.toNanos(1);

    /** After this many announcements in a row without effect, other brokers evidently see another address of the client. */
    private static final int MAX_FUTILE_ANNOUNCEMENTS = 5;

    private static final long IN_A_ROW_NANOS = SECONDS.toNanos(5);

    /** Keeps the part of a {@link Routes#clientKey} that stands for the client ID. */
    static final long ANY_ADDRESS = 0xFFFF_FFFFL;

    private final Clock clock;
    private final LongConsumer announcer;
    private final Map<Long, Announced> clients = new ConcurrentHashMap<>();

    private record Announced(long atNanos, int futileCount) {}

    AnnouncedClients(Clock clock, LongConsumer announcer) {
        this.clock = clock;
        this.announcer = announcer;
    }

    AnnouncedClients(FeatureContext broker, String subject) {
        this(broker.services().clock(), key -> announce(broker.cluster().peers(), subject, key));
        broker.endpoints().peerRequests().add(subject, request -> {
            onAnnounced(Long.parseLong(request.parameters().getOrDefault(CLIENT, "")));
            return CompletableFuture.completedFuture(true);
        });
    }

    /** A broker that misses it misdirects the client, which is then announced again. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private static void announce(Peers peers, String subject, long key) {
        peers.queryAll(new PeerRequest(subject, Map.of(CLIENT, Long.toString(key))), Boolean.class);
    }

    boolean contains(KafkaRequest request) {
        return !clients.isEmpty() && contains(Routes.clientKey(request));
    }

    boolean contains(long key) {
        return isAnnounced(key) || isAnnounced(key & ANY_ADDRESS);
    }

    private boolean isAnnounced(long key) {
        Announced known = clients.get(key);
        return known != null && clock.nanoTime() - known.atNanos < EXPIRY_NANOS;
    }

    void onFetch(long key, boolean isMisdirected) {
        int futileCount;
        synchronized (this) {
            Announced known = clients.get(key);
            long ageNanos = known == null ? Long.MAX_VALUE : clock.nanoTime() - known.atNanos;
            if (ageNanos < (isMisdirected ? RETRY_NANOS : EXPIRY_NANOS / 2)) {
                return;
            }
            futileCount = known != null && ageNanos < IN_A_ROW_NANOS ? known.futileCount + 1 : 0;
            put(key, futileCount);
        }
        announcer.accept(futileCount < MAX_FUTILE_ANNOUNCEMENTS ? key : key & ANY_ADDRESS);
    }

    synchronized void onAnnounced(long key) {
        Announced known = clients.get(key);
        put(key, known == null ? 0 : known.futileCount);
    }

    /** When the table is full, the older half is evicted. An evicted client that is still active is announced again. */
    private void put(long key, int futileCount) {
        if (clients.size() >= MAX_ENTRIES) {
            clients.entrySet().stream()
                    .sorted((a, b) -> Long.signum(a.getValue().atNanos - b.getValue().atNanos))
                    .limit(MAX_ENTRIES / 2)
                    .map(Map.Entry::getKey)
                    .toList()
                    .forEach(clients::remove);
        }
        clients.put(key, new Announced(clock.nanoTime(), futileCount));
    }
}
