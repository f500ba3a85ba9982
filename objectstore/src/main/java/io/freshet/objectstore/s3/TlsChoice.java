// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.net.URI;
import java.security.Provider;
import java.security.Security;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Selects the TLS implementation for connections to the store. BoringSSL needs much less CPU than the JDK, and the JDK's trust manager
 * verifies certificates and host names for both. The JDK is used if its TLS has been configured, because BoringSSL would ignore that.
 */
final class TlsChoice {
    private TlsChoice() {}

    /** @param endpoint null for AWS; the native library is not loaded for an {@code http} endpoint */
    static SslProvider of(@Nullable URI endpoint, Properties system) {
        boolean isPlain = endpoint != null && "http".equalsIgnoreCase(endpoint.getScheme());
        return isPlain || isJdkConfigured(system) || !hasStandardProvider() || !OpenSsl.isAvailable()
                ? SslProvider.JDK
                : SslProvider.OPENSSL;
    }

    private static boolean isJdkConfigured(Properties system) {
        return system.stringPropertyNames().stream()
                .anyMatch(name -> name.startsWith("jdk.tls.")
                        || name.equals("javax.net.ssl.keyStore")
                        || name.equals("javax.net.debug")
                        || name.equals("java.security.properties"));
    }

    /** False if another provider, such as a FIPS module, takes precedence for TLS or for its ciphers. */
    private static boolean hasStandardProvider() {
        return isFirst("SunJSSE", "SSLContext.TLS") && isFirst("SunJCE", "Cipher.AES/GCM/NoPadding");
    }

    private static boolean isFirst(String name, String service) {
        Provider[] providers = Security.getProviders(service);
        return providers != null && providers[0].getName().equals(name);
    }
}
