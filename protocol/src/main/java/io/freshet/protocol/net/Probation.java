// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The terms of a connection that would have been rejected, but may be another node's bulk connection. It may send a handshake and one
 * envelope, whose handler must mark it as bulk.
 */
final class Probation {
    static final long TIMEOUT_MS = 5_000;

    private final String error;
    private final String reason;
    private final Runnable onEnd;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private boolean hasSentEnvelope;

    /** @param error the tag under which a rejection is counted */
    Probation(String error, String reason, Runnable onEnd) {
        this.error = error;
        this.reason = reason;
        this.onEnd = onEnd;
    }

    static boolean isHandshake(short apiId) {
        return apiId == ApiKeys.API_VERSIONS.id
                || apiId == ApiKeys.SASL_HANDSHAKE.id
                || apiId == ApiKeys.SASL_AUTHENTICATE.id;
    }

    /** Called on the event loop for each request. */
    boolean allows(ApiKeys api) {
        if (api == ApiKeys.ENVELOPE && !hasSentEnvelope) {
            hasSentEnvelope = true;
            return true;
        }
        return isHandshake(api.id);
    }

    String error() {
        return error;
    }

    String reason() {
        return reason;
    }

    /** Repeated calls have no effect. Any thread. */
    void end() {
        if (hasEnded.compareAndSet(false, true)) {
            onEnd.run();
        }
    }
}
