// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static io.freshet.tests.ForeignClients.SCRIPTS;
import static io.freshet.tests.ForeignClients.assumeInstalled;
import static io.freshet.tests.ForeignClients.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests non-Java clients over TLS. librdkafka authenticates with PLAIN, because before 2.6.1 its SCRAM duplicates part of the nonce, which
 * the SASL server of Kafka 4 rejects.
 */
@Slow.Security
class SecuredForeignClientsIT {
    private static final String USER = "dora";

    @TempDir
    static Path directory;

    private static Certificates certificates;
    private static EmbeddedServer server;

    @BeforeAll
    static void start() throws Exception {
        certificates = new Certificates(directory.resolve("keys"));
        Path keys = certificates.issue("server.p12", "CN=server", "dns:localhost,ip:127.0.0.1", -1, 365);
        Map<String, String> values = new HashMap<>();
        values.put("listeners", "PLAINTEXT://127.0.0.1:0,SECURE://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL,CONTROLLER:PLAINTEXT");
        values.put("listener.name.secure.sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN");
        values.put(
                "listener.name.secure.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_" + USER + "=\""
                        + Certificates.PASSWORD + "\";");
        values.put("listener.name.secure.ssl.keystore.type", "PKCS12");
        values.put("listener.name.secure.ssl.keystore.location", keys.toString());
        values.put("listener.name.secure.ssl.keystore.password", Certificates.PASSWORD);
        server = EmbeddedServer.start(directory.resolve("data"), values);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address(0)))) {
            ScramCredentialInfo credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion(USER, credential, Certificates.PASSWORD)))
                    .all()
                    .get();
        }
    }

    private static String address(int listener) {
        return server.bootstrap().split(",")[listener];
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void confluentKafkaPython() throws Exception {
        assumeInstalled(
                "confluent-kafka (Debian package python3-confluent-kafka)",
                "/usr/bin/python3",
                "-c",
                "import confluent_kafka");
        assertPasses("confluent-kafka-python passed", "/usr/bin/python3", SCRIPTS.resolve("secured.py"));
    }

    @Test
    void kafkajs() throws Exception {

        assertPasses("kafkajs passed", "node", ForeignClients.kafkajs("secured.js"));
    }

    private static void assertPasses(String word, String interpreter, Path script) throws Exception {
        assertThat(run(
                        interpreter,
                        script.toString(),
                        address(1),
                        certificates.trusted().toString(),
                        USER,
                        Certificates.PASSWORD))
                .contains(word);
    }
}
