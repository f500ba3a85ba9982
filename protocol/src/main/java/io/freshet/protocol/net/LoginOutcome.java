// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

/** What becomes of logins by SASL; in small letters, the label by which they are counted. */
enum LoginOutcome {
    ACCEPTED,
    REFUSED,
    RENEWED,
    RENEWAL_REFUSED,
    /** The client went on after the end of its login, and was disconnected. */
    EXPIRED
}
