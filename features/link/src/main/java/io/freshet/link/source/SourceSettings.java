// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * The TLS and SASL settings with which brokers connect to a source. All values are inline: none makes a broker load a class, or read a file.
 * The broker writes the JAAS configuration itself, and checks {@link AllowedTargets} before it connects.
 */
public record SourceSettings(Map<String, String> values) {
    public static final SourceSettings NONE = new SourceSettings(Map.of());
    public static final int MAX_LENGTH = 60_000;

    public static final String PROTOCOL = "security.protocol";
    public static final String MECHANISM = "sasl.mechanism";
    public static final String USERNAME = "sasl.username";
    public static final String PASSWORD = "sasl.password";
    public static final String IS_TOKEN = "sasl.tokenauth";
    public static final Set<String> MECHANISMS = Set.of(
            "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", OAuthAuthentication.MECHANISM, IamAuthentication.MECHANISM);
    /** The key of a JAAS option is this prefix and its name. */
    public static final String OPTION_PREFIX = "sasl.";

    /** They have the same meaning as in Kafka's clients. */
    public static final Set<String> TLS_KEYS = Set.of(
            "ssl.truststore.certificates",
            "ssl.keystore.certificate.chain",
            "ssl.keystore.key",
            "ssl.key.password",
            "ssl.endpoint.identification.algorithm",
            "ssl.protocol",
            "ssl.enabled.protocols",
            "ssl.cipher.suites");

    private static final Set<String> OTHER_KEYS = Set.of(PROTOCOL, MECHANISM);

    /** INVALID, without any value in the message, unless brokers may use these settings. */
    public void validate() {
        Set<String> unknown = new TreeSet<>(values.keySet());
        unknown.removeAll(TLS_KEYS);
        unknown.removeAll(OTHER_KEYS);
        unknown.removeIf(authentication()::supports);
        if (!unknown.isEmpty()) {
            throw invalid("links do not support " + unknown + "; remove these settings");
        }
        if (values.values().stream().anyMatch(value -> value == null)) {
            throw invalid("a setting has no value");
        }
        int length = values.values().stream().mapToInt(String::length).sum();
        if (length > MAX_LENGTH) {
            throw invalid("they have " + length + " characters, and the maximum is " + MAX_LENGTH
                    + "; use a truststore with only the source's certificate authority");
        }
        if (!SecurityProtocol.names().contains(protocol())) {
            throw invalid(PROTOCOL + " must be one of " + SecurityProtocol.names());
        }
        if (usesSasl() && !MECHANISMS.contains(values.getOrDefault(MECHANISM, ""))) {
            throw invalid(MECHANISM + " must be one of " + new TreeSet<>(MECHANISMS));
        }
        if (usesSasl()) {
            authentication().forClient(values);
        }
    }

    private SaslAuthentication authentication() {
        return switch (String.valueOf(values.get(MECHANISM))) {
            case OAuthAuthentication.MECHANISM -> new OAuthAuthentication();
            case IamAuthentication.MECHANISM -> new IamAuthentication();
            case "PLAIN" -> new PasswordAuthentication(PlainLoginModule.class);
            default -> new PasswordAuthentication(ScramLoginModule.class);
        };
    }

    static FreshetException invalid(String reason) {
        return new FreshetException(ErrorKind.INVALID, "Cannot use the settings of --source-config: " + reason);
    }

    private String protocol() {
        return values.getOrDefault(PROTOCOL, SecurityProtocol.PLAINTEXT.name);
    }

    private boolean usesSasl() {
        return protocol().startsWith("SASL");
    }

    public boolean usesIam() {
        return usesSasl() && IamAuthentication.MECHANISM.equals(values.get(MECHANISM));
    }

    /** Whether the link has an identity at the source. */
    public boolean authenticates() {
        return usesSasl() || values.containsKey("ssl.keystore.key");
    }

    /** Only the source knows the principal for certain. It has no name if the settings suggest none. */
    public String likelyPrincipal() {
        return "User:" + values.getOrDefault(USERNAME, values.getOrDefault(OAuthAuthentication.CLIENT_ID, ""));
    }

    public boolean usesTls() {
        return protocol().endsWith("SSL");
    }

    /** The settings for a Kafka client. They contain the secrets. */
    public Map<String, Object> forClient(String link, String bootstrap) {
        validate();
        Map<String, Object> client = new HashMap<>(values);
        client.keySet().retainAll(TLS_KEYS);
        client.put("bootstrap.servers", bootstrap);
        client.put("client.id", "freshet-link-" + link);
        client.put(PROTOCOL, protocol());
        if (values.containsKey("ssl.truststore.certificates")) {
            client.put("ssl.truststore.type", "PEM");
        }
        if (values.containsKey("ssl.keystore.key")) {
            client.put("ssl.keystore.type", "PEM");
        }
        if (usesSasl()) {
            client.put(MECHANISM, values.getOrDefault(MECHANISM, ""));
            client.putAll(authentication().forClient(values));
        }
        return Map.copyOf(client);
    }

    @Override
    public String toString() {
        return "[hidden]";
    }
}
