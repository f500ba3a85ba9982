// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.authentication.TlsUse.Defect;
import io.freshet.broker.health.Problem;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.NativeTls;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.ssl.PemSslEngineFactory;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys and certificates that one listener uses, both to accept connections and to connect to other nodes. New material replaces them
 * only after it has passed every check that they pass. Any thread may create engines; one thread refreshes.
 */
final class ListenerTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);
    private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

    /** Rejected material is checked again, because a certificate may have become valid. */
    private static final long RETRY_MS = 30_000;

    private final String listener;
    private final TlsUse use;
    private final Settings settings;
    private final Clock clock;
    private volatile TlsMaterial material;
    private volatile @Nullable NativeTls nativeTls;
    private volatile boolean prefersNative;
    private volatile @Nullable String rejection;
    private volatile @Nullable String expiry;

    /** What the previous refresh found: a snapshot, or the reason why there was none. */
    private Object seen = "";

    private long retryAtMs;

    /** The current settings of the listener. Throws FreshetException if a config provider fails. */
    interface Settings {
        Map<String, Object> read();
    }

    private ListenerTls(String listener, TlsUse use, Settings settings, Clock clock, TlsMaterial material) {
        this.listener = listener;
        this.use = use;
        this.settings = settings;
        this.clock = clock;
        this.material = material;
    }

    /**
     * Loads the material. A defect that leaves the listener usable for some clients is logged, and does not fail the startup.
     *
     * @throws FreshetException INVALID if no client could connect
     */
    static ListenerTls open(String listener, TlsUse use, Settings settings, Clock clock) {
        ListenerTls tls;
        try {
            tls = new ListenerTls(
                    listener, use, settings, clock, load(listener, use, TlsSnapshot.read(settings.read())));
            Map<Defect, String> defects = use.isServed() ? use.defects(tls.material, tls.now()) : Map.of();
            defects.values().stream()
                    .findFirst()
                    .ifPresent(why -> LOG.warn(
                            "Connections to listener {} may fail: {}. See docs/guides/security.md#tls.",
                            listener,
                            why));
        } catch (GeneralSecurityException | RuntimeException e) {
            String why = Causes.of(e);
            boolean mayBePem = why.contains("Invalid keystore format") || why.contains("password is not specified");
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Listener " + listener + " failed to initialize TLS: " + why
                            + ". Check ssl.keystore.location, ssl.keystore.type and the passwords"
                            + (mayBePem ? "; a PEM file requires ssl.keystore.type=PEM" : ""),
                    e);
        }
        tls.checkExpiry();
        return tls;
    }

    private static TlsMaterial load(String listener, TlsUse use, TlsSnapshot snapshot) throws GeneralSecurityException {
        TlsMaterial material = TlsMaterial.load(snapshot);
        if (use.isServed()) {
            if (material.chains().isEmpty() && !snapshot.hasCustomFactory()) {
                throw new GeneralSecurityException(
                        "it has no private key and no certificate. Set ssl.keystore.location or listener.name."
                                + listener.toLowerCase(Locale.ROOT) + ".ssl.keystore.location");
            }
            material.requireServing();
        }
        return material;
    }

    String listener() {
        return listener;
    }

    TlsMaterial material() {
        return material;
    }

    Settings settings() {
        return settings;
    }

    SSLEngine newEngine(InetAddress client, int port) {
        return material.newServerEngine(client.getHostAddress(), port);
    }

    /** Creates {@link #nativeTls} from these keys, and from those that replace them. */
    void preferNative() {
        prefersNative = true;
        TlsMaterial present = material;
        nativeTls =
                NativeKeys.of(listener, present.engines(), present.snapshot().values());
    }

    @Nullable
    NativeTls nativeTls() {
        return nativeTls;
    }

    /** Looks for changes. A change counts once two calls in a row have found the same, so that files are not used while they are replaced. */
    void refresh() {
        Object found;
        try {
            found = TlsSnapshot.read(settings.read());
        } catch (GeneralSecurityException | RuntimeException e) {
            found = Causes.of(e);
        }
        if (!found.equals(seen)) {
            seen = found;
            retryAtMs = 0;
        } else if (!(found instanceof TlsSnapshot snapshot)) {
            reject(found.toString());
        } else if (clock.wallMs() >= retryAtMs) {
            replace(snapshot);
        }
        checkExpiry();
    }

    /**
     * Loads changed material at once.
     *
     * @throws FreshetException INVALID if it is rejected
     */
    void reload() {
        try {
            replace(TlsSnapshot.read(settings.read()));
        } catch (GeneralSecurityException e) {
            reject(Causes.of(e));
        }
        String why = rejection;
        if (why != null) {
            throw new FreshetException(ErrorKind.INVALID, why);
        }
    }

    private void replace(TlsSnapshot snapshot) {
        TlsMaterial present = material;
        TlsMaterial next = null;
        try {
            if (!snapshot.equals(present.snapshot())
                    || (snapshot.hasCustomFactory() && present.engines().shouldBeRebuilt(snapshot.values()))) {
                next = load(listener, use, snapshot);
                requireReplaceable(present, next);
                material = next;
                if (prefersNative) {
                    preferNative();
                }
                LOG.info("Listener {} reloaded its certificates", listener);
            }
            rejection = null;
        } catch (GeneralSecurityException | RuntimeException e) {
            if (next != null && !next.equals(material)) {
                Utils.closeQuietly(next.engines(), "rejected TLS material");
            }
            retryAtMs = clock.wallMs() + RETRY_MS;
            reject(Causes.of(e));
        }
    }

    private void requireReplaceable(TlsMaterial present, TlsMaterial next) throws GeneralSecurityException {
        if (present.engines().truststore() != null && next.engines().truststore() == null) {
            throw new GeneralSecurityException("the truststore is empty");
        }
        if (!present.chains().isEmpty() && next.chains().isEmpty()) {
            throw new GeneralSecurityException("the keystore contains no private key");
        }
        requireSameNames(present, next);
        Map<Defect, String> added = use.defects(next, now());
        added.keySet().removeAll(use.defects(present, now()).keySet());
        if (!added.isEmpty()) {
            throw new GeneralSecurityException(added.values().iterator().next());
        }
        // Rejecting this would also keep the new truststore out, and with it the way to complete the change.
        if (use.isBetweenNodes()
                && TlsUse.failure(present, present, null).isEmpty()
                && (TlsUse.failure(present, next, null).isPresent()
                        || TlsUse.failure(next, present, null).isPresent())) {
            LOG.warn(
                    "The CA of listener {} has changed. This node and nodes with the previous files cannot connect to"
                            + " each other until they have the new ones.",
                    listener);
        }
    }

    private static void requireSameNames(TlsMaterial present, TlsMaterial next) throws GeneralSecurityException {
        KeyStore before = present.engines().keystore();
        KeyStore after = next.engines().keystore();
        if (before == null || after == null) {
            return;
        }
        Map<String, Object> values = next.snapshot().values();
        try {
            PemSslEngineFactory.requireSameNames(
                    after,
                    before,
                    Boolean.parseBoolean(String.valueOf(values.get(BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG))),
                    Boolean.parseBoolean(
                            String.valueOf(values.get(BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG))));
        } catch (ConfigException e) {
            throw new GeneralSecurityException(
                    "the names have changed, which requires a restart, or ssl.allow.dn.changes and ssl.allow.san.changes",
                    e);
        }
    }

    private void reject(String why) {
        String message = "Listener " + listener + " keeps its old certificates because the new ones cannot be used: "
                + why + ". Fix the files; they are reloaded automatically.";
        if (!message.equals(rejection)) {
            LOG.error(message);
        }
        rejection = message;
    }

    /** Short-lived certificates are always close to their expiry, so the last quarter of the validity period must have begun as well. */
    private void checkExpiry() {
        String message = null;
        double leftSeconds = secondsUntilExpiry();
        if (leftSeconds < Math.min(EXPIRY_WARNING.toSeconds(), validitySeconds() / 4)) {
            X509Certificate certificate = material.firstToExpire().orElseThrow();
            message = "The certificate " + certificate.getSubjectX500Principal() + " of listener " + listener
                    + (leftSeconds < 0 ? " expired at " : " expires at ")
                    + certificate.getNotAfter().toInstant() + ". Replace it; it is reloaded from its file or config"
                    + " provider without a restart.";
            if (!message.equals(expiry)) {
                LOG.error(message);
            }
        }
        expiry = message;
    }

    /** NaN without a certificate. */
    double secondsUntilExpiry() {
        return material.firstToExpire()
                .map(certificate -> seconds(now(), certificate.getNotAfter().toInstant()))
                .orElse(Double.NaN);
    }

    /** The length of the validity period of the certificate that expires first; NaN without one. */
    double validitySeconds() {
        return material.firstToExpire()
                .map(first -> seconds(
                        first.getNotBefore().toInstant(), first.getNotAfter().toInstant()))
                .orElse(Double.NaN);
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toSeconds();
    }

    boolean isRenewalRejected() {
        return rejection != null;
    }

    List<Problem> problems() {
        String advice = "Install a valid certificate. See docs/guides/security.md";
        return Stream.concat(
                        Stream.ofNullable(rejection).map(what -> Problem.warning("renewal/" + listener, what, advice)),
                        Stream.ofNullable(expiry).map(what -> Problem.error("certificate/" + listener, what, advice)))
                .toList();
    }

    /** Replaces the {@code ssl.*} settings of a Kafka client with those of the accepted material. */
    void configureClient(Map<String, Object> client) {
        TlsSnapshot accepted = material.snapshot();
        client.keySet().removeIf(key -> key.startsWith("ssl."));
        accepted.values().forEach((key, value) -> {
            if (value != null && key.startsWith("ssl.")) {
                client.put(key, value);
            }
        });
        if (accepted.isSet(SslConfigs.SSL_KEYSTORE_KEY_CONFIG)) {
            client.putIfAbsent(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, PemSslEngineFactory.class);
        }
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.wallMs());
    }

    @Override
    public void close() {
        Utils.closeQuietly(material.engines(), "TLS material");
    }
}
