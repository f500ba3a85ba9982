// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.common.FreshetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What {@code freshet up --brokers N} makes of the other options. */
class UpCommandTest {
    @TempDir
    Path directory;

    private LocalCluster cluster(String... options) {
        return cluster(3, options);
    }

    private LocalCluster cluster(int size, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--data", directory.resolve("fleet").toString()));
        UpCommand up = new UpCommand();
        new CommandLine(up).parseArgs(all.toArray(String[]::new));
        return up.cluster(size);
    }

    /** The synchronous mirror requires a single-voter quorum, so these nodes would not start with it. */
    @Test
    void threeVotersUseTheDefaultMirrorWithTheS3Wal() throws Exception {
        for (LocalClusterNode node : cluster("--wal", "s3").nodes()) {
            assertThat(Files.readAllLines(node.propertiesFile()))
                    .contains("wal.lanes=s3")
                    .noneMatch(line -> line.startsWith("metadata.mirror"));
        }
    }

    @Test
    void theReplicatedWalNeedsThreeBrokers() throws Exception {
        UpCommand up = new UpCommand();
        new CommandLine(up).parseArgs("--wal", "replicated", "--brokers", "2", "--data", directory.toString());
        assertThatThrownBy(up::call).hasMessageContaining("specify --brokers 3");

        assertThat(Files.readAllLines(cluster("--wal", "replicated").node(1).propertiesFile()))
                .contains("wal.lane=replicated", "wal.lanes=replicated,s3");
    }

    @Test
    void portsFollowTheGivenOnes() {
        LocalCluster cluster = cluster("--port", "15100", "--http-port", "15200");
        assertThat(cluster.nodes()).extracting(LocalClusterNode::port).containsExactly(15100, 15101, 15102);
        assertThat(cluster.nodes()).extracting(LocalClusterNode::httpPort).containsExactly(15200, 15201, 15202);
        assertThat(cluster.nodes())
                .extracting(LocalClusterNode::controllerPort)
                .doesNotHaveDuplicates()
                .doesNotContain(15100, 15101, 15102, 15200, 15201, 15202);
    }

    @Test
    void zonesSurviveARestartAndAddedBrokersContinueInTurn() throws Exception {
        LocalCluster created = cluster("--zones", "a, b ,c", "--override", "num.partitions=7");
        assertThat(cluster().nodes()).extracting(LocalClusterNode::zone).containsExactly("a", "b", "c");

        Files.writeString(
                created.node(1).propertiesFile(),
                "advertised.listeners=PLAINTEXT://one:1\n",
                StandardOpenOption.APPEND);
        LocalCluster grown = cluster(5);

        assertThat(grown.nodes())
                .startsWith(created.nodes().toArray(LocalClusterNode[]::new))
                .isEqualTo(cluster(5, "--zones", "a,b,c").nodes());
        assertThat(grown.nodes()).extracting(LocalClusterNode::zone).containsExactly("a", "b", "c", "a", "b");
        assertThat(Files.readAllLines(grown.node(5).propertiesFile()))
                .contains("zone.routing=on", "num.partitions=7", "node.id=5", "process.roles=broker")
                .noneMatch(line -> line.startsWith("advertised.listeners"));
        assertThat(grown.node(5).dataDirectory()).isDirectoryRecursivelyContaining("glob:**meta.properties");
        assertThatThrownBy(() -> cluster(5, "--zones", "a,c,b"))
                .hasMessageContaining("Node 2")
                .hasMessageContaining("is in zone b");
        assertThatThrownBy(() -> cluster(4)).hasMessageContaining("specify --brokers 5");
    }

    @Test
    void invalidZonesCreateNothing() {
        for (String zones : List.of("", "a,,b", "a,b,", "a b", "a=b", "a,A", "unknown", "a,b,c,d", "x".repeat(64))) {
            assertThatThrownBy(() -> cluster("--zones", zones)).as(zones).hasMessageStartingWith("Invalid --zones");
        }
        assertThatThrownBy(() -> cluster("--zones", "a", "--override", "broker.rack=b"))
                .hasMessageContaining("omit --override broker.rack");
        assertThat(directory.resolve("fleet")).doesNotExist();
    }

    @Test
    void portsMustNotOverlap() {
        assertThatThrownBy(() -> cluster("--port", "15100", "--http-port", "15102"))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("overlap");
        assertThat(directory.resolve("fleet")).doesNotExist();
    }
}
