// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job copies a topic exactly once. A broker is killed; then the job is broken off and begins again at its last checkpoint. */
@Expects("Node 2 exited")
class FlinkST {
    @TempDir
    Path directory;

    @Test
    void eachRecordIsCopiedOnce() throws Exception {
        try (FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"))) {
            Topics topics = new Topics(brokers.bootstrap());
            topics.create("in", 3);
            topics.create("out", 3);
            try (Numbers numbers = Numbers.writeTo(brokers.bootstrap(), "in")) {
                JobClient first = copy(brokers.bootstrap(), Optional.empty());
                topics.awaitCount("out", 1_000);
                brokers.kill(2);
                numbers.awaitMore(1_000);
                int before = topics.values("out").size();
                topics.awaitCount("out", before + 1_000);
                cancel(first);
                JobClient second = copy(brokers.bootstrap(), Optional.of(lastCheckpoint()));
                numbers.awaitMore(1_000);
                List<String> written = numbers.stop();
                topics.awaitValues("out", written);
                cancel(second);
            }
        }
    }

    /** The local cluster shuts down with its job, so the job cannot be queried afterwards. */
    private static void cancel(JobClient job) throws Exception {
        var ended = job.getJobExecutionResult().handle((result, cancelled) -> true);
        job.cancel();
        ended.get(60, TimeUnit.SECONDS);
    }

    private JobClient copy(String bootstrap, Optional<Path> checkpoint) throws Exception {
        Configuration settings = new Configuration();
        settings.set(
                CheckpointingOptions.CHECKPOINTS_DIRECTORY,
                directory.resolve("checkpoints").toUri().toString());
        settings.set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofSeconds(1));
        settings.set(
                CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION);
        checkpoint.ifPresent(path ->
                settings.set(StateRecoveryOptions.SAVEPOINT_PATH, path.toUri().toString()));
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(2, settings);
        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(bootstrap)
                .setTopics("in")
                .setGroupId("copy")
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        KafkaSink<String> sink = KafkaSink.<String>builder()
                .setBootstrapServers(bootstrap)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix("copy")
                // Flink's own hour is longer than brokers allow.
                .setProperty("transaction.timeout.ms", "600000")
                .setRecordSerializer(KafkaRecordSerializationSchema.builder()
                        .setTopic("out")
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build();
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "in")
                .uid("in")
                .sinkTo(sink)
                .uid("out");
        return flink.executeAsync("copy");
    }

    private Path lastCheckpoint() throws IOException {
        try (var files = Files.walk(directory.resolve("checkpoints"))) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .max(Comparator.comparing((Path file) -> file.toFile().lastModified()))
                    .orElseThrow()
                    .getParent();
        }
    }
}
