// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.Namespaces;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The kernel counts the bytes between three zones while Java, librdkafka and kafkajs clients write and read in each. {@link ZoneTraffic} runs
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
        Namespaces.Permission permission = Namespaces.query();
        if (permission instanceof Namespaces.Permission.Rejected rejected) {
            Assumptions.abort(rejected.reason());
        }
        Process process = Enclosed.start(
                        ((Namespaces.Permission.Granted) permission).namespaces(),
                        List.of("-Xmx768m", "-XX:TieredStopAtLevel=1"),
                        ZoneTraffic.class.getName(),
                        List.of(
                                FreshetProcess.distribution().toString(),
                                directory.toString(),
                                System.getProperty("freshet.zones.seconds", "10")))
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
