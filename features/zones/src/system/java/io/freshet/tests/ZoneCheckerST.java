// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.nemesis.CheckerMain;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code freshet-check --zones a,b,c} finds nothing in zone readers and relays, and finds a bug that is planted in either. {@code
 * -Dfreshet.check.seconds} (60) is the length of the run without bugs, and {@code -Dfreshet.seed} selects its faults.
 */
@Slow.Zones
@RunsAlone
class ZoneCheckerST {
    private static final String SOURCES = "features/zones/src/main/java/io/freshet/zones/";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void clientsOfReadersAndRelaysSeeNoAnomaly() throws Exception {
        Command run = check(
                "kill,controller,pause,restart,move,store,zone,routing",
                Integer.getInteger("freshet.check.seconds", 60));

        assertThat(run.code())
                .as("see the output, and the logs in " + directory)
                .isZero();
        assertThat(run.output()).contains("loss of zone", "all clients are served in their zones within");
    }

    @Test
    @LongRun
    void findsAReaderThatOmitsAbortedTransactions() throws Exception {
        new PlantedBug(
                        SOURCES + "read/OwnedPartition.java",
                        "return partition.abortedTransactions(fromOffset, toOffset);",
                        "return CompletableFuture.completedFuture(List.of());")
                .compileInto(directory.resolve("planted"));

        Command run = check("move", 10);

        assertThat(run.code()).isOne();
        assertThat(run.output()).contains("\naborted-read: ");
    }

    @Test
    @LongRun
    void findsARelayThatAcknowledgesWhatTheOwnerNeverGot() throws Exception {
        new PlantedBug(SOURCES + "relay/RelayedResponses.java", "? Errors.NOT_LEADER_OR_FOLLOWER", "? Errors.NONE")
                .compileInto(directory.resolve("planted"));

        // The bug needs a write that is relayed after the session with a killed owner has failed, and before the
        // owner is fenced. Revocation usually fences it first. Without revocation, that takes a session timeout.
        Command run = check("zone", 1, "--override", "broker.session.revocation.enable=false");

        assertThat(run.code()).isOne();
        assertThat(run.output()).containsAnyOf("\nlost-write: ", "\nunseen: ");
    }

    private Command check(String faults, int seconds, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-Dlog4j2.configurationFile=check-log4j2.properties",
                "-cp",
                System.getProperty("java.class.path"),
                CheckerMain.class.getName(),
                "--override",
                "broker.session.timeout.ms=6000"));
        command.addAll(List.of(arguments));
        Map.of(
                        "--distribution",
                        FreshetProcess.distribution(),
                        "--work",
                        directory.resolve("work"),
                        "--zones",
                        "a,b,c",
                        "--nemesis",
                        faults,
                        "--seconds",
                        seconds,
                        "--rate",
                        400,
                        "--seed",
                        Long.getLong("freshet.seed", System.nanoTime()),
                        "--override",
                        "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000")
                .forEach((option, value) -> command.addAll(List.of(option, value.toString())));
        // CLASSPATH disables the class archive of the nodes.
        Path planted = directory.resolve("planted");
        Map<String, String> environment = Files.exists(planted) ? Map.of("CLASSPATH", planted.toString()) : Map.of();
        Command run = Command.exec(seconds + 900, environment, command);
        System.out.println(run.output());
        System.out.println(run.errors());
        return run;
    }
}
