// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients authenticate with Kerberos, and get the permissions of the name that the rules map their principal to. */
@Tag("kerberos")
@Slow.Security
class KerberosIT {
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule required";
    private static final String CONFIGURATION = "java.security.krb5.conf";

    @TempDir
    static Path directory;

    private static KerberosRealm realm;
    private static EmbeddedServer server;

    @BeforeAll
    static void start() throws Exception {
        KerberosRealm.assumeInstalled();
        realm = KerberosRealm.start(directory.resolve("realm"));
        System.setProperty(CONFIGURATION, realm.configuration().toString());
        Map<String, String> values = new HashMap<>();
        values.put("listeners", "PLAINTEXT://127.0.0.1:0,KERBEROS://localhost:0,CONTROLLER://127.0.0.1:0");
        values.put(
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,KERBEROS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put("listener.name.kerberos.sasl.enabled.mechanisms", "GSSAPI");
        values.put("listener.name.kerberos.gssapi.sasl.jaas.config", login("kafka/localhost"));
        values.put("sasl.kerberos.service.name", "kafka");
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        values.put("super.users", "User:ANONYMOUS;User:alice;User:erin");
        server = EmbeddedServer.start(directory.resolve("data"), values);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
        if (realm != null) {
            realm.close();
        }
        System.clearProperty(CONFIGURATION);
    }

    private static String login(String principal) throws Exception {
        return login(principal, realm.newKey(principal));
    }

    private static String login(String principal, Path key) {
        return MODULE + " useKeyTab=true storeKey=true keyTab=\"" + key + "\" principal=\"" + principal + "@"
                + KerberosRealm.NAME + "\";";
    }

    private static Admin client(String authentication) {
        return Admin.create(Map.of(
                "bootstrap.servers", server.bootstrap().split(",")[1],
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "GSSAPI",
                "sasl.kerberos.service.name", "kafka",
                "sasl.jaas.config", authentication));
    }

    @Test
    void principalsGetThePermissionsOfTheirNames() throws Exception {
        NewTopic topic = new NewTopic("orders", 1, (short) 1);
        try (Admin bob = client(login("bob"))) {
            assertThatThrownBy(() -> bob.createTopics(List.of(topic)).all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        try (Admin alice = client(login("alice"))) {
            alice.createTopics(List.of(topic)).all().get();
            assertThat(alice.listTopics().names().get()).contains("orders");
        }
    }

    @Test
    void aServerWithoutAKeyExplainsHowToConfigureOne() {
        Map<String, String> values = new HashMap<>();
        values.put("listeners", "KERBEROS://localhost:0,CONTROLLER://127.0.0.1:0");
        values.put("listener.security.protocol.map", "KERBEROS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put("listener.name.kerberos.sasl.enabled.mechanisms", "GSSAPI");
        assertThatThrownBy(() ->
                        EmbeddedServer.start(directory.resolve("other"), values).close())
                .hasMessageContainingAll("Listener KERBEROS", "listener.name.kerberos.gssapi.sasl.jaas.config=");
    }

    @Test
    void librdkafka() throws Exception {
        ForeignClients.assumeInstalled("kcat (Debian package kcat)", "kcat", "-V");
        Path key = realm.newKey("dave");
        Command listed = Command.exec(
                60,
                realm.environment(),
                List.of(
                        "kcat",
                        "-L",
                        "-b",
                        server.bootstrap().split(",")[1],
                        "-X",
                        "security.protocol=SASL_PLAINTEXT",
                        "-X",
                        "sasl.mechanisms=GSSAPI",
                        "-X",
                        "sasl.kerberos.service.name=kafka",
                        "-X",
                        "sasl.kerberos.keytab=" + key,
                        "-X",
                        "sasl.kerberos.principal=dave"));
        assertThat(listed.code()).as(listed.errors()).isZero();
        assertThat(listed.output()).contains("1 brokers:");
    }

    @Test
    void kafkaPython() throws Exception {
        Map<String, String> environment = new HashMap<>(realm.environment());
        environment.put("KRB5_CLIENT_KTNAME", realm.newKey("erin").toString());
        environment.put("KRB5CCNAME", "MEMORY:erin");
        String authentications = new ObjectMapper()
                .writeValueAsString(List.of(Map.of(
                        "name",
                        "erin",
                        "address",
                        server.bootstrap().split(",")[1],
                        "protocol",
                        "SASL_PLAINTEXT",
                        "mechanism",
                        "GSSAPI")));
        Command written = Command.exec(
                60,
                environment,
                List.of(
                        ForeignClients.recentPython(),
                        ForeignClients.SCRIPTS.resolve("logins.py").toString(),
                        "kafka-python",
                        authentications));
        assertThat(written.output()).as(written.errors()).contains("erin: written");
    }
}
