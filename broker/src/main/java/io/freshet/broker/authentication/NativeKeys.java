// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.protocol.NativeTls;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a listener's key to BoringSSL, if that does what the listener's settings ask of the JDK. */
final class NativeKeys {
    private static final Logger LOG = LoggerFactory.getLogger(NativeKeys.class);

    /** Each of them chooses who does the cryptography. */
    private static final List<String> PROVIDER_KEYS = List.of(
            SslConfigs.SSL_PROVIDER_CONFIG,
            SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
            SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG,
            SecurityConfig.SECURITY_PROVIDERS_CONFIG);

    private static final Set<String> KEY_ALGORITHMS = Set.of("RSA", "EC");

    private NativeKeys() {}

    /**
     * Returns null, and logs the reason, if the JDK has to serve all clients.
     *
     * @param jdk created from {@code values}
     */
    static @Nullable NativeTls of(String listener, SslEngineFactory jdk, Map<String, Object> values) {
        try {
            requireDefaultProviders(values);
            requireSameHandshake(jdk.createServerSslEngine("", 0));
            NativeTls tls = withOnlyKey(jdk.keystore(), TlsMaterial.keyPassword(values));
            LOG.info("Listener {} uses BoringSSL for TLS 1.3", listener);
            return tls;
        } catch (GeneralSecurityException | SSLException | IllegalArgumentException e) {
            LOG.info(
                    "Listener {} uses the JDK's TLS implementation, which needs more CPU than BoringSSL: {}",
                    listener,
                    Causes.of(e));
            return null;
        }
    }

    private static void requireDefaultProviders(Map<String, Object> values) throws GeneralSecurityException {
        for (String key : PROVIDER_KEYS) {
            require(values.get(key) == null, key + " is set");
        }
        for (String name : System.getProperties().stringPropertyNames()) {
            require(!name.startsWith("jdk.tls."), name + " is set");
        }
        String provider = Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName();
        require(provider.equals("SunJCE"), "the JVM's cipher provider is " + provider);
    }

    private static void requireSameHandshake(SSLEngine jdk) throws GeneralSecurityException {
        // BoringSSL would reject clients with Ed25519 or P-521 keys.
        require(!jdk.getNeedClientAuth() && !jdk.getWantClientAuth(), "the listener requests client certificates");
        require(List.of(jdk.getEnabledProtocols()).contains(NativeTls.PROTOCOL), "TLS 1.3 is not enabled");
        require(
                List.of(jdk.getEnabledCipherSuites()).containsAll(NativeTls.CIPHER_SUITES),
                "some TLS 1.3 cipher suites are not enabled");
    }

    private static NativeTls withOnlyKey(KeyStore store, char @Nullable [] password)
            throws GeneralSecurityException, SSLException {
        List<String> aliases = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                aliases.add(alias);
            }
        }
        require(aliases.size() == 1, "the keystore contains " + aliases.size() + " keys");
        PrivateKey key = (PrivateKey) store.getKey(aliases.get(0), password);
        require(KEY_ALGORITHMS.contains(key.getAlgorithm()), "the key algorithm is " + key.getAlgorithm());
        require(key.getEncoded() != null, "the private key cannot be exported from the keystore");
        return new NativeTls(
                key,
                Stream.of(store.getCertificateChain(aliases.get(0)))
                        .map(X509Certificate.class::cast)
                        .toList());
    }

    private static void require(boolean holds, String otherwise) throws GeneralSecurityException {
        if (!holds) {
            throw new GeneralSecurityException(otherwise);
        }
    }
}
