// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

/** How a {@link Store} handles requests. The seeds of the history checker depend on the order. */
public enum Fault {
    NONE,
    /** Rejects requests with 503 SlowDown. */
    SLOW_DOWN,
    /** Rejects requests with 403 AccessDenied. */
    DENIED,
    /** Rejects requests with 404 NoSuchBucket. */
    BUCKET_GONE,
    /** Rejects writes with 507 QuotaExceeded. */
    BUCKET_FULL,
    /** Discards the request, and closes the connection when the fault ends. */
    HANGS,
    /** The request takes effect, but the connection closes without a response. */
    ANSWER_LOST,
    /** The request takes effect, but the response body is truncated. Responses without a body are lost. */
    BODY_CUT,
    /** Delays responses by half a second. */
    SLOW,
    /** Resets existing and new connections. */
    GONE
}
