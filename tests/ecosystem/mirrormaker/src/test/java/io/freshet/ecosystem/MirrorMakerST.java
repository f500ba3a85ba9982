// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** MirrorMaker 2 copies a topic from Apache Kafka and another one to it, each record once, while a broker is killed. */
@Expects("Node 2 exited")
class MirrorMakerST {
    private static final List<String> REPLICATION_FACTORS = List.of(
            "replication.factor",
            "checkpoints.topic.replication.factor",
            "heartbeats.topic.replication.factor",
            "offset-syncs.topic.replication.factor",
            "offset.storage.replication.factor",
            "status.storage.replication.factor",
            "config.storage.replication.factor");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void eachRecordIsCopiedOnceInBothDirections() throws Exception {
        try (KafkaProcess kafka = KafkaProcess.start(
                        KafkaProcess.Setup.forTest(Path.of(System.getProperty("kafka.lib"))),
                        directory.resolve("kafka"),
                        Map.of());
                FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"))) {
            Topics theirs = new Topics(kafka.bootstrap());
            Topics ours = new Topics(brokers.bootstrap());
            theirs.create("numbers", 3);
            ours.create("numbers", 3);
            try (JavaProgram mirror = JavaProgram.start(
                            directory.resolve("mirror"),
                            "org.apache.kafka.connect.mirror.MirrorMaker",
                            settings(kafka, brokers));
                    Numbers inbound = Numbers.writeTo(kafka.bootstrap(), "numbers");
                    Numbers outbound = Numbers.writeTo(brokers.bootstrap(), "numbers")) {
                ours.awaitCount("kafka.numbers", 1_000);
                theirs.awaitCount("freshet.numbers", 1_000);
                brokers.kill(2);
                outbound.awaitMore(1_000);
                List<String> toOurs = inbound.stop();
                List<String> toTheirs = outbound.stop();
                mirror.requireAlive();
                ours.awaitValues("kafka.numbers", toOurs);
                theirs.awaitValues("freshet.numbers", toTheirs);
            }
        }
    }

    private static Map<String, String> settings(KafkaProcess kafka, FreshetProcess brokers) throws IOException {
        Map<String, String> settings = new HashMap<>();
        settings.put("clusters", "kafka, freshet");
        settings.put("kafka.bootstrap.servers", kafka.bootstrap());
        settings.put("freshet.bootstrap.servers", brokers.bootstrap());
        settings.put("kafka->freshet.enabled", "true");
        settings.put("freshet->kafka.enabled", "true");
        settings.put("topics", "numbers");
        settings.put("kafka.exactly.once.source.support", "enabled");
        settings.put("freshet.exactly.once.source.support", "enabled");
        settings.put("dedicated.mode.enable.internal.rest", "true");
        settings.put("listeners", "http://localhost:" + Ports.free());
        settings.put("plugin.discovery", "service_load");
        // Apache Kafka is a single broker here, and MirrorMaker asks for two or three replicas.
        REPLICATION_FACTORS.forEach(key -> settings.put(key, "1"));
        return settings;
    }
}
