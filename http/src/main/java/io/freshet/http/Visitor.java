// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.net.InetAddress;
import java.security.Principal;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Who sent a request.
 *
 * @param address of the other end of the connection, which may be a proxy
 * @param tls the session of the connection, which knows the visitor's certificate if one was shown; null without TLS
 * @param user who has logged in; null if nobody has, or nobody is asked to
 */
public record Visitor(
        InetAddress address,
        @Nullable SSLSession tls,
        @Nullable Principal user) {
    /** Nobody special, on this machine. */
    public static Visitor local() {
        return new Visitor(InetAddress.getLoopbackAddress(), null, null);
    }
}
