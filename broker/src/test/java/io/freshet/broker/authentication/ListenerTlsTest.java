// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import static io.freshet.broker.authentication.Secret.EC;
import static io.freshet.broker.authentication.Secret.LOCALHOST;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.runtime.Clock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Startup and renewal of an inter-broker listener that requires client certificates. */
class ListenerTlsTest {
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Map<String, String> values = new HashMap<>();
    private final List<NodeSecurity> nodes = new ArrayList<>();

    @TempDir
    Path directory;

    private Secret secret;

    @BeforeEach
    void configure() throws Exception {
        secret = new Secret(directory);
        values.put("process.roles", "broker");
        values.put("node.id", "1");
        values.put("listeners", "NODES://localhost:0");
        values.put("inter.broker.listener.name", "NODES");
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "NODES:SSL,CONTROLLER:SSL");
        values.put("controller.quorum.bootstrap.servers", "localhost:9093");
        values.put("ssl.client.auth", "required");
        values.put("ssl.keystore.type", "PEM");
        values.put("ssl.keystore.location", secret.path("tls.crt"));
        values.put("listener.name.nodes.ssl.keystore.key.location", secret.path("tls.key"));
        values.put("ssl.truststore.type", "PEM");
        values.put("ssl.truststore.location", secret.path("ca.crt"));
    }

    @AfterEach
    void close() {
        nodes.forEach(NodeSecurity::close);
    }

    private NodeSecurity node() {
        NodeSecurity node = NodeSecurity.of(ServerConfig.of(values), Clock.system(), meters);
        nodes.add(node);
        return node;
    }

    private static ListenerTls tls(NodeSecurity node) {
        return node.tlsOf("NODES", SecurityProtocol.SSL);
    }

    private static int serial(ListenerTls tls) {
        return tls.material().chains().get(0).get(0).getSerialNumber().intValue();
    }

    private void reload(NodeSecurity node) {
        node.reload(Map.of("listener.name.nodes.ssl.keystore.type", "PEM"), false)
                .join();
    }

    private double gauge(String name) {
        return meters.get("freshet.tls." + name)
                .tag("listener", "NODES")
                .gauge()
                .value();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "genrsa -traditional 2048",
                "genrsa 2048",
                EC,
                "ecparam -name secp521r1 -genkey -noout",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384",
                "genpkey -algorithm ed25519",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass pass:secret"
            })
    @Tag("slow")
    @Tag("security")
    void servesAndConnectsWithEachKeyFormat(String keyCommand) throws Exception {
        secret.mount(secret.issue(keyCommand, "ca", 30, LOCALHOST));
        values.put("ssl.key.password", "secret");
        NodeSecurity node = node();
        Map<String, Object> client =
                PeerClientSettings.of(ServerConfig.of(values).brokerPeers(), node);
        client.put("bootstrap.servers", "localhost:1");

        try (SslFactory kafka = new SslFactory(ConnectionMode.CLIENT)) {
            kafka.configure(new HashMap<>(new AdminClientConfig(client).values()));
            var session = LocalHandshake.run(
                    kafka.createSslEngine("localhost", 1), tls(node).material().newServerEngine("", 0));

            assertThat(session.getPeerPrincipal().getName()).isEqualTo("CN=node");
        }
    }

    @Test
    void failsToStartWithMaterialThatNoClientCanUse() throws Exception {
        Path first = secret.issue();
        secret.mount(first);
        values.put("ssl.cipher.suites", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
        assertStartFails("no client could complete a handshake");
        values.remove("ssl.cipher.suites");

        Files.copy(secret.issue().resolve("tls.key"), first.resolve("tls.key"), REPLACE_EXISTING);
        assertStartFails("the private key does not match the certificate of CN=node");

        secret.mount(secret.issue("genpkey -algorithm ed25519 -aes256 -pass pass:secret", "ca", 30, LOCALHOST));
        assertStartFails("ssl.key.password is not set");
        values.put("ssl.key.password", "wrong");
        assertStartFails("check ssl.key.password");
        values.remove("listener.name.nodes.ssl.keystore.key.location");
        assertStartFails("requires ssl.keystore.key.location");
    }

    private void assertStartFails(String message) {
        assertThatThrownBy(() -> tls(node())).hasMessageContaining(message);
    }

    @Test
    void keepsTheOldMaterialUntilARenewalIsUsable() throws Exception {
        Path first = secret.issue();
        secret.mount(first);
        NodeSecurity node = node();
        ListenerTls tls = tls(node);

        Path oldKey = secret.issue();
        Files.copy(first.resolve("tls.key"), oldKey.resolve("tls.key"), REPLACE_EXISTING);
        assertRejected(node, oldKey, "does not match the certificate");
        assertRejected(node, secret.issue(EC, "other", 30, LOCALHOST), "would reject the certificate");
        assertRejected(node, secret.issueExpired(), "is valid only from");
        assertRejected(
                node, secret.issue(EC, "ca", 30, LOCALHOST + "\nextendedKeyUsage=serverAuth"), "lacks clientAuth");
        assertRejected(
                node, secret.issue(EC, "ca", 30, LOCALHOST + "\nextendedKeyUsage=clientAuth"), "lacks serverAuth");
        assertRejected(node, secret.issue(EC, "ca", 30, "subjectAltName=DNS:other"), "ssl.allow.san.changes");
        Path truncated = secret.issue();
        Files.writeString(
                truncated.resolve("ca.crt"),
                Files.readString(first.resolve("ca.crt")) + "-----BEGIN CERTIFICATE-----\nMII");
        assertRejected(node, truncated, "incomplete");

        secret.mount(secret.issue(EC, "ca", 60, LOCALHOST));
        reload(node);

        assertThat(serial(tls)).isEqualTo(9);
        assertThat(node.problems()).isEmpty();
        assertThat(gauge("renewal.rejected")).isZero();
        assertThat(gauge("certificate.expiry.seconds")).isBetween(59 * 86_400.0, 60 * 86_400.0);
    }

    @Test
    void rejectsARenewalWithoutTheAdvertisedHost() throws Exception {
        values.put("ssl.allow.san.changes", "true");
        secret.mount(secret.issue());
        NodeSecurity node = node();
        tls(node);

        assertRejected(node, secret.issue(EC, "ca", 30, "subjectAltName=DNS:other"), "advertised host localhost");
    }

    private void assertRejected(NodeSecurity node, Path version, String reason) throws Exception {
        secret.mount(version);

        assertThatThrownBy(() -> reload(node)).hasMessageContaining(reason);
        assertThat(serial(tls(node))).isOne();
        assertThat(gauge("renewal.rejected")).isOne();
        assertThat(node.problems()).singleElement().asString().contains(reason);
    }

    @Test
    void usesAChangeOnlyAfterItIsStable() throws Exception {
        secret.mount(secret.issue());
        Map<String, Object> settings = ListenerValues.of(ServerConfig.of(values).kafka(), new ListenerName("NODES"));
        try (ListenerTls tls = ListenerTls.open("NODES", TlsUse.FOR_CLIENTS, () -> settings, Clock.system())) {
            secret.mount(secret.issue());

            tls.refresh();
            assertThat(serial(tls)).isOne();
            tls.refresh();
            assertThat(serial(tls)).isEqualTo(2);
        }
    }

    @Test
    void reportsAnExpiredCertificate() throws Exception {
        secret.mount(secret.issueExpired());
        NodeSecurity node = node();
        tls(node);

        assertThat(node.problems()).singleElement().asString().contains("CN=node of listener NODES expired at");
        assertThat(gauge("certificate.expiry.seconds")).isNegative();
    }

    @Test
    @Tag("slow")
    @Tag("security")
    void readsConfigProvidersAgainAutomatically() throws Exception {
        values.remove("ssl.keystore.location");
        values.put("config.providers", "dir");
        values.put("config.providers.dir.class", "org.apache.kafka.common.config.provider.DirectoryConfigProvider");
        values.put("listener.name.nodes.ssl.keystore.key", "${dir:" + directory + ":tls.key}");
        values.put("ssl.keystore.certificate.chain", "${dir:" + directory + ":tls.crt}");
        secret.mount(secret.issue());
        ListenerTls tls = tls(node());

        secret.mount(secret.issue());

        await().atMost(Duration.ofSeconds(30)).until(() -> serial(tls) == 2);
    }

    @Test
    void warnsIfTheBrokersPrincipalIsNotASuperUser() throws Exception {
        secret.mount(secret.issue());
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        assertThat(principalWarning()).contains("as User:CN=node, which is not in super.users");
        values.put("super.users", "User:CN=node");
        assertThat(principalWarning()).isEmpty();
        values.put("ssl.client.auth", "none");
        assertThat(principalWarning()).contains("as User:ANONYMOUS");
        values.put("listener.security.protocol.map", "NODES:PLAINTEXT,CONTROLLER:SSL");
        assertThat(principalWarning()).contains("as User:ANONYMOUS");
        values.put("listener.security.protocol.map", "NODES:SASL_PLAINTEXT,CONTROLLER:SSL");
        values.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        values.put(
                "listener.name.nodes.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"b\" password=\"p\";");
        assertThat(principalWarning()).contains("as User:b,");
    }

    private String principalWarning() {
        return NodePrincipal.warning(ServerConfig.of(values), node()).orElse("");
    }
}
