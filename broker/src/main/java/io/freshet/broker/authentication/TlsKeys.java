// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.NativeTls;
import java.net.InetAddress;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Key, certificates and trusted certificates of one listener. {@link #refresh} takes files that have changed; connections that are open keep
 * theirs. Engines may be made by many threads, refreshing is one thread's.
 */
final class TlsKeys implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsKeys.class);
    private static final Duration WARNING_BEFORE_END = Duration.ofDays(14);
    private static final String KEYS = "ssl.keystore.location, ssl.keystore.type and the passwords";

    private final String listener;
    private final Map<String, Object> values;
    private final @Nullable String clientAuth;
    private final Clock clock;
    private volatile SslFactory factory;
    private volatile @Nullable NativeTls nativeTls;
    private volatile boolean prefersNative;
    private String told = "";

    private TlsKeys(
            String listener, Map<String, Object> values, @Nullable String clientAuth, Clock clock, SslFactory factory) {
        this.listener = listener;
        this.values = values;
        this.clientAuth = clientAuth;
        this.clock = clock;
        this.factory = factory;
    }

    /**
     * Reads the files that {@code values} name.
     *
     * @param clientAuth what holds instead of {@code ssl.client.auth}, or null
     * @throws FreshetException INVALID if there is no key, or a file cannot be read with what is said of it
     */
    static TlsKeys open(String listener, Map<String, Object> values, @Nullable String clientAuth, Clock clock) {
        SslFactory factory;
        try {
            factory = load(values, clientAuth);
        } catch (KafkaException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Listener " + listener + " failed to initialize TLS: " + Causes.of(e) + ". Check " + KEYS + hint(e),
                    e);
        }
        if (factory.sslEngineFactory().keystore() == null
                && values.get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG) == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Listener " + listener
                            + " uses TLS but has no certificate. Set ssl.keystore.location or listener.name."
                            + listener.toLowerCase(java.util.Locale.ROOT)
                            + ".ssl.keystore.location; see docs/guides/tls.md.");
        }
        TlsKeys keys = new TlsKeys(listener, values, clientAuth, clock, factory);
        keys.tellOfEnd();
        return keys;
    }

    private static SslFactory load(Map<String, Object> values, @Nullable String clientAuth) {
        SslFactory factory = new SslFactory(ConnectionMode.SERVER, clientAuth, false);
        factory.configure(new HashMap<>(values));
        return factory;
    }

    private static String hint(Throwable error) {
        String causes = Causes.of(error);
        if (causes.contains("Private key could not be loaded")) {
            return "; the key must be in PKCS#8 format (convert it with 'openssl pkcs8 -topk8 -nocrypt')";
        }
        return causes.contains("Invalid keystore format") ? "; a PEM file requires ssl.keystore.type=PEM" : "";
    }

    SSLEngine newEngine(InetAddress client, int port) {
        return factory.createSslEngine(client.getHostAddress(), port);
    }

    /** Has {@link #nativeTls} made of these keys, and of those that follow them. */
    void preferNative() {
        prefersNative = true;
        nativeTls = NativeKeys.of(listener, factory.sslEngineFactory(), values);
    }

    @Nullable
    NativeTls nativeTls() {
        return nativeTls;
    }

    /** Uses files that have changed since they were read, if they can be used. Reads files. */
    void refresh() {
        SslFactory present = factory;
        try {
            if (present.sslEngineFactory().shouldBeRebuilt(withClientAuth())) {
                present.validateReconfiguration(Map.of());
                factory = load(values, clientAuth);
                if (prefersNative) {
                    preferNative();
                }
                told = "";
                LOG.info("Listener {} reloaded its certificates", listener);
            }
            tellOfEnd();
        } catch (KafkaException e) {
            String why = Causes.of(e);
            tell("Listener " + listener + " keeps its old certificates because the new ones cannot be used: " + why
                    + (why.contains("do not match") || why.contains("does not match")
                            ? ". Restart the broker, or allow name changes with ssl.allow.dn.changes and"
                                    + " ssl.allow.san.changes."
                            : ". Fix the files; the reload is retried every few seconds."));
        }
    }

    private Map<String, Object> withClientAuth() {
        if (clientAuth == null) {
            return values;
        }
        Map<String, Object> effective = new HashMap<>(values);
        effective.put("ssl.client.auth", clientAuth);
        return effective;
    }

    private void tellOfEnd() {
        Instant now = Instant.ofEpochMilli(clock.wallMs());
        end().filter(end -> end.isBefore(now.plus(WARNING_BEFORE_END)))
                .ifPresent(end -> tell("The certificate of listener " + listener
                        + (end.isBefore(now) ? " expired at " : " expires at ") + end
                        + (end.isBefore(now) ? ", and clients reject it" : "")
                        + ". Replace the certificate file; it is reloaded within seconds, without a restart."));
    }

    /** Says a thing once, until something else is to be said. */
    private void tell(String message) {
        if (!message.equals(told)) {
            told = message;
            LOG.error(message);
        }
    }

    /** When the first of the listener's own certificates ends. */
    private Optional<Instant> end() {
        KeyStore keys = factory.sslEngineFactory().keystore();
        if (keys == null) {
            return Optional.empty();
        }
        try {
            Optional<Instant> first = Optional.empty();
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.isKeyEntry(alias) && keys.getCertificate(alias) instanceof X509Certificate certificate) {
                    Instant end = certificate.getNotAfter().toInstant();
                    first = first.filter(end::isAfter).or(() -> Optional.of(end));
                }
            }
            return first;
        } catch (KeyStoreException e) {
            throw new KafkaException("Failed to list the entries of the keystore", e);
        }
    }

    @Override
    public void close() {
        factory.close();
    }
}
