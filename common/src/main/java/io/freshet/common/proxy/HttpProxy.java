// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.proxy;

import org.jspecify.annotations.Nullable;

/** An HTTP proxy that supports CONNECT. */
public record HttpProxy(
        String host,
        int port,
        @Nullable String user,
        @Nullable String password) {
    /** Omits the credentials. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
