// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.net.InetAddress;
import javax.net.ssl.SSLEngine;

/** How the HTTP listener speaks TLS. Called on the console's event loop; does not block. */
@FunctionalInterface
public interface WebTls {
    /** This server's end of TLS with one client. */
    SSLEngine newEngine(InetAddress client, int port);

    /** A client that has not finished its handshake by then is disconnected. */
    default long handshakeTimeoutMs() {
        return 10_000;
    }
}
