// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A streaming query copies a topic into files, each record once. A broker is killed; the query is stopped and started again. */
@Expects("Node 2 exited")
class SparkStreamingST {
    @TempDir
    Path directory;

    @Test
    void eachRecordIsInTheFilesOnce() throws Exception {
        try (FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"));
                SparkSession spark = LocalSpark.start(brokers, directory.resolve("spark"))) {
            new Topics(brokers.bootstrap()).create("in", 3);
            try (Numbers numbers = Numbers.writeTo(brokers.bootstrap(), "in")) {
                StreamingQuery first = copy(spark, brokers);
                awaitBatches(first);
                brokers.kill(2);
                awaitBatches(first);
                first.stop();

                StreamingQuery second = copy(spark, brokers);
                numbers.awaitMore(1_000);
                List<String> written = numbers.stop();
                second.processAllAvailable();
                second.stop();

                List<String> copied = spark.read()
                        .parquet(directory.resolve("out").toString())
                        .as(Encoders.STRING())
                        .collectAsList();
                assertThat(copied.stream()
                                .sorted(Comparator.comparing(Integer::valueOf))
                                .toList())
                        .isEqualTo(written);
            }
        }
    }

    private static void awaitBatches(StreamingQuery query) {
        int wanted = query.recentProgress().length + 3;
        await("three more batches")
                .atMost(Duration.ofSeconds(180))
                .failFast(() -> assertThat(query.exception().isEmpty())
                        .as("%s", query.exception())
                        .isTrue())
                .until(() -> query.recentProgress().length >= wanted);
    }

    private StreamingQuery copy(SparkSession spark, FreshetProcess brokers) {
        return spark.readStream()
                .format("kafka")
                .option("kafka.bootstrap.servers", brokers.bootstrap())
                .option("subscribe", "in")
                .option("startingOffsets", "earliest")
                .load()
                .selectExpr("cast(value as string)")
                .writeStream()
                .format("parquet")
                .option("checkpointLocation", directory.resolve("checkpoints").toString())
                .start(directory.resolve("out").toString());
    }
}
