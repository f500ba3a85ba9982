// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.Namespaces;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The kernel counts the bytes between three zones while clients write and read in each. {@link ZoneTraffic} and {@link ZoneCopies} run
 * the phases in a process that is enclosed in namespaces. {@code -Dfreshet.zones.seconds} (10) is the length of a phase.
 */
@LongRun
@Slow.Zones
@RunsAlone
class ZoneTrafficST {
    static final String PYTHON = "/usr/bin/python3";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void recordsStayInTheirZonesAndTheMetricAgreesWithTheKernel() throws Exception {
        ForeignClients.assumeInstalled("python3-confluent-kafka", PYTHON, "-c", "import confluent_kafka");
        ForeignClients.kafkajs("zones.js");
        run(ZoneTraffic.class);
    }

    @Test
    void theReplicatedWalSendsOneCopyAcrossZonesOrTwoForZoneReaders() throws Exception {
        run(ZoneCopies.class, ZoneCopies.Setup.DEFAULT.name());
    }

    @Test
    void withThreeCopiesTwoCrossZones() throws Exception {
        run(ZoneCopies.class, ZoneCopies.Setup.THREE_COPIES.name());
    }

    @Test
    void kafkaSendsTwoCopiesAcrossZones() throws Exception {
        run(ZoneCopies.class, ZoneCopies.Setup.KAFKA.name());
    }

    private void run(Class<?> main, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                FreshetProcess.distribution().toString(),
                directory.toString(),
                System.getProperty("freshet.zones.seconds", "10")));
        arguments.addAll(List.of(more));
        Namespaces.Permission permission = Namespaces.query();
        if (permission instanceof Namespaces.Permission.Rejected rejected) {
            Assumptions.abort(rejected.reason());
        }
        Process process = Enclosed.start(
                        ((Namespaces.Permission.Granted) permission).namespaces(),
                        List.of("-Xmx768m", "-XX:TieredStopAtLevel=1"),
                        main.getName(),
                        arguments)
                .redirectErrorStream(true)
                .start();
        try {
            process.inputReader(UTF_8).lines().forEach(System.out::println);
            assertThat(process.waitFor())
                    .as("see the output, and the logs in " + directory)
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
