// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts MirrorMaker 2 in dedicated mode, tuned for throughput, with the JVM flags of Kafka's start script.
 *
 * @param libraries the directory with its jars
 * @param source the bootstrap address of the cluster that is read
 * @param target the bootstrap address of the cluster that is written
 */
record MirrorMaker(Path libraries, Path work, String source, String target) {
    private static final String SETTINGS = """
            clusters=ALIAS,target
            ALIAS.bootstrap.servers=%s
            target.bootstrap.servers=%s
            ALIAS->target.enabled=true
            ALIAS->target.topics=%s
            replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
            tasks.max=%d
            target.producer.batch.size=262144
            target.producer.compression.type=%s
            ALIAS.consumer.receive.buffer.bytes=-1
            target.producer.send.buffer.bytes=-1
            emit.heartbeats.enabled=false
            emit.checkpoints.enabled=false
            sync.topic.acls.enabled=false
            target.plugin.discovery=service_load
            replication.factor=1
            checkpoints.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            offset.storage.replication.factor=1
            offset.storage.partitions=1
            status.storage.replication.factor=1
            status.storage.partitions=1
            config.storage.replication.factor=1
            """;

    /** @param alias names the source; with a new alias, the copy starts at the beginning of the topic */
    Process start(String alias, String topic, String codec) throws IOException {
        int tasks = Runtime.getRuntime().availableProcessors();
        Path settings = Files.writeString(
                work.resolve(alias + ".properties"),
                SETTINGS.replace("ALIAS", alias).formatted(source, target, topic, tasks, codec));
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms256m",
                "-Xmx2g",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-Dlog4j2.level=INFO",
                "-cp",
                libraries + "/*",
                "org.apache.kafka.connect.mirror.MirrorMaker",
                settings.toString(),
                "--clusters",
                "target");
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(work.resolve(alias + ".log").toFile())
                .start();
    }
}
