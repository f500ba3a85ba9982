// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.http;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.SavedText;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The user whom a command is at a broker's HTTP listener, and the certificates that it trusts there: those of the file that Kafka's tools take,
 * so that no password is typed.
 */
public final class HttpLogin {
    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description =
                    "A Kafka client properties file. Its username and password (sasl.jaas.config) and its truststore"
                            + " (ssl.truststore.location) are also used for --http.")
    @Nullable
    Path file;

    @SuppressWarnings("NullAway.Init")
    public HttpLogin() {}

    private HttpLogin(@Nullable Path file) {
        this.file = file;
    }

    /** The user of {@code file}; nobody without one. */
    public static HttpLogin of(@Nullable Path file) {
        return new HttpLogin(file);
    }

    /** A client that trusts whom Kafka's tools trust with this file; without one, whom Java trusts. */
    public HttpClient client(Duration connectTimeout) {
        HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(connectTimeout);
        Map<String, String> tls = tls();
        if (!tls.isEmpty()) {
            client.sslContext(context(tls));
        }
        return client.build();
    }

    private SSLContext context(Map<String, String> tls) {
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AbstractConfig(new ConfigDef().withClientSslSupport(), tls, false).values());
            return factory.sslContext();
        } catch (KafkaException e) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Invalid ssl.* settings in " + file + ": " + e.getMessage(), e);
        }
    }

    /** Kafka's settings of certificates that the file has. */
    public Map<String, String> tls() {
        return settings().entrySet().stream()
                .filter(setting -> setting.getKey().startsWith("ssl."))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private Map<String, String> settings() {
        return file == null ? Map.of() : SavedText.readProperties(file);
    }

    /** Asks for {@code path} at {@code address}: {@code host:port}, or a URL, as {@code https://host:port}. */
    public HttpRequest.Builder request(String address, String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url(address) + path));
        headers().forEach(request::header);
        return request;
    }

    /** {@code address} as a URL; {@code host:port} is one of plain HTTP. */
    public static String url(String address) {
        String whole = address.contains("://") ? address : "http://" + address;
        return whole.endsWith("/") ? whole.substring(0, whole.length() - 1) : whole;
    }

    /** What tells the server who asks; nothing for a client that has no password. */
    public Map<String, String> headers() {
        Map<String, String> settings = settings();
        String module = settings.getOrDefault(SaslConfigs.SASL_JAAS_CONFIG, "");
        String protocol =
                settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, SecurityProtocol.PLAINTEXT.name);
        if (module.isBlank() || !protocol.startsWith("SASL")) {
            return Map.of();
        }
        Map<String, ?> options;
        try {
            options = JaasContext.loadClientContext(Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(module)))
                    .configurationEntries()
                    .get(0)
                    .getOptions();
        } catch (IllegalArgumentException | KafkaException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot parse " + SaslConfigs.SASL_JAAS_CONFIG + " in " + file + "; check its syntax");
        }
        if (!(options.get("username") instanceof String user)
                || !(options.get("password") instanceof String password)) {
            return Map.of();
        }
        String both = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return Map.of("Authorization", "Basic " + both);
    }
}
