// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataFormat;
import io.freshet.recovery.AutoFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The variables of typical Compose files for the Apache, Confluent and Bitnami images. Later lines override earlier ones. */
class ComposeFilesTest {
    private static final String THREE_VOTERS = "1@127.0.0.1:9093,2@127.0.0.2:9093,3@127.0.0.3:9093";
    private static final String STORE = "FRESHET_STORAGE_URI=s3://events\n";
    private static final String JAAS = "org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"b\";";

    private static final String APACHE = """
            KAFKA_NODE_ID=1
            KAFKA_PROCESS_ROLES=broker,controller
            KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093
            KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092
            KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
            KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093
            KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1
            """;
    private static final String CONFLUENT = APACHE + """
            CLUSTER_ID=ZnJlc2hldC1jb21wb3NlMQ
            KAFKA_LISTENERS=INSIDE://kafka:29092,HOST://0.0.0.0:9092,CONTROLLER://kafka:9093
            KAFKA_ADVERTISED_LISTENERS=INSIDE://kafka:29092,HOST://localhost:9092
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,INSIDE:PLAINTEXT,HOST:PLAINTEXT
            KAFKA_INTER_BROKER_LISTENER_NAME=INSIDE
            KAFKA_JMX_PORT=9101
            KAFKA_LOG4J_ROOT_LOGLEVEL=WARN
            KAFKA_METRIC_REPORTERS=io.confluent.metrics.reporter.ConfluentMetricsReporter
            KAFKA_CONFLUENT_METRICS_REPORTER_SECURITY_PROTOCOL=PLAINTEXT
            KAFKA_CONFLUENT_SECURITY_EVENT_LOGGER_EXPORTER_KAFKA_TOPIC_REPLICAS=1
            KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR=1
            """;
    private static final String BITNAMI = APACHE.replace("KAFKA_", "KAFKA_CFG_") + """
            KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092
            KAFKA_KRAFT_CLUSTER_ID=ZnJlc2hldC1jb21wb3NlMQ
            KAFKA_ENABLE_KRAFT=yes
            ALLOW_PLAINTEXT_LISTENER=yes
            """;

    private static final String APACHE_TLS = APACHE + """
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:SSL
            KAFKA_SSL_KEYSTORE_FILENAME=node.jks
            KAFKA_SSL_KEYSTORE_CREDENTIALS=store-password
            KAFKA_SSL_KEY_CREDENTIALS=key-password
            KAFKA_SSL_TRUSTSTORE_FILENAME=ca.jks
            KAFKA_SSL_TRUSTSTORE_CREDENTIALS=store-password
            KAFKA_SSL_CLIENT_AUTH=required
            """;
    private static final String CONFLUENT_SASL = CONFLUENT + """
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,INSIDE:PLAINTEXT,HOST:SASL_PLAINTEXT
            KAFKA_LISTENER_NAME_HOST_SASL_ENABLED_MECHANISMS=PLAIN
            KAFKA_LISTENER_NAME_HOST_PLAIN_SASL_JAAS_CONFIG=""" + JAAS + "\n";
    private static final String BITNAMI_TLS =
            BITNAMI + "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:SSL\n";
    private static final String BITNAMI_SASL =
            BITNAMI + "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT\n";
    private static final String ZOOKEEPER = """
            KAFKA_BROKER_ID=2
            KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181
            KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092
            """;

    @TempDir
    Path root;

    static Stream<Arguments> honored() {
        return Stream.of(
                row("Apache, one node", APACHE, "node.id=1", "advertised.listeners=PLAINTEXT://localhost:9092"),
                row("Confluent, one node", CONFLUENT, "inter.broker.listener.name=INSIDE"),
                row("Bitnami, one node", BITNAMI, "listeners=PLAINTEXT://:9092,CONTROLLER://:9093"),
                row("Apache, three nodes", three(APACHE) + STORE, "controller.quorum.voters=" + THREE_VOTERS),
                row("Confluent, three nodes", three(CONFLUENT) + STORE, "controller.quorum.voters=" + THREE_VOTERS),
                row("Bitnami, three nodes", three(BITNAMI) + STORE, "controller.quorum.voters=" + THREE_VOTERS),
                row(
                        "Apache, TLS",
                        APACHE_TLS,
                        "ssl.keystore.location=ROOT/etc/kafka/secrets/node.jks",
                        "ssl.truststore.location=ROOT/etc/kafka/secrets/ca.jks",
                        "ssl.keystore.password=store secret",
                        "ssl.truststore.password=store secret",
                        "ssl.key.password=key secret"),
                row(
                        "Confluent, TLS with Kafka's keys as well",
                        APACHE_TLS + "KAFKA_SSL_KEYSTORE_LOCATION=/own.jks\nKAFKA_SSL_TRUSTSTORE_PASSWORD=own",
                        "ssl.keystore.location=/own.jks",
                        "ssl.truststore.password=own"),
                row("Bitnami, TLS", BITNAMI_TLS + "KAFKA_CFG_SSL_CLIENT_AUTH=none", "ssl.client.auth=none"),
                row("Apache, SASL with a JAAS file", APACHE + """
                        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT
                        KAFKA_SASL_ENABLED_MECHANISMS=PLAIN
                        KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf
                        """, "sasl.enabled.mechanisms=PLAIN"),
                row("Confluent, SASL", CONFLUENT_SASL, "listener.name.host.plain.sasl.jaas.config=" + JAAS),
                row(
                        "Bitnami, SASL",
                        BITNAMI_SASL + "KAFKA_CFG_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=" + JAAS,
                        "listener.name.plaintext.plain.sasl.jaas.config=" + JAAS),
                row(
                        "Two advertised listeners with the same port",
                        CONFLUENT + "KAFKA_ADVERTISED_LISTENERS=INSIDE://kafka:29092,HOST://localhost:29092",
                        "advertised.listeners=INSIDE://kafka:29092,HOST://localhost:29092"),
                row(
                        "Only advertised listeners",
                        CONFLUENT + "KAFKA_LISTENERS=",
                        "listeners=INSIDE://:29092,HOST://:9092,CONTROLLER://:9093"),
                row(
                        "Only advertised listeners, on the controller's port and with TLS",
                        """
                        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9094, ssl://[::1]:9093
                        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
                        """,
                        "listeners=PLAINTEXT://:9094,SSL://:9093,CONTROLLER://localhost:9095",
                        "controller.quorum.bootstrap.servers=localhost:9095",
                        "http.listener=null"),
                row(
                        "An advertised port that may be mapped to 9092",
                        "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092",
                        "listeners=PLAINTEXT://:9092,CONTROLLER://localhost:9093",
                        "advertised.listeners=PLAINTEXT://localhost:29092",
                        "http.listener=:8080"),
                row("ZooKeeper left over in a KRaft file", APACHE + "KAFKA_ZOOKEEPER_CONNECT=zk:2181", "node.id=1"),
                row("Service links", APACHE + """
                        KAFKA_PORT=tcp://10.0.0.1:9092
                        KAFKA_TLS_SERVICE_HOST=10.0.0.1
                        KAFKA_TLS_SERVICE_PORT_SASL=9094
                        KAFKA_TLS_PORT_9094_TCP_PROTO=tcp
                        """, "tls.service.host=null"));
    }

    static Stream<Arguments> rejected() {
        String joining = """
                KAFKA_CFG_NODE_ID=2
                KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:19093
                """;
        return Stream.of(
                row("Apache, three nodes without a store", three(APACHE), "FRESHET_STORAGE_URI"),
                row("Confluent, three nodes without a store", three(CONFLUENT), "FRESHET_STORAGE_URI"),
                row("Bitnami, three nodes without a store", three(BITNAMI), "FRESHET_STORAGE_URI"),
                row("Bitnami, another node as the only bootstrap server", joining, "FRESHET_STORAGE_URI"),
                row(
                        "Bitnami, initial controllers",
                        "KAFKA_CFG_NODE_ID=2\nKAFKA_INITIAL_CONTROLLERS=1@a:9093:x,2@b:9093:y",
                        "KAFKA_INITIAL_CONTROLLERS",
                        "controller.quorum.bootstrap.servers"),
                row("ZooKeeper", ZOOKEEPER, "KAFKA_ZOOKEEPER_CONNECT", "process.roles"),
                row("Confluent, ZooKeeper with two listeners", ZOOKEEPER + """
                        KAFKA_ADVERTISED_LISTENERS=INSIDE://kafka:29092,HOST://localhost:9092
                        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:PLAINTEXT,HOST:PLAINTEXT
                        """, "KAFKA_ZOOKEEPER_CONNECT"),
                row("Bitnami, ZooKeeper", ZOOKEEPER.replace("KAFKA_", "KAFKA_CFG_"), "KAFKA_CFG_ZOOKEEPER_CONNECT"),
                row(
                        "Apache, TLS with a password instead of its file",
                        APACHE_TLS + "KAFKA_SSL_KEY_CREDENTIALS=hunter2",
                        "KAFKA_SSL_KEY_CREDENTIALS",
                        "etc/kafka/secrets"),
                row(
                        "Confluent, TLS with client certificates on another listener's name",
                        APACHE_TLS + "KAFKA_LISTENER_NAME_SSL_SSL_CLIENT_AUTH=required",
                        "KAFKA_LISTENER_NAME_SSL_SSL_CLIENT_AUTH",
                        "plaintext"),
                row("Bitnami, TLS with its default for client certificates", BITNAMI_TLS, "KAFKA_CFG_SSL_CLIENT_AUTH"),
                row(
                        "Bitnami, TLS",
                        BITNAMI_TLS + "KAFKA_TLS_PLAINTEXT_CLIENT_AUTH=required\nKAFKA_CERTIFICATE_PASSWORD=hunter2",
                        "KAFKA_TLS_PLAINTEXT_CLIENT_AUTH",
                        "listener.name.NAME.ssl.client.auth",
                        "ssl.keystore.password"),
                row(
                        "Apache, SASL with unescaped hyphens",
                        APACHE + "KAFKA_LISTENER_NAME_PLAINTEXT_SCRAM_SHA_512_SASL_JAAS_CONFIG=hunter2",
                        "'___'"),
                row(
                        "Confluent, SASL with LDAP",
                        CONFLUENT_SASL + "KAFKA_LDAP_JAVA_NAMING_SECURITY_CREDENTIALS=hunter2",
                        "KAFKA_LDAP_JAVA_NAMING_SECURITY_CREDENTIALS"),
                row(
                        "Bitnami, SASL",
                        BITNAMI_SASL + "KAFKA_CLIENT_USERS=a\nKAFKA_CLIENT_PASSWORDS=hunter2",
                        "KAFKA_CLIENT_USERS",
                        "plain.sasl.jaas.config"));
    }

    @ParameterizedTest
    @MethodSource
    void honored(String variables, List<String> expected) throws IOException {
        Map<String, String> values = config(variables).values();

        assertThat(expected.stream().map(setting -> setting.substring(0, setting.indexOf('='))))
                .map(key -> key + "=" + String.valueOf(values.get(key)).replace(root.toString(), "ROOT"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @MethodSource
    void rejected(String variables, List<String> expected) {
        assertThatThrownBy(() -> format(variables))
                .isInstanceOf(FreshetException.class)
                .hasMessageContainingAll(expected.toArray(String[]::new))
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "kafka"})
    void aNodeThatIsItsOwnBootstrapServerNeedsNoStore(String host) throws IOException {
        format("""
                KAFKA_NODE_ID=1
                KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://HOST:9093
                KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092
                KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=HOST:9093
                FRESHET_HTTP_LISTENER=
                """.replace("HOST", host));

        assertThat(MetadataFormat.isFormatted(root.resolve("data"))).isTrue();
    }

    @Test
    void aNodeOfAClusterKeepsTheDefaultPortsThatAContainerMayPublishUnderOtherNumbers() throws IOException {
        String remapped =
                three(APACHE) + STORE + "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093\n";
        ServerConfig config = config(remapped + "KAFKA_LISTENERS=");

        assertThat(config.values()).containsEntry("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093");
        assertThat(config.secondPorts()).isEqualTo(Map.of("PLAINTEXT", 29092));
        assertThat(config(remapped).secondPorts()).isEmpty();
    }

    @Test
    void aFormattedNodeStillStartsWithAZooKeeperSetting() throws IOException {
        MetadataFormat.formatObserver(root.resolve("data"), Uuid.randomUuid().toString(), 2, Uuid.randomUuid());

        assertThat(config(ZOOKEEPER).nodeId()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mnt/shared/config", "bitnami/kafka/config", "opt/bitnami/kafka/config"})
    void aMountedFileIsNotIgnored(String directory) throws IOException {
        Path file = Files.createFile(
                Files.createDirectories(root.resolve(directory)).resolve("server.properties"));

        assertThatThrownBy(() -> config("")).hasMessageContaining("server " + file);
    }

    private static Arguments row(String name, String variables, String... expected) {
        return argumentSet(name, variables, List.of(expected));
    }

    private static String three(String variables) {
        return variables.replace("1@localhost:9093", THREE_VOTERS);
    }

    private void format(String variables) throws IOException {
        new AutoFormat(
                        config(variables),
                        options().formatting(environment(variables)).orElseThrow())
                .run();
    }

    private ServerConfig config(String variables) throws IOException {
        Path secrets = Files.createDirectories(root.resolve("etc/kafka/secrets"));
        Files.writeString(secrets.resolve("node.jks"), "");
        Files.writeString(secrets.resolve("ca.jks"), "");
        Files.writeString(secrets.resolve("store-password"), "store secret\n");
        Files.writeString(secrets.resolve("key-password"), "\uFEFFkey secret\r\n");
        return options().config(environment(variables), new ImageConventions(root));
    }

    private static ServerOptions options() {
        return CommandLine.populateCommand(new ServerOptions(), "--from-env", "--format-if-empty");
    }

    private ServerEnvironment environment(String variables) {
        Map<String, String> values =
                new HashMap<>(Map.of("KAFKA_LOG_DIRS", root.resolve("data").toString()));
        variables.lines().map(line -> line.split("=", 2)).forEach(parts -> values.put(parts[0], parts[1]));
        return new ServerEnvironment(values);
    }
}
