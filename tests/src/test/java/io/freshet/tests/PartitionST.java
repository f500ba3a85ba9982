// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.Namespaces;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Network partitions of a cluster whose nodes have network namespaces of their own. {@link PartitionScenarios} and {@link RejoinScenarios}
 * do and assert it all, in a process enclosed in namespaces, with which everything ends.
 */
@Slow.Cluster
@RunsAlone
@LongRun
class PartitionST {
    @TempDir
    Path directory;

    @Test
    void isolatedBrokersAcknowledgeNothingAndComeBack() throws Exception {
        run(PartitionScenarios.class);
    }

    @ParameterizedTest
    @CsvSource({
        "replicated, dedicated",
        "replicated, combined",
        "s3, dedicated",
        "s3, combined",
        "express, dedicated",
        "express, combined",
        "block, dedicated",
        "block, combined"
    })
    void aBrokerReturnsFromEveryDeparture(String wal, String controllers) throws Exception {
        ForeignClients.assumeInstalled("strace (Debian package strace)", "strace", "-V");
        run(RejoinScenarios.class, wal, controllers);
    }

    private void run(Class<?> scenarios, String... options) throws Exception {
        Namespaces.Permission permission = Namespaces.query();
        if (permission instanceof Namespaces.Permission.Rejected rejected) {
            LoggerFactory.getLogger(PartitionST.class).warn(rejected.reason());
            Assumptions.abort(rejected.reason());
        }
        Namespaces namespaces = ((Namespaces.Permission.Granted) permission).namespaces();
        Process process = Enclosed.start(
                        namespaces,
                        List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"),
                        scenarios.getName(),
                        Stream.concat(
                                        Stream.of(FreshetProcess.distribution().toString(), directory.toString()),
                                        Stream.of(options))
                                .toList())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            List<String> summary = output.lines()
                    .peek(System.out::println)
                    .filter(line -> line.startsWith(PartitionScenarios.FAILURE))
                    .toList();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as("%s", summary).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
