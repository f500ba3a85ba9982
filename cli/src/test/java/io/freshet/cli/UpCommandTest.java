// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.command.local.Fleet;
import io.freshet.command.local.FleetNode;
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
    Path folder;

    private Fleet fleet(String... options) {
        return fleet(3, options);
    }

    private Fleet fleet(int size, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--data", folder.resolve("fleet").toString()));
        UpCommand up = new UpCommand();
        new CommandLine(up).parseArgs(all.toArray(String[]::new));
        return up.fleet(size);
    }

    /** The synchronous mirror is for a quorum of one: nodes that are told to have one do not start. */
    @Test
    void threeVotersUseTheDefaultMirrorWithTheS3Wal() throws Exception {
        for (FleetNode node : fleet("--wal", "s3").nodes()) {
            assertThat(Files.readAllLines(node.propertiesFile()))
                    .contains("wal.lanes=s3")
                    .noneMatch(line -> line.startsWith("metadata.mirror"));
        }
    }

    @Test
    void portsFollowTheGivenOnes() {
        Fleet fleet = fleet("--port", "15100", "--http-port", "15200");
        assertThat(fleet.nodes()).extracting(FleetNode::port).containsExactly(15100, 15101, 15102);
        assertThat(fleet.nodes()).extracting(FleetNode::httpPort).containsExactly(15200, 15201, 15202);
        assertThat(fleet.nodes())
                .extracting(FleetNode::controllerPort)
                .doesNotHaveDuplicates()
                .doesNotContain(15100, 15101, 15102, 15200, 15201, 15202);
    }

    @Test
    void zonesSurviveARestartAndAddedBrokersContinueInTurn() throws Exception {
        Fleet created = fleet("--zones", "a, b ,c", "--override", "num.partitions=7");
        assertThat(fleet().nodes()).extracting(FleetNode::zone).containsExactly("a", "b", "c");

        Files.writeString(
                created.node(1).propertiesFile(),
                "advertised.listeners=PLAINTEXT://one:1\n",
                StandardOpenOption.APPEND);
        Fleet grown = fleet(5);

        assertThat(grown.nodes())
                .startsWith(created.nodes().toArray(FleetNode[]::new))
                .isEqualTo(fleet(5, "--zones", "a,b,c").nodes());
        assertThat(grown.nodes()).extracting(FleetNode::zone).containsExactly("a", "b", "c", "a", "b");
        assertThat(Files.readAllLines(grown.node(5).propertiesFile()))
                .contains("zone.routing=on", "num.partitions=7", "node.id=5", "process.roles=broker")
                .noneMatch(line -> line.startsWith("advertised.listeners"));
        assertThat(grown.node(5).dataDirectory()).isDirectoryRecursivelyContaining("glob:**meta.properties");
        assertThatThrownBy(() -> fleet(5, "--zones", "a,c,b"))
                .hasMessageContaining("Node 2")
                .hasMessageContaining("is in zone b");
        assertThatThrownBy(() -> fleet(4)).hasMessageContaining("specify --brokers 5");
    }

    @Test
    void invalidZonesCreateNothing() {
        for (String zones : List.of("", "a,,b", "a,b,", "a b", "a=b", "a,A", "unknown", "a,b,c,d", "x".repeat(64))) {
            assertThatThrownBy(() -> fleet("--zones", zones)).as(zones).hasMessageStartingWith("Invalid --zones");
        }
        assertThatThrownBy(() -> fleet("--zones", "a", "--override", "broker.rack=b"))
                .hasMessageContaining("omit --override broker.rack");
        assertThat(folder.resolve("fleet")).doesNotExist();
    }

    @Test
    void portsMustNotOverlap() {
        assertThatThrownBy(() -> fleet("--port", "15100", "--http-port", "15102"))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("overlap");
        assertThat(folder.resolve("fleet")).doesNotExist();
    }
}
