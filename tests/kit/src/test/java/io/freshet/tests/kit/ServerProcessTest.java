// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerProcessTest {
    private static final String SERVE = "echo ready; while :; do sleep 0.05; done";

    @TempDir
    Path directory;

    @Test
    void requestedStopsAndKillsAreNoIncidents() {
        try (ServerProcess server =
                start("trap 'exit 0' TERM; echo '2027-01-01 10:00:00.000 WARN  [main] X: ERROR in a name'; " + SERVE)) {
            assertThat(server.stop()).isZero();
            server.launch();
            server.kill();
        }
        assertThat(Incidents.takeExcept()).isEmpty();
    }

    @Test
    void aCrashAtStartupFailsAtOnce() {
        assertThatThrownBy(() -> start("echo the cause; exit 3")).hasMessageContainingAll("did not start", "the cause");
        assertThat(Incidents.takeExcept()).singleElement().asString().contains("exited unexpectedly with code 3");
    }

    @Test
    void neitherAKillNorAnExpectedErrorHidesACrash() {
        try (ServerProcess server = start("echo 'ERROR provoked'; " + SERVE)) {
            server.handle().destroyForcibly();
            Awaitility.await().until(server::hasCrashed);
            server.kill();
        }
        assertThat(Incidents.takeExcept("provoked")).singleElement().asString().contains("exited unexpectedly");
    }

    @Test
    void aHungStopIsAnIncident() {
        try (ServerProcess server = start("trap '' TERM; " + SERVE)) {
            server.stop(Duration.ofMillis(200));
            assertThat(server.isAlive()).isFalse();
        }
        assertThatThrownBy(Incidents::requireOnly)
                .hasMessageContainingAll("did not exit within", "code 137 after SIGTERM");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-01 10:00:00.000 ERROR [main] X: failed\njava.io.IOException: the cause",
                "[2027-01-01 10:00:00,000] FATAL failed",
                "{\"level\":\"ERROR\",\"message\":\"failed\"}",
                "Exception in thread \"main\" java.lang.Error",
                "2027-01-01 10:00:00.000 WARN  [shutdown] ServerRun: The server did not shut down within 50 s",
                "Node 2 exited (process 7)"
            })
    void anErrorInTheLogIsReportedOnce(String entry) {
        try (ServerProcess server = start("echo starting; echo '" + entry + "'; " + SERVE)) {
            assertThat(Incidents.takeExcept())
                    .singleElement()
                    .asString()
                    .contains(entry, server.logFile().toString());
        }
        assertThat(Incidents.takeExcept()).isEmpty();
    }

    @Test
    void theErrorsOfAFaultAreAllowedOnlyWhileItLasts() throws IOException {
        try (ServerProcess server = start(SERVE)) {
            logFailedSeal(server, "before");
            FaultErrors.LOST_STORE.allow();
            logFailedSeal(server, "during");
            FaultErrors.end();
            logFailedSeal(server, "after");
        }
        assertThat(Incidents.takeExcept())
                .satisfiesExactly(
                        first -> assertThat(first).endsWith("before"),
                        last -> assertThat(last).endsWith("after"));
    }

    private static void logFailedSeal(ServerProcess server, String when) throws IOException {
        Files.writeString(server.logFile(), "ERROR Failed to seal " + when + "\n", StandardOpenOption.APPEND);
    }

    private ServerProcess start(String script) {
        ServerProcess server =
                new ServerProcess("", directory.resolve("server.log"), Map.of(), List.of("sh", "-c", script));
        server.launch();
        server.awaitStartup(() -> server.output().contains("ready"));
        return server;
    }
}
