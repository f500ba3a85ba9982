// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.freshet.command.local.LocalClusterNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterRunnerTest {
    @TempDir
    Path directory;

    private final AtomicInteger failingProbes = new AtomicInteger();
    private final StringWriter out = new StringWriter();
    private HttpServer probes;

    @BeforeEach
    void serveProbes() throws IOException {
        probes = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        probes.createContext("/readyz", exchange -> {
            exchange.sendResponseHeaders(failingProbes.getAndDecrement() > 0 ? 503 : 200, -1);
            exchange.close();
        });
        probes.start();
    }

    @AfterEach
    void stopProbes() {
        probes.stop(0);
    }

    @Test
    void suggestedCommandsQuoteTheDirectory() {
        assertThat(LocalClusterRunner.shellWord("/data/node-1")).isEqualTo("/data/node-1");
        assertThat(LocalClusterRunner.shellWord("/Ann's clone/$x")).isEqualTo("'/Ann'\\''s clone/$x'");
    }

    @Test
    void aNodeThatIsStillStartingIsReportedAndAwaited() throws Exception {
        failingProbes.set(1);

        LocalClusterRunner.awaitReady(List.of(running(1)), Duration.ZERO, new PrintWriter(out));

        assertThat(out.toString()).startsWith("Node 1 is still starting; see ");
    }

    @Test
    void theExitOfANodeIsNoticedWhileAnotherWaitsForIt() throws Exception {
        failingProbes.set(10);
        List<NodeProcess> nodes = List.of(running(1), exited(2));

        assertThatThrownBy(() -> LocalClusterRunner.awaitReady(nodes, Duration.ofMinutes(1), new PrintWriter(out)))
                .hasMessageContaining("Node 2 did not start");
    }

    private NodeProcess exited(int id) throws IOException {
        Path own = Files.createDirectory(directory.resolve("node-" + id));
        LocalClusterNode.Hosts hosts = new LocalClusterNode.Hosts("127.0.0.1", "127.0.0.1");
        LocalClusterNode node = new LocalClusterNode(
                id, own, true, Uuid.ONE_UUID, hosts, 0, 0, probes.getAddress().getPort());
        return new NodeProcess(node, List.of("false"), Map.of());
    }

    /** This JVM stands in for the node's process. */
    private NodeProcess running(int id) throws IOException {
        NodeProcess process = exited(id);
        ProcessHandle self = ProcessHandle.current();
        Files.writeString(
                process.node().processFile(),
                self.pid() + " " + self.info().startInstant().orElseThrow());
        return process;
    }
}
