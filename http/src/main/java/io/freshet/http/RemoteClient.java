// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.net.InetAddress;
import java.security.Principal;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request.
 *
 * @param address the remote address, which may be a proxy's
 * @param tls the TLS session, with the client certificate if one was presented; null without TLS
 * @param user the authenticated user; null if the client has not authenticated or is not required to
 */
public record RemoteClient(
        InetAddress address,
        @Nullable SSLSession tls,
        @Nullable Principal user) {
    /** An anonymous client on this machine. */
    public static RemoteClient local() {
        return new RemoteClient(InetAddress.getLoopbackAddress(), null, null);
    }
}
