// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Who has logged in, by a secret that the visitor shows again; only its hash is kept. A session ends when it was not used for some time, at the
 * latest after some more, and with the user's password. Safe for use by many threads.
 */
final class Sessions {
    static final int MAX_PER_USER = 50;
    private static final int MAX_SESSIONS = 10_000;

    private final long idleNs;
    private final long longestNs;
    private final Clock clock;
    /** The one that was used last is the last. */
    private final Map<String, Session> open = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Session {
        private final String user;
        private final KafkaPrincipal principal;
        private final long endNs;
        private long usedNs;

        Session(String user, KafkaPrincipal principal, long endNs, long usedNs) {
            this.user = user;
            this.principal = principal;
            this.endNs = endNs;
            this.usedNs = usedNs;
        }
    }

    Sessions(long idleMs, long longestMs, Clock clock) {
        this.idleNs = TimeUnit.MILLISECONDS.toNanos(idleMs);
        this.longestNs = TimeUnit.MILLISECONDS.toNanos(longestMs);
        this.clock = clock;
    }

    /** @param user the name that was given with the password */
    synchronized void begin(String secret, String user, Identity identity) {
        long now = clock.nanoTime();
        long lifetimeNs = identity.lifetimeMs() > 0
                ? Math.min(longestNs, TimeUnit.MILLISECONDS.toNanos(identity.lifetimeMs()))
                : longestNs;
        open.values().removeIf(session -> isOver(session, now));
        if (open.values().stream().filter(session -> session.user.equals(user)).count() >= MAX_PER_USER) {
            removeOldest(user);
        }
        if (open.size() >= MAX_SESSIONS) {
            open.remove(open.keySet().iterator().next());
        }
        open.put(hash(secret), new Session(user, identity.principal(), now + lifetimeNs, now));
    }

    private void removeOldest(String user) {
        var sessions = open.values().iterator();
        while (sessions.hasNext()) {
            if (sessions.next().user.equals(user)) {
                sessions.remove();
                return;
            }
        }
    }

    /** Whose session it is, if it goes on. */
    synchronized Optional<KafkaPrincipal> find(String secret) {
        long now = clock.nanoTime();
        Session session = open.get(hash(secret));
        if (session == null || isOver(session, now)) {
            return Optional.empty();
        }
        session.usedNs = now;
        return Optional.of(session.principal);
    }

    private boolean isOver(Session session, long now) {
        return now - session.endNs >= 0 || now - session.usedNs >= idleNs;
    }

    synchronized void end(String secret) {
        open.remove(hash(secret));
    }

    /** Ends all of a user whose password has changed, or who is no more. */
    synchronized void endOf(String user) {
        open.values().removeIf(session -> session.user.equals(user));
    }

    static String hash(String secret) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "This JVM has no SHA-256", e);
        }
    }
}
