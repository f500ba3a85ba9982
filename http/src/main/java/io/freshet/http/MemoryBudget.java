// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The memory that all connections together may hold for request bodies, or for unsent responses. When it runs out, slow clients lose their
 * share first. Confined to the listener's event loop.
 */
final class MemoryBudget {
    /** A connection holds one body and one response at a time. Up to this size they are always admitted, so that probes and logins work. */
    static final int EXEMPT_BYTES = 16 << 10;

    private final long maxBytes;
    /** Oldest first. */
    private final Set<Share> shares = new LinkedHashSet<>();

    private long usedBytes;

    MemoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @param onEviction frees the memory after the share was given to another request */
    Share newShare(boolean isAuthenticated, Runnable onEviction) {
        return new Share(isAuthenticated, onEviction);
    }

    long usedBytes() {
        return usedBytes;
    }

    /** The memory of one body or response. */
    final class Share {
        private final boolean isAuthenticated;
        private final Runnable onEviction;
        private long bytes;
        private boolean isSlow;
        private boolean isPinned;

        private Share(boolean isAuthenticated, Runnable onEviction) {
            this.isAuthenticated = isAuthenticated;
            this.onEviction = onEviction;
        }

        /** Returns false and changes nothing if there is no room. The only share may exceed the budget. */
        boolean growTo(long newBytes) {
            if (newBytes <= EXEMPT_BYTES) {
                return true;
            }
            long othersBytes = usedBytes - bytes;
            long allowedBytes = Math.max(0, maxBytes - newBytes);
            List<Share> evicted = new ArrayList<>();
            for (Share other : shares) {
                if (othersBytes > allowedBytes && other != this && other.yieldsTo(this)) {
                    evicted.add(other);
                    othersBytes -= other.bytes;
                }
            }
            if (othersBytes > allowedBytes) {
                return false;
            }
            for (Share other : evicted) {
                other.release();
                other.onEviction.run();
            }
            usedBytes += newBytes - bytes;
            bytes = newBytes;
            shares.add(this);
            return true;
        }

        private boolean yieldsTo(Share other) {
            return !isPinned && (isSlow || (other.isAuthenticated && !isAuthenticated));
        }

        /** From now on any other request may take this memory. */
        void markSlow() {
            isSlow = true;
        }

        /** A handler uses the memory, so closing the connection would not free it. */
        void pin() {
            isPinned = true;
        }

        void release() {
            shares.remove(this);
            usedBytes -= bytes;
            bytes = 0;
        }
    }
}
