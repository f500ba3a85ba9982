// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.server.share.session.ShareSession;
import org.apache.kafka.server.share.session.ShareSessionCache;
import org.apache.kafka.server.share.session.ShareSessionKey;

/**
 * Ends the share sessions of a closed connection. Kafka's cache cleans up only a connection's last session and its group, so each
 * session is given a connection ID of its own there. Thread-safe.
 */
final class SessionConnections {
    private final ShareSessionCache cache;
    private final Map<String, Set<Session>> byConnection = new HashMap<>();

    record Session(String connectionId, String group, String member) {
        /** The connection ID to pass to Kafka's cache. */
        String id() {
            return connectionId + " " + member.length() + " " + member + group;
        }
    }

    SessionConnections(ShareSessionCache cache) {
        this.cache = cache;
    }

    /** Records a new session. Returns true if it is the connection's first, so that the caller must arrange for {@link #disconnected}. */
    boolean opened(Session session) {
        boolean isFirst;
        List<Session> ended = new ArrayList<>();
        synchronized (this) {
            isFirst = !byConnection.containsKey(session.connectionId());
            Set<Session> sessions = byConnection.computeIfAbsent(session.connectionId(), any -> new HashSet<>());
            sessions.stream().filter(other -> !isOpen(other)).forEach(ended::add);
            ended.forEach(sessions::remove);
            sessions.add(session);
        }
        ended.forEach(this::end);
        return isFirst;
    }

    /** Releases the records that the connection's consumers have acquired. */
    void disconnected(String connectionId) {
        Set<Session> sessions;
        synchronized (this) {
            sessions = Objects.requireNonNull(byConnection.remove(connectionId));
        }
        sessions.forEach(this::end);
    }

    private boolean isOpen(Session session) {
        ShareSession cached = cache.get(new ShareSessionKey(session.group(), session.member()));
        return cached != null && cached.connectionId().equals(session.id());
    }

    /** Does not affect a session that has moved to another connection. */
    private void end(Session session) {
        cache.connectionDisconnectListener().onDisconnect(session.id());
    }
}
