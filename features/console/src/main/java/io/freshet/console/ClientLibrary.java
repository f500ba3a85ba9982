// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings that remove each {@link ClientLimit}, as each library spells them. See docs/guides/client-settings.md. */
enum ClientLibrary {
    JAVA(
            "apache-kafka-java",
            "Set `batch.size=262144`, and `buffer.memory` to at least 1 MiB per partition. If it calls `flush()`, do so less often",
            "Pass a callback to `send()` instead of calling `get()` or `flush()` after each record",
            "Call `commitSync()` once per `poll()`, with `max.poll.records=500`"),
    LIBRDKAFKA(
            "rdkafka|confluent-kafka",
            "Set `batch.size=1000000`, `batch.num.messages=10000` and `linger.ms=100`. If it calls `flush()`, do so less often",
            "Use delivery reports instead of calling `flush()` after each record",
            "Set `enable.auto.commit=true` and `enable.auto.offset.store=false`, and store each offset instead of committing it"),
    SARAMA(
            "sarama",
            "Set `Producer.Flush.MaxMessages` to 0, and use `AsyncProducer`",
            "Use `AsyncProducer` or `SendMessages` instead of `SendMessage`",
            "Set `Consumer.Offsets.AutoCommit.Enable` to true, and call `MarkMessage` without `Commit`"),
    KAFKA_GO(
            "segmentio/kafka-go",
            "Set `Writer.BatchSize` to 1000 and `Writer.BatchTimeout` to 10 ms",
            "Pass many messages to each `WriteMessages`, and set `Writer.BatchSize` to 1000 and `Writer.BatchTimeout` to 10 ms",
            "Set `ReaderConfig.CommitInterval` to one second"),
    KAFKAJS(
            "kafkajs",
            "Pass more `messages` to each `send()`",
            "Pass many `messages` to each `send()`",
            "Set `autoCommit: true` without `autoCommitThreshold`, and do not call `commitOffsets()`"),
    AIOKAFKA(
            "aiokafka",
            "Set `max_batch_size=262144`. If it awaits its sends, do so less often",
            "Use `send()` instead of `send_and_wait()`, and await the results later",
            "Call `commit()` once per `getmany()`"),
    UNKNOWN(
            "",
            "Raise the producer's batch size (`Writer.BatchSize` with a short `Writer.BatchTimeout` in kafka-go, `max_batch_size` in aiokafka), and send more records between waits",
            "Send asynchronously, or send many records in each call",
            "Commit at an interval (`ReaderConfig.CommitInterval` in kafka-go), or once for many records");

    private final Pattern names;
    private final String batches;
    private final String sends;
    private final String commits;

    ClientLibrary(String names, String batches, String sends, String commits) {
        this.names = Pattern.compile(names);
        this.batches = batches;
        this.sends = sends;
        this.commits = commits;
    }

    /** A library that does not report its name is recognized by its default client ID. */
    static ClientLibrary of(String software, String clientId) {
        String name = software.equals("unknown") ? clientId : software;
        return Stream.of(values())
                .filter(library -> library.names.matcher(name).find())
                .findFirst()
                .orElseThrow();
    }

    /** Backticks enclose code. */
    String advice(ClientLimit limit) {
        return switch (limit) {
            case FULL_BATCHES -> batches;
            case WAIT_PER_RECORD -> sends;
            case COMMIT_PER_RECORD -> commits;
            case TRANSACTION_PER_RECORD -> "Send many records in each transaction";
        };
    }
}
