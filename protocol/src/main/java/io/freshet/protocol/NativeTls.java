// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;

/**
 * A server's end of TLS 1.3 by BoringSSL, which takes less CPU than the JDK's. It asks clients for no certificate. Its memory is freed
 * by the garbage collector. Safe for use by many threads.
 */
public final class NativeTls {
    public static final String PROTOCOL = "TLSv1.3";

    /** BoringSSL accepts all of these regardless of its configuration. */
    public static final Set<String> CIPHER_SUITES =
            Set.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private final SslContext context;

    /** @throws SSLException if the library does not run on this machine, or does not take the key */
    public NativeTls(PrivateKey key, List<X509Certificate> chain) throws SSLException {
        if (!OpenSsl.isAvailable()) {
            throw new SSLException("BoringSSL cannot be loaded", OpenSsl.unavailabilityCause());
        }
        context = SslContextBuilder.forServer(key, chain)
                .sslProvider(SslProvider.OPENSSL)
                .protocols(PROTOCOL)
                .build();
    }

    /** For one connection; only this module calls it. */
    public SslHandler newHandler(ByteBufAllocator allocator, Executor handshakes) {
        return context.newHandler(allocator, handshakes);
    }
}
