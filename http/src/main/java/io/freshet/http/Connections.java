// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The active connections of a listener: those that {@link ConnectionQueue} has passed on. At most half of them are persistent (kept alive), and
 * at most a quarter process the first request of a connection. So neither idle clients nor blocked handlers can occupy the rest, which serves to
 * read new requests and to reject them. A persistent connection is never closed in favor of another one, because its client may be sending a
 * request at that moment. Confined to the listener's event loop.
 */
final class Connections {
    /** In addition to the limit. */
    static final int RESERVED_FOR_PROBES = 32;

    private static final int MAX_PROBERS = 1024;

    private final int maxCount;
    private final Set<HttpConnection> active = new HashSet<>();
    private final Set<HttpConnection> persistent = new HashSet<>();
    private final Set<HttpConnection> inFirstRequest = new HashSet<>();
    /** Not persistent, and waiting for their clients; oldest first. */
    private final Set<HttpConnection> slow = new LinkedHashSet<>();
    /** The addresses whose latest request was a probe; least recent first. */
    private final Set<InetAddress> probers = new LinkedHashSet<>();

    private final AtomicLong rejectedCount = new AtomicLong();
    private Runnable onRoom = () -> {};

    Connections(int maxCount) {
        this.maxCount = maxCount;
    }

    /** {@code listener} runs whenever there may be room for another connection or request. It must not call back. */
    void onRoom(Runnable listener) {
        onRoom = listener;
    }

    /** Returns whether another connection can be added, and evicts a slow one if that is necessary. */
    boolean makeRoom() {
        while (active.size() >= maxCount && !slow.isEmpty()) {
            evict(slow.iterator().next());
        }
        return active.size() < maxCount;
    }

    boolean hasRoomForProbe() {
        return active.size() < maxCount + RESERVED_FOR_PROBES;
    }

    void recordRequest(Channel channel, boolean isProbe) {
        if (channel.remoteAddress() instanceof InetSocketAddress client) {
            probers.remove(client.getAddress());
            if (isProbe && probers.add(client.getAddress()) && probers.size() > MAX_PROBERS) {
                probers.remove(probers.iterator().next());
            }
        }
    }

    /** Whether the latest request from the address of {@code channel} was a probe. */
    boolean isFromProber(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress client && probers.contains(client.getAddress());
    }

    boolean hasRoomForRequest() {
        return inFirstRequest.size() < maxCount / 4 || slowRequest().isPresent();
    }

    void add(HttpConnection connection) {
        active.add(connection);
    }

    /** Returns false if the request must be rejected. */
    boolean beginRequest(HttpConnection connection) {
        if (persistent.contains(connection)) {
            return true;
        }
        if (!hasRoomForRequest()) {
            rejectedCount.incrementAndGet();
            return false;
        }
        if (inFirstRequest.size() >= maxCount / 4) {
            slowRequest().ifPresent(this::evict);
        }
        inFirstRequest.add(connection);
        return true;
    }

    void endRequest(HttpConnection connection) {
        if (inFirstRequest.remove(connection)) {
            onRoom.run();
        }
    }

    /** Returns whether the connection may stay open after its response. */
    boolean keepAlive(HttpConnection connection) {
        if (persistent.size() < maxCount / 2) {
            persistent.add(connection);
        }
        return persistent.contains(connection);
    }

    void markSlow(HttpConnection connection) {
        if (!persistent.contains(connection)) {
            slow.add(connection);
            onRoom.run();
        }
    }

    void markProgress(HttpConnection connection) {
        slow.remove(connection);
    }

    private Optional<HttpConnection> slowRequest() {
        return slow.stream().filter(inFirstRequest::contains).findFirst();
    }

    private void evict(HttpConnection connection) {
        rejectedCount.incrementAndGet();
        connection.closeWith(Rejections.BUSY);
        remove(connection);
    }

    void remove(HttpConnection connection) {
        active.remove(connection);
        persistent.remove(connection);
        inFirstRequest.remove(connection);
        slow.remove(connection);
        onRoom.run();
    }

    /** Requests that were rejected, and slow connections that were evicted. Thread-safe. */
    long rejectedCount() {
        return rejectedCount.get();
    }
}
