// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.common.FreshetException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterTest {
    @TempDir
    Path directory;

    private static Properties properties(LocalClusterNode node) throws Exception {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(node.propertiesFile())) {
            properties.load(reader);
        }
        return properties;
    }

    @Test
    void whatIsCreatedIsReadAgain() {
        assertThat(LocalCluster.isIn(directory)).isFalse();
        LocalCluster created = LocalCluster.create(directory, 5, 0, Map.of());
        LocalCluster read = LocalCluster.read(directory);
        assertThat(LocalCluster.isIn(directory)).isTrue();
        assertThat(read.nodes()).isEqualTo(created.nodes());
        assertThat(read.clusterId()).isEqualTo(created.clusterId()).isNotEmpty();
        assertThat(read.bootstrap().split(",")).hasSize(5);
        assertThatThrownBy(() -> read.node(6))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("its nodes are 1 to 5");
    }

    @Test
    void theFirstThreeOfManyVoteAndAllShareAStore() throws Exception {
        LocalCluster cluster = LocalCluster.create(directory, 4, 0, Map.of("wal.s3.batch.age.max.ms", "100"));
        assertThat(cluster.voters()).extracting(LocalClusterNode::id).containsExactly(1, 2, 3);
        Set<Object> stores = new HashSet<>();
        Set<Integer> ports = new HashSet<>();
        for (LocalClusterNode node : cluster.nodes()) {
            Properties own = properties(node);
            assertThat(own.getProperty("process.roles")).isEqualTo(node.id() < 4 ? "broker,controller" : "broker");
            assertThat(own.getProperty("node.id")).isEqualTo(Integer.toString(node.id()));
            assertThat(own.getProperty("controller.quorum.bootstrap.servers").split(","))
                    .hasSize(3);
            assertThat(own.getProperty("wal.s3.batch.age.max.ms")).isEqualTo("100");
            assertThat(own.getProperty("log.dirs"))
                    .isEqualTo(node.dataDirectory().toString());
            stores.add(own.get("storage.uri"));
            ports.addAll(List.of(node.port(), node.httpPort(), node.controllerPort()));
        }
        assertThat(stores).hasSize(1);
        assertThat(ports)
                .as("all different, and none for the last one's controller")
                .hasSize(12);
    }

    @Test
    void twoVoteAsOne() {
        LocalCluster cluster = LocalCluster.create(directory, 2, 0, Map.of());
        assertThat(cluster.voters()).hasSize(1);
        assertThat(cluster.formatArguments(cluster.node(1))).contains(cluster.clusterId(), "--standalone");
        assertThat(cluster.formatArguments(cluster.node(2))).contains(cluster.clusterId(), "--no-initial-controllers");
    }

    @Test
    void threeVotersAreFormattedWithOneList() {
        LocalCluster cluster = LocalCluster.create(directory, 3, 0, Map.of());
        LocalClusterNode second = cluster.node(2);
        List<String> arguments = cluster.formatArguments(second);
        String voters = arguments.get(arguments.indexOf("--initial-controllers") + 1);
        assertThat(voters.split(","))
                .hasSize(3)
                .contains("2@localhost:" + second.controllerPort() + ":" + second.directoryId());
    }

    @Test
    void nodesMayHaveNetworksOfTheirOwn() throws Exception {
        LocalCluster created = LocalCluster.create(
                directory, 3, 19092, Map.of(), id -> new LocalClusterNode.Hosts("10.77.3." + id, "10.77.1." + id));
        assertThat(created.bootstrap()).isEqualTo("10.77.3.1:19092,10.77.3.2:19093,10.77.3.3:19094");
        LocalClusterNode second = LocalCluster.read(directory).node(2);
        assertThat(second).isEqualTo(created.node(2));
        assertThat(properties(second))
                .containsEntry(
                        "listeners", "PLAINTEXT://10.77.3.2:19093,CONTROLLER://10.77.1.2:" + second.controllerPort())
                .containsEntry("http.listener", "10.77.3.2:" + second.httpPort());
        assertThat(properties(second).getProperty("controller.quorum.bootstrap.servers"))
                .contains("10.77.1.3:" + created.node(3).controllerPort());
    }

    @Test
    void portsFollowTheFirst() {
        LocalCluster cluster = LocalCluster.create(directory, 3, 19092, Map.of());
        assertThat(cluster.bootstrap()).isEqualTo("localhost:19092,localhost:19093,localhost:19094");
    }

    @Test
    void anotherProcessIsNeverTakenForANode() throws Exception {
        LocalClusterNode node = LocalCluster.create(directory, 1, 0, Map.of()).node(1);
        NodeProcess process = new NodeProcess(node, List.of("false"), Map.of());
        assertThat(process.find()).isEmpty();
        ProcessHandle self = ProcessHandle.current();
        String begin = self.info().startInstant().orElseThrow().toString();
        Files.writeString(node.processFile(), self.pid() + " " + begin);
        assertThat(process.find()).contains(self);
        Files.writeString(node.processFile(), self.pid() + " 2001-01-01T00:00:00Z");
        assertThat(process.find()).isEmpty();
        assertThatThrownBy(process::kill)
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("Node 1 is not running");
    }

    @Test
    void aDirectoryWithoutALocalClusterIsRejected() {
        assertThatThrownBy(() -> LocalCluster.read(directory))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("freshet up --brokers");
        assertThatThrownBy(() -> LocalCluster.create(directory, 0, 0, Map.of())).isInstanceOf(FreshetException.class);
    }
}
