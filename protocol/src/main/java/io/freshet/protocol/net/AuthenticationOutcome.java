// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

/** The outcome of a SASL authentication. The lowercase name is the metric label. */
enum AuthenticationOutcome {
    ACCEPTED,
    REFUSED,
    RENEWED,
    RENEWAL_REFUSED,
    /** The client continued after its session expired, and was disconnected. */
    EXPIRED
}
