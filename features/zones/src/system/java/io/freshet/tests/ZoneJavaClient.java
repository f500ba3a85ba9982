// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The Java client of {@link ZoneTrafficST}: an idempotent producer, and a member of a group that reads the topics s3 and block.
 *
 * <p>The arguments are a name for the keys, the producer's bootstrap server and client ID, and the consumer's bootstrap server, client ID
 * and rack. For each input line {@code TOPIC TICKS RECORDS BYTES TICK_MS}, it sends RECORDS random values in each tick, and prints {@code
 * done} when all are acknowledged. It prints {@code sent TOPIC KEY MD5} and {@code read TOPIC KEY MD5 PARTITION} for each record, and
 * exits on any error.
 */
public final class ZoneJavaClient {
    private static final int KEYS = 256;

    private ZoneJavaClient() {}

    /** See the class comment. */
    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        Thread consumer = new Thread(() -> consume(arguments[3], arguments[4], arguments[5]));
        consumer.setDaemon(true);
        consumer.start();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                arguments[1],
                "client.id",
                arguments[2],
                "linger.ms",
                100,
                "batch.size",
                256 << 10);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                produce(producer, arguments[0], command.split(" "));
            }
        }
    }

    private static void produce(KafkaProducer<String, byte[]> producer, String name, String[] command)
            throws InterruptedException {
        Random random = new Random();
        int records = Integer.parseInt(command[2]);
        long tickNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[4]));
        long beganNanos = System.nanoTime();
        for (int i = 0; i < Integer.parseInt(command[1]) * records; i++) {
            TimeUnit.NANOSECONDS.sleep(beganNanos + (long) (i / records) * tickNanos - System.nanoTime());
            String key = name + "-" + i % KEYS;
            byte[] value = new byte[Integer.parseInt(command[3])];
            random.nextBytes(value);
            System.out.println("sent " + command[0] + " " + key + " " + md5(value));
            var unused = producer.send(new ProducerRecord<>(command[0], key, value), (metadata, error) -> {
                if (error != null) {
                    fail(error);
                }
            });
        }
        producer.flush();
        System.out.println("done");
    }

    private static void consume(String bootstrap, String clientId, String rack) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap,
                "client.id", clientId,
                "client.rack", rack,
                "group.id", "java",
                "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of("s3", "block"));
            while (true) {
                for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println("read " + record.topic() + " " + record.key() + " " + md5(record.value()) + " "
                            + record.partition());
                }
            }
        }
    }

    private static String md5(byte[] value) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(value));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
