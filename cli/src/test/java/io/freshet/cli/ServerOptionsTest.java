// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.config.ServerConfig;
import io.freshet.recovery.AutoFormat;
import io.freshet.recovery.AutoFormat.RestoreMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ServerOptionsTest {
    @Test
    void noSettingsGiveOneBrokerAtLocalhost() {
        ServerConfig config = config("", "--from-env");

        assertThat(config.nodeId()).isEqualTo(1);
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/var/lib/freshet"));
        assertThat(config.values())
                .containsEntry("listeners", "PLAINTEXT://:9092,CONTROLLER://localhost:9093")
                .containsEntry("advertised.listeners", "PLAINTEXT://localhost:9092")
                .containsEntry("http.listener", ":8080");
    }

    @Test
    void configuredListenersDoNotExposeHttp() {
        ServerConfig config =
                config("KAFKA_LISTENERS=PLAINTEXT://localhost:1,CONTROLLER://:2 KAFKA_LOG_DIR=/a", "--from-env");

        assertThat(config.isHttpForThisMachine()).isTrue();
        assertThat(config.quorum().bootstrapServers()).containsExactly("localhost:2");
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/a"));
    }

    @Test
    void aNodeOfALargerClusterNeedsAnId() {
        String controller =
                "KAFKA_PROCESS_ROLES=controller KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:1,localhost:2";

        assertThatThrownBy(() -> config(controller, "--from-env")).hasMessageContaining("node.id");
        assertThat(config(
                                controller + " HOSTNAME=c-2",
                                "--from-env",
                                "--format-if-empty",
                                "--node-id-from-hostname",
                                "100")
                        .values())
                .containsEntry("node.id", "102")
                .containsEntry("listeners", "CONTROLLER://:9093")
                .containsEntry("controller.quorum.auto.join.enable", "true");
    }

    @Test
    void aDirectoryThatMayBeEphemeralIsOfferedOnlyOnRequest() {
        assertThat(config("", "--from-env").values()).doesNotContainKey("wal.replica.enable");
        assertThat(config("", "--from-env", "--format-if-empty").values()).containsEntry("wal.replica.enable", "false");
        assertThat(config("FRESHET_WAL_REPLICA_ENABLE=true", "--from-env", "--format-if-empty")
                        .values())
                .containsEntry("wal.replica.enable", "true");
    }

    @Test
    void namesAreTranslatedAsInTheImages() {
        assertThat(keys("KAFKA_A_B__C___D=1 KAFKA_CFG_LISTENER_NAME_SASL_SSL_PLAIN_X=1 FRESHET_STORAGE_URI=x"))
                .containsOnlyKeys("a.b_c-d", "listener.name.sasl_ssl.plain.x", "storage.uri");
    }

    @Test
    void variablesOfScriptsServicesAndProvidersAreNotSettings() {
        assertThat(
                        keys(
                                "KAFKA_OPTS=a KAFKA_HEAP_OPTS=a KAFKA_LOG4J_LOGGERS=a FRESHET_LOG_FORMAT=json FRESHET_VERSION=1"
                                        + " KAFKA_CLUSTER_ID=a KAFKA_PORT=tcp://10.0.0.1:9092 KAFKA_PORT_9092_TCP_ADDR=a KAFKA_SERVICE_PORT=1"
                                        + " FRESHET_SERVICE_HOST=a FRESHET_HTTP_SERVICE_PORT_WEB=1 FRESHET_HTTP_PORT_80_TCP=a KAFKA_=a PATH=a"
                                        + " KAFKA_PASSWORD=secret KAFKA_SSL_KEY_PASSWORD=${env:KAFKA_PASSWORD} KAFKA_SASL_KERBEROS_SERVICE_NAME=a"))
                .containsOnlyKeys("ssl.key.password", "sasl.kerberos.service.name");
    }

    @Test
    void laterSourcesOverrideEarlierOnes(@TempDir Path temp) throws IOException {
        String file = Files.writeString(
                        temp.resolve("server.properties"), Files.readString(Path.of("../config/server.properties")))
                .toString();
        String apache = "KAFKA_NUM_PARTITIONS=2";
        String bitnami = apache + " KAFKA_CFG_NUM_PARTITIONS=3";
        String own = bitnami + " FRESHET_NUM_PARTITIONS=4";

        assertThat(List.of(
                        config(own, file),
                        config(apache, file, "--from-env"),
                        config(bitnami, file, "--from-env"),
                        config(own, file, "--from-env"),
                        config(own, file, "--from-env", "--override", "num.partitions=5")))
                .extracting(config -> config.values().get("num.partitions"))
                .containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void aMisspelledVariableIsReportedWithoutItsValue() {
        assertThatThrownBy(() -> config("KAFKA_SSL_KEYSTORE_PASWORD=hunter2", "--from-env"))
                .hasMessageContaining("KAFKA_SSL_KEYSTORE_PASWORD")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void backslashesAreEscapesOnlyInTheVariablesOfTheKafkaImages() {
        String value = "a \\\n   b\nc\\nd\\\\\ne\n";
        ServerEnvironment environment =
                new ServerEnvironment(Map.of("KAFKA_A", value, "FRESHET_A", value, "KAFKA_B", "\\uhunter2"));

        assertThat(environment.setting("KAFKA_A")).isEqualTo("a b\nc\nd\\\ne");
        assertThat(environment.setting("FRESHET_A")).isEqualTo(value.strip());
        assertThatThrownBy(() -> environment.setting("KAFKA_B"))
                .hasMessageContaining("KAFKA_B")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void bitnamisVariableForClientCertificatesIsNotIgnored() {
        assertThatThrownBy(() -> config("KAFKA_TLS_CLIENT_AUTH=required", "--from-env"))
                .hasMessageContainingAll("KAFKA_TLS_CLIENT_AUTH", "ssl.client.auth");
    }

    @Test
    void anEmptyRackIsNoRack() {
        assertThat(config("KAFKA_BROKER_RACK=", "--from-env").kafka().rack()).isEmpty();
        assertThat(config("KAFKA_BROKER_RACK=a", "--from-env").kafka().rack()).contains("a");
    }

    @Test
    void theOrdinalEndsTheFirstLabel() {
        assertThat(environment("HOSTNAME=k8s-broker-12.zone1.example").nodeId(1))
                .isEqualTo(13);
        assertThatThrownBy(() -> environment("HOSTNAME=broker.zone1").nodeId(0))
                .hasMessageContaining("ends in a number");
        for (String host : List.of("3f2a9c1b7d42", "b-12345678901")) {
            assertThatThrownBy(() -> environment("HOSTNAME=" + host).nodeId(0)).hasMessageContaining(host);
        }
        assertThatThrownBy(() -> environment("HOSTNAME=b-0").nodeId(-1)).hasMessageContaining("invalid node ID");
    }

    @Test
    void formattingReadsTheClusterIdAndTheRestoreMode() {
        ServerOptions options = options("--from-env", "--format-if-empty");

        assertThat(options.formatting(
                        environment("KAFKA_KRAFT_CLUSTER_ID=abc FRESHET_RESTORE_FROM_MIRROR=Accept-Loss")))
                .contains(new AutoFormat.Options(Optional.of("abc"), RestoreMode.ACCEPT_LOSS));
        assertThatThrownBy(() -> options.formatting(environment("CLUSTER_ID=a KAFKA_CLUSTER_ID=b")))
                .hasMessageContaining("different cluster IDs");
        assertThatThrownBy(() -> options.formatting(environment("FRESHET_RESTORE_FROM_MIRROR=maybe")))
                .hasMessageContaining("use true, accept-loss or false");
        assertThatThrownBy(() -> options("--restore-from-mirror").formatting(environment("")))
                .hasMessageContaining("requires --format-if-empty");
    }

    private static ServerConfig config(String variables, String... arguments) {
        return options(arguments).config(environment(variables), new ImageConventions(Path.of("/nonexistent")));
    }

    private static ServerOptions options(String... arguments) {
        return CommandLine.populateCommand(new ServerOptions(), arguments);
    }

    private static Map<String, String> keys(String variables) {
        return environment(variables).variablesByKey(List.of());
    }

    /** @param variables {@code NAME=value} pairs, separated by spaces */
    private static ServerEnvironment environment(String variables) {
        Map<String, String> values = new HashMap<>();
        for (String variable : variables.split(" ", -1)) {
            int equals = variable.indexOf('=');
            if (equals > 0) {
                values.put(variable.substring(0, equals), variable.substring(equals + 1));
            }
        }
        return new ServerEnvironment(values);
    }
}
