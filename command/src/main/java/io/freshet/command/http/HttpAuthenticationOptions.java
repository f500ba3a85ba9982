// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.http;

import io.freshet.command.client.ClientErrors;
import io.freshet.command.client.ClientFile;
import io.freshet.command.client.HttpAuthorization;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The user whom a command is at a broker's HTTP listener, and the certificates that it trusts there: those of the file that Kafka's tools take,
 * so that no password is typed.
 */
public final class HttpAuthenticationOptions {
    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description =
                    "A Kafka client properties file. Its credentials (a password, an OAuth token or a certificate) and"
                            + " its truststore are also used for --http.")
    @Nullable
    Path file;

    private @Nullable Loaded loaded;

    private record Loaded(ClientFile client, HttpAuthorization authorization) {}

    @SuppressWarnings("NullAway.Init")
    public HttpAuthenticationOptions() {}

    private HttpAuthenticationOptions(@Nullable Path file) {
        this.file = file;
    }

    /** Reads the user from {@code file}. Without a file, there is no user. */
    public static HttpAuthenticationOptions of(@Nullable Path file) {
        return new HttpAuthenticationOptions(file);
    }

    /** Trusts whom Kafka's tools trust with this file; without one, whom Java trusts. */
    public SSLContext sslContext() {
        Map<String, String> tls = tls();
        return tls.isEmpty() ? SSLContexts.createDefault() : context(tls);
    }

    private SSLContext context(Map<String, String> tls) {
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AbstractConfig(new ConfigDef().withClientSslSupport(), tls, false).values());
            return factory.sslContext();
        } catch (KafkaException e) {
            throw load().client.invalid("invalid ssl.* settings: " + ClientErrors.describe(e), e);
        }
    }

    /** Kafka's settings of certificates that the file has. */
    public Map<String, String> tls() {
        return load().client.settings().entrySet().stream()
                .filter(setting -> setting.getKey().startsWith("ssl."))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private synchronized Loaded load() {
        if (loaded == null) {
            ClientFile client = ClientFile.read(file);
            loaded = new Loaded(client, new HttpAuthorization(client));
        }
        return loaded;
    }

    /** {@code address} as a URL; {@code host:port} is one of plain HTTP. */
    public static String url(String address) {
        String whole = address.contains("://") ? address : "http://" + address;
        return whole.endsWith("/") ? whole.substring(0, whole.length() - 1) : whole;
    }

    /** The headers that authenticate a request; none for a client without a password or token. */
    public Map<String, String> headers() {
        return load().authorization
                .header()
                .map(value -> Map.of("Authorization", value))
                .orElse(Map.of());
    }
}
