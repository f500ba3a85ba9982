// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static io.freshet.tests.ForeignClients.SCRIPTS;
import static io.freshet.tests.ForeignClients.assumeInstalled;
import static io.freshet.tests.ForeignClients.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs non-Java clients as their users do, with the scripts in tests/clients. A client that is not installed is reported as skipped, with
 * the package to install. CI installs all of them and fails on skips.
 */
@Slow.Tools
class ForeignClientsIT {
    @TempDir
    static Path directory;

    private static FreshetProcess server;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        server = FreshetProcess.start(
                directory.resolve("data"),
                "--override=storage.upload.interval.ms=1000",
                "--override=group.initial.rebalance.delay.ms=0");
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void kcat() throws Exception {
        assumeInstalled("kcat (Debian package kcat)", "kcat", "-V");
        assertThat(run(SCRIPTS.resolve("kcat.sh").toString(), server.bootstrap()))
                .contains("kcat passed");
    }

    @Test
    void confluentKafkaPython() throws Exception {
        assumeInstalled(
                "confluent-kafka (Debian package python3-confluent-kafka)",
                "/usr/bin/python3",
                "-c",
                "import confluent_kafka");
        assertThat(run("/usr/bin/python3", SCRIPTS.resolve("confluent.py").toString(), server.bootstrap()))
                .contains("confluent-kafka-python passed");
    }

    @Test
    void kafkaPython() throws Exception {
        assumeInstalled(
                "kafka-python (Debian packages python3-kafka python3-snappy python3-lz4 python3-zstandard)",
                "/usr/bin/python3",
                "-c",
                "import kafka, snappy, lz4, zstandard");
        assertThat(run("/usr/bin/python3", SCRIPTS.resolve("kafka_python.py").toString(), server.bootstrap()))
                .contains("kafka-python passed");
    }

    @Test
    void transactionsOfKafkaPython() throws Exception {
        assertThat(run(
                        ForeignClients.recentPython(),
                        SCRIPTS.resolve("kafka_python_transactions.py").toString(),
                        server.bootstrap()))
                .contains("kafka-python passed");
    }

    @Test
    void kafkajs() throws Exception {

        assertThat(run("node", ForeignClients.kafkajs("check.js").toString(), server.bootstrap()))
                .contains("kafkajs passed");
    }
}
