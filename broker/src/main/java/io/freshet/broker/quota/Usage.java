// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** What requests of one client count against its produce, fetch and request quotas. */
public record Usage(KafkaPrincipal user, String clientId, long producedBytes, long fetchedBytes, long threadNanos) {
    public Usage plus(Usage other) {
        return new Usage(
                user,
                clientId,
                producedBytes + other.producedBytes,
                fetchedBytes + other.fetchedBytes,
                threadNanos + other.threadNanos);
    }

    /** The share of one request's usage that belongs to some of its bytes. */
    Usage part(long bytes) {
        long allBytes = producedBytes + fetchedBytes;
        if (bytes == allBytes) {
            return this;
        }
        return new Usage(user, clientId, Math.min(bytes, producedBytes), Math.min(bytes, fetchedBytes), (long)
                ((double) threadNanos * bytes / allBytes));
    }
}
