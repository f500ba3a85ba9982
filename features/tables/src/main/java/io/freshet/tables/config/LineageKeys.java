// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.config;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.LineageSettings;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Where lineage events go. These are broker keys, so that a topic's owner cannot make a broker call a URL or write another topic. */
public final class LineageKeys {
    static final String URL = "table.lineage.url";
    static final String AUTH = "table.lineage.auth";
    static final String CREDENTIAL = "table.lineage.credential";
    static final String TRUSTSTORE = "table.lineage.ssl.truststore.location";
    static final String TRUSTSTORE_TYPE = "table.lineage.ssl.truststore.type";
    static final String TRUSTSTORE_PASSWORD = "table.lineage.ssl.truststore.password";
    static final String TOPIC = "table.lineage.topic";
    static final String KAFKA_NAMESPACE = "table.lineage.kafka.namespace";
    static final String CATALOG_NAMESPACE = "table.lineage.catalog.namespace";
    static final String JOB_NAMESPACE = "table.lineage.job.namespace";
    static final String INTERVAL_MS = "table.lineage.interval.ms";

    private static final String NONE = "none";
    private static final int MAX_PORT = 65_535;

    private LineageKeys() {}

    public static ConfigDef addTo(ConfigDef keys) {
        return keys.define(
                        URL,
                        STRING,
                        "",
                        MEDIUM,
                        "The complete HTTP or HTTPS URL to which OpenLineage events about tables are posted, such as"
                                + " http://marquez:5000/api/v1/lineage. Redirects are not followed.")
                .define(
                        AUTH,
                        STRING,
                        NONE,
                        ConfigDef.ValidString.in(NONE, "basic", "token"),
                        LOW,
                        "How brokers authenticate to table.lineage.url: none, basic or token (a bearer token).")
                .define(
                        CREDENTIAL,
                        PASSWORD,
                        "",
                        LOW,
                        "The credential for table.lineage.url: user:password (basic) or the token (token).")
                .define(
                        TRUSTSTORE,
                        STRING,
                        "",
                        LOW,
                        "The truststore file for table.lineage.url. If empty, the JVM's truststore is used.")
                .define(
                        TRUSTSTORE_TYPE,
                        STRING,
                        "JKS",
                        ConfigDef.ValidString.in("JKS", "PKCS12", "PEM"),
                        LOW,
                        "The format of the lineage truststore: JKS, PKCS12 or PEM.")
                .define(TRUSTSTORE_PASSWORD, PASSWORD, "", LOW, "The password of the lineage truststore.")
                .define(
                        TOPIC,
                        STRING,
                        "",
                        MEDIUM,
                        "The topic of this cluster to which OpenLineage events about tables are written.")
                .define(
                        KAFKA_NAMESPACE,
                        STRING,
                        "",
                        MEDIUM,
                        "The namespace of topics in lineage events: kafka://HOST:PORT, as other tools report this"
                                + " cluster. Required for lineage. Must be the same on all brokers.")
                .define(
                        CATALOG_NAMESPACE,
                        STRING,
                        "",
                        LOW,
                        "The namespace of table names in lineage events: the catalog URI that query engines use. If"
                                + " empty, the URI of a rest, glue or s3tables catalog is used, or else"
                                + " table.lineage.job.namespace.")
                .define(
                        JOB_NAMESPACE,
                        STRING,
                        "freshet",
                        LOW,
                        "The namespace of jobs in lineage events. Clusters that share a receiver need different"
                                + " values.")
                .define(
                        INTERVAL_MS,
                        LONG,
                        300_000L,
                        ConfigDef.Range.between(1_000L, 86_400_000L),
                        LOW,
                        "The interval between the lineage events of a table that advances, in milliseconds.");
    }

    /** INVALID, with the reason, if a value is wrong. Reads no file, because offline commands load the configuration too. */
    public static void check(AbstractConfig config) {
        parse(config, Optional.empty());
    }

    /** Empty if lineage is disabled. INVALID, with the reason, if a value is wrong or the truststore cannot be read. */
    public static Optional<LineageSettings> of(AbstractConfig config) {
        return parse(config, given(config, TRUSTSTORE).map(file -> tls(config, file)));
    }

    private static Optional<LineageSettings> parse(AbstractConfig config, Optional<SSLContext> tls) {
        Optional<LineageSettings.Http> http = http(config, tls);
        Optional<String> topic = given(config, TOPIC);
        if (http.isEmpty() && topic.isEmpty()) {
            return Optional.empty();
        }
        require(
                topic.stream().allMatch(name -> name.matches("[a-zA-Z0-9][a-zA-Z0-9._-]{0,248}")),
                TOPIC + " must be a topic name that starts with a letter or a digit, such as openlineage");
        String kafka = given(config, KAFKA_NAMESPACE).orElse("");
        require(
                kafka.matches("kafka://[^\\s/@,?#]+"),
                KAFKA_NAMESPACE + " must be set to the one address under which other tools report this cluster, such"
                        + " as kafka://broker.example:9092");
        String jobs = given(config, JOB_NAMESPACE).orElse("");
        require(!jobs.isEmpty(), JOB_NAMESPACE + " must not be empty; remove it to use the default");
        String catalog = given(config, CATALOG_NAMESPACE)
                .or(() -> CatalogKeys.of(config)
                        .map(external -> external.uri().replaceFirst("[?#].*", ""))
                        .filter(uri -> uri.startsWith("http")))
                .orElse(jobs);
        return Optional.of(
                new LineageSettings(http, topic, kafka, catalog, jobs, Duration.ofMillis(config.getLong(INTERVAL_MS))));
    }

    private static Optional<LineageSettings.Http> http(AbstractConfig config, Optional<SSLContext> tls) {
        Optional<String> authorization = authorization(config.getString(AUTH), secret(config, CREDENTIAL));
        Optional<URI> url = given(config, URL).map(LineageKeys::url);
        require(url.isPresent() || authorization.isEmpty(), AUTH + " requires " + URL);
        Optional<String> truststore = given(config, TRUSTSTORE);
        require(
                truststore.isEmpty()
                        || url.filter(known -> known.getScheme().equals("https"))
                                .isPresent(),
                TRUSTSTORE + " requires an https URL in " + URL);
        require(
                truststore.isPresent() || secret(config, TRUSTSTORE_PASSWORD).isEmpty(),
                TRUSTSTORE_PASSWORD + " requires " + TRUSTSTORE);
        return url.map(known -> new LineageSettings.Http(known, authorization, tls));
    }

    private static URI url(String text) {
        String expected = URL + " must be an HTTP or HTTPS URL, such as http://marquez:5000/api/v1/lineage";
        URI url;
        try {
            url = URI.create(text);
        } catch (IllegalArgumentException e) {
            // The exception repeats the value, which may contain credentials.
            throw new FreshetException(ErrorKind.INVALID, expected);
        }
        require(
                List.of("http", "https").contains(String.valueOf(url.getScheme()))
                        && url.getHost() != null
                        && url.getPort() <= MAX_PORT,
                expected);
        require(
                url.getUserInfo() == null,
                URL + " must not contain credentials. Put them in " + CREDENTIAL + " and set " + AUTH + "=basic");
        return url;
    }

    private static Optional<String> authorization(String auth, String credential) {
        if (auth.equals(NONE)) {
            require(credential.isEmpty(), CREDENTIAL + " requires " + AUTH + " to be basic or token");
            return Optional.empty();
        }
        if (auth.equals("basic")) {
            require(credential.indexOf(':') > 0, CREDENTIAL + " must be user:password when " + AUTH + "=basic");
            return Optional.of(
                    "Basic " + Base64.getEncoder().encodeToString(credential.getBytes(StandardCharsets.UTF_8)));
        }
        require(
                credential.matches("\\p{Graph}+"),
                CREDENTIAL + " must be a token of printable ASCII characters without spaces when " + AUTH + "=token");
        return Optional.of("Bearer " + credential);
    }

    private static SSLContext tls(AbstractConfig config, String file) {
        Map<String, String> client = new HashMap<>();
        client.put(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG, file);
        client.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, config.getString(TRUSTSTORE_TYPE));
        String password = secret(config, TRUSTSTORE_PASSWORD);
        if (!password.isEmpty()) {
            client.put(SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG, password);
        }
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AbstractConfig(new ConfigDef().withClientSslSupport(), client, false).values());
            return factory.sslContext();
        } catch (KafkaException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    TRUSTSTORE + " cannot be loaded (" + e.getMessage() + "); check the file, " + TRUSTSTORE_TYPE
                            + " and " + TRUSTSTORE_PASSWORD,
                    e);
        }
    }

    private static Optional<String> given(AbstractConfig config, String key) {
        return Optional.ofNullable(config.getString(key)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static String secret(AbstractConfig config, String key) {
        Password value = config.getPassword(key);
        return value == null ? "" : value.value().strip();
    }

    private static void require(boolean isTrue, String otherwise) {
        if (!isTrue) {
            throw new FreshetException(ErrorKind.INVALID, otherwise);
        }
    }
}
