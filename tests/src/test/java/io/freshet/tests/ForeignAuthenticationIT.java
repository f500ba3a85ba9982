// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Non-Java clients authenticate with each mechanism, and report the cause of a failure. {@link KerberosIT} covers Kerberos. */
@Slow.Security
@Expects("The certificate CN=expired ")
class ForeignAuthenticationIT {
    private static final String THIS_HOST = "dns:localhost,ip:127.0.0.1";
    private static final List<String> LISTENERS =
            List.of("PLAINTEXT", "LOGIN", "MUTUAL", "EXPIRED", "MISNAMED", "CONTROLLER");

    @TempDir
    static Path directory;

    private static Certificates certificates;
    private static TokenIssuer issuer;
    private static Path clientKey;
    private static EmbeddedServer server;

    /** @param response a pattern that each client's output must match */
    private record Authentication(String name, String listener, Map<String, String> secrets, String response) {
        Map<String, String> settings() {
            Map<String, String> settings = new HashMap<>(secrets);
            settings.put("name", name);
            settings.put("address", address(listener));
            settings.put("protocol", secrets.containsKey("mechanism") ? "SASL_SSL" : "SSL");
            settings.put("ca", certificates.trusted().toString());
            return settings;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        certificates = new Certificates(directory.resolve("keys"));
        clientKey = certificates.asPem(certificates.issue("client.p12", "CN=erin", THIS_HOST, -1, 365));
        issuer = new TokenIssuer();
        server = EmbeddedServer.start(directory.resolve("data"), serverSettings());
        new Clients(address("PLAINTEXT")).createTopic("logins", 1, Map.of());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address("PLAINTEXT")))) {
            for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                                "erin", new ScramCredentialInfo(mechanism, 4096), "secret")))
                        .all()
                        .get();
            }
        }
    }

    private static Map<String, String> serverSettings() throws Exception {
        Path issuerKeys = directory.resolve("issuer.json");
        System.setProperty(TokenIssuer.ALLOWED_URLS, issuerKeys.toUri().toString());
        Map<String, String> values = new HashMap<>(issuer.trustedBy("login", issuerKeys));
        values.put(
                "listeners",
                LISTENERS.stream().map(name -> name + "://127.0.0.1:0").collect(Collectors.joining(",")));
        values.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,LOGIN:SASL_SSL,MUTUAL:SSL,EXPIRED:SSL,MISNAMED:SSL,CONTROLLER:PLAINTEXT");
        values.put("listener.name.login.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
        values.put(
                "listener.name.login.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_erin=secret user_guest=secret;");
        values.put("ssl.keystore.type", "PKCS12");
        values.put("ssl.keystore.password", Certificates.PASSWORD);
        values.put("ssl.keystore.location", serverKey("server", THIS_HOST, 365));
        values.put("listener.name.expired.ssl.keystore.location", serverKey("expired", THIS_HOST, 1));
        values.put("listener.name.misnamed.ssl.keystore.location", serverKey("misnamed", "dns:other.example", 365));
        values.put("listener.name.mutual.ssl.client.auth", "required");
        values.put("ssl.truststore.type", "PEM");
        values.put("ssl.truststore.location", certificates.trusted().toString());
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        values.put("super.users", "User:ANONYMOUS;User:erin;User:CN=erin");
        return values;
    }

    /** Valid for {@code days} since the day before yesterday. */
    private static String serverKey(String name, String hosts, int days) throws Exception {
        return certificates.issue(name + ".p12", "CN=" + name, hosts, -2, days).toString();
    }

    private static String address(String listener) {
        return server.bootstrap().split(",")[LISTENERS.indexOf(listener)];
    }

    @AfterAll
    static void stop() {
        System.clearProperty(TokenIssuer.ALLOWED_URLS);
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"librdkafka", "kafka-python"})
    void python(String client) throws Exception {
        assertResponses(
                ForeignClients.recentPython(),
                ForeignClients.SCRIPTS.resolve("logins.py").toString(),
                client);
    }

    @Test
    void kafkajs() throws Exception {
        assertResponses("node", ForeignClients.kafkajs("logins.js").toString());
    }

    private static void assertResponses(String... program) throws Exception {
        List<Authentication> authentications = List.of(
                new Authentication("PLAIN", "LOGIN", password("PLAIN", "erin", "secret"), "written"),
                new Authentication("SCRAM-SHA-256", "LOGIN", password("SCRAM-SHA-256", "erin", "secret"), "written"),
                new Authentication("SCRAM-SHA-512", "LOGIN", password("SCRAM-SHA-512", "erin", "secret"), "written"),
                new Authentication(
                        "OAUTHBEARER", "LOGIN", Map.of("mechanism", "OAUTHBEARER", "token", issuer.token()), "written"),
                new Authentication("certificate", "MUTUAL", Map.of("key", clientKey.toString()), "written"),
                new Authentication(
                        "wrong password", "LOGIN", password("PLAIN", "erin", "guess"), "Authentication ?failed"),
                new Authentication(
                        "missing right", "LOGIN", password("PLAIN", "guest", "secret"), "authorization ?failed"),
                new Authentication(
                        "expired certificate", "EXPIRED", Map.of(), "certificate (has expired|verify failed)"),
                new Authentication(
                        "unknown host name", "MISNAMED", Map.of(), "does not match|certificate verify failed"));
        List<String> command = new ArrayList<>(List.of(program));
        command.add(new ObjectMapper()
                .writeValueAsString(
                        authentications.stream().map(Authentication::settings).toList()));

        String reported = ForeignClients.run(command.toArray(String[]::new));

        authentications.forEach(authentication -> assertThat(reported)
                .containsPattern("(?im)^" + authentication.name() + ": .*(" + authentication.response() + ")"));
        assertThat(server.text("/metrics"))
                .containsPattern("freshet_network_logins_total.outcome=.accepted.. [1-9]")
                .containsPattern("freshet_network_logins_total.outcome=.refused.. [1-9]");
    }

    private static Map<String, String> password(String mechanism, String user, String password) {
        return Map.of("mechanism", mechanism, "user", user, "password", password);
    }
}
