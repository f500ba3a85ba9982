// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Repartitions and counts records. Each run restores the count from the changelog. It has no transactions, so it may move in any phase. */
final class StreamsJob {
    final String name;
    final String input;
    final List<String> topics;
    private final Path stateDirectory;
    private long count;

    StreamsJob(String name, Path stateDirectory) {
        this.name = name;
        this.stateDirectory = stateDirectory;
        input = name + "-input";
        topics = List.of(input, name + "-counts-repartition", name + "-counts-changelog");
    }

    /** Adds a record to the input, and checks that the job counts only that one. */
    void run(Side side) throws Exception {
        long expected = ++count;
        try (var producer = side.producer()) {
            producer.send(new ProducerRecord<>(input, expected, expected)).get();
        }
        List<Object> seen = new CopyOnWriteArrayList<>();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.Long(), Serdes.Long()))
                .groupBy((key, value) -> 0L, Grouped.with(Serdes.Long(), Serdes.Long()))
                .aggregate(
                        () -> 0L,
                        (key, value, counted) -> {
                            seen.add("record " + value + " has count " + (counted + 1));
                            return counted + 1;
                        },
                        Materialized.<Long, Long>as(Stores.inMemoryKeyValueStore("counts"))
                                .withValueSerde(Serdes.Long()));
        KafkaStreams streams = new KafkaStreams(
                builder.build(),
                new StreamsConfig(side.client(
                        Side.APP,
                        Map.of(
                                "application.id",
                                name,
                                "state.dir",
                                stateDirectory.toString(),
                                "commit.interval.ms",
                                100,
                                "repartition.purge.interval.ms",
                                100,
                                "linger.ms",
                                0))));
        streams.setUncaughtExceptionHandler(error -> {
            seen.add(error);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        try {
            streams.start();
            Side.await("the job counts").until(() -> !seen.isEmpty());
        } finally {
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                    .withTimeout(Side.TIMEOUT));
        }
        assertThat(seen).containsExactly("record " + expected + " has count " + expected);
    }
}
