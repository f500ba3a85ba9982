// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.freshet.tests.nemesis.ZoneNetwork;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The clients of one zone in {@link ZoneCopies}, with default settings. Partition n is led in zone n + 1.
 *
 * <p>The arguments are the bootstrap server, the zone and the {@link Clients}, which also name the topic. For each input line with a
 * number, it produces that many random values, and prints {@code done} when it has consumed those of all zones.
 */
public final class CopiesClient {
    static final int VALUE_BYTES = 4096;
    static final int RECORDS_PER_SECOND = 500;

    private static final int RECORDS_PER_TICK = 10;

    /** Which clients there are, and which use only their own zone. */
    enum Clients {
        LOCAL_PRODUCERS_ALONE,
        DEFAULT,
        ALL_LOCAL
    }

    private CopiesClient() {}

    public static void main(String[] arguments) throws Exception {
        int zone = Integer.parseInt(arguments[1]);
        Clients clients = Clients.valueOf(arguments[2]);
        String rack = clients == Clients.ALL_LOCAL ? ZoneCopies.rack(zone) : "";
        List<TopicPartition> partitions = IntStream.range(0, ZoneNetwork.ZONES)
                .mapToObj(partition -> new TopicPartition(clients.name(), partition))
                .toList();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", arguments[0]),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", arguments[0], "client.rack", rack),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                int records = Integer.parseInt(command);
                CompletableFuture<Void> consumed = CompletableFuture.runAsync(() ->
                        consume(consumer, clients == Clients.LOCAL_PRODUCERS_ALONE ? 0 : ZoneNetwork.ZONES * records));
                produce(producer, clients == Clients.DEFAULT ? partitions : List.of(partitions.get(zone - 1)), records);
                consumed.get();
                System.out.println("done");
            }
        }
    }

    private static void produce(KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions, int records)
            throws InterruptedException {
        Random random = new Random();
        long tickNanos = TimeUnit.SECONDS.toNanos(RECORDS_PER_TICK) / RECORDS_PER_SECOND;
        long beganNanos = System.nanoTime();
        for (int i = 0; i < records; i++) {
            int tick = i / RECORDS_PER_TICK;
            TimeUnit.NANOSECONDS.sleep(beganNanos + tick * tickNanos - System.nanoTime());
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            TopicPartition to = partitions.get(tick % partitions.size());
            var unused = producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, value), (sent, error) -> {
                if (error != null) {
                    error.printStackTrace();
                    Runtime.getRuntime().halt(1);
                }
            });
        }
        producer.flush();
    }

    private static void consume(KafkaConsumer<byte[], byte[]> consumer, int records) {
        int left = records;
        while (left > 0) {
            left -= consumer.poll(Duration.ofSeconds(1)).count();
        }
    }
}
