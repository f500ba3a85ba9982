// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/**
 * The registrations that one process has requested for its broker, across its rejoins. A new process replaces any other with its ID, but a
 * rejoin may replace only these. Thread-safe.
 */
public final class Incarnations {
    private final Set<Uuid> requested = ConcurrentHashMap.newKeySet();
    private volatile boolean hasRegistered;

    /** Called before the request, because one that fails may still be committed. */
    public void onRequest(Uuid incarnation) {
        requested.add(incarnation);
    }

    public void onRegistered() {
        hasRegistered = true;
    }

    public boolean isRejoining() {
        return hasRegistered;
    }

    /** Fails with FENCED if {@code current} belongs to another process. */
    public void requireOwn(@Nullable BrokerRegistration current) {
        if (current != null && !requested.contains(current.incarnationId())) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Broker " + current.id()
                            + " cannot rejoin, because another process has registered with the same ID."
                            + " Give each node its own node.id, and restart this one only if the other has stopped");
        }
    }
}
