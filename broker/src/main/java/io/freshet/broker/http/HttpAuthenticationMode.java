// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import java.util.Locale;

/** Which requests to the HTTP listener must authenticate: {@code http.login}. */
public enum HttpAuthenticationMode {
    /** Requests for data, if users have passwords or client certificates. */
    AUTO,
    /** Requests for data, even if users have only OAUTHBEARER tokens, with which the console cannot be used. */
    REQUIRED,
    /** The same, and requests for metrics. */
    ALL,
    /** None. */
    NONE;

    public static HttpAuthenticationMode of(String value) {
        return valueOf(value.toUpperCase(Locale.ROOT));
    }
}
