// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures how soon the console of a large cluster shows data after startup: the first response of each type in the process, and the first
 * paint in a browser. Started by {@code tests/bench/firstlook.sh}.
 */
public final class FirstLookBench {
    private static final int AT_ONCE = 500;
    private static final int RECORD_BYTES = 1024;
    /** In the order in which a browser asks, then what scripts ask, then again what comes from memory. */
    private static final List<String> PAGES = List.of(
            "/",
            "/api/login",
            "/api/cluster?soon=true",
            "/api/topics?soon=true",
            "/api/topics",
            "/api/groups",
            "/api/topics?soon=true",
            "/api/topics");

    private FirstLookBench() {}

    /** Arguments: distribution, data directory, topics, groups, rounds, and a command that opens a page in a browser (may be empty). */
    public static void main(String[] a) throws Exception {
        Path home = Path.of(a[0]);
        Path work = Path.of(a[1]);
        int topics = Integer.parseInt(a[2]);
        int rounds = Integer.parseInt(a[4]);
        Files.createDirectories(work);
        int port = Ports.free();
        int httpPort = Ports.free();
        try (ServerProcess server = FreshetProcess.forBenchmark(home, work, port, httpPort, Map.of(), List.of())) {
            fill(server.bootstrap(), topics, Integer.parseInt(a[3]));
        }
        System.out.println("ms from a request to its whole answer, after a start:");
        for (int round = 0; round < rounds; round++) {
            try (ServerProcess server = FreshetProcess.forBenchmark(home, work, port, httpPort, Map.of(), List.of())) {
                System.out.printf(Locale.ROOT, "round %d, process %d%n", round + 1, server.pid());
                for (String page : PAGES) {
                    System.out.printf(Locale.ROOT, "%8.1f  %s%n", millis(httpPort, page), page);
                }
            }
            if (a.length > 5) {
                List<String> command = new ArrayList<>(List.of(a).subList(5, a.length));
                command.add("http://localhost:" + httpPort);
                try (ServerProcess server =
                        FreshetProcess.forBenchmark(home, work, port, httpPort, Map.of(), List.of())) {
                    System.out.printf(Locale.ROOT, "in a browser, process %d%n", server.pid());
                    new ProcessBuilder(command).inheritIO().start().waitFor(2, TimeUnit.MINUTES);
                }
            }
        }
    }

    private static void fill(String bootstrap, int topics, int groups) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(client);
                KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int from = 0; from < topics; from += AT_ONCE) {
                List<NewTopic> some = new ArrayList<>();
                for (int i = from; i < Math.min(topics, from + AT_ONCE); i++) {
                    some.add(new NewTopic(topic(i), 1, (short) 1));
                }
                admin.createTopics(some).all().get();
            }
            for (int i = 0; i < topics; i++) {
                producer.send(new ProducerRecord<>(topic(i), new byte[RECORD_BYTES]));
            }
            producer.flush();
            List<Future<?>> commits = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                TopicPartition read = new TopicPartition(topic(i % topics), 0);
                commits.add(admin.alterConsumerGroupOffsets("group-" + i, Map.of(read, new OffsetAndMetadata(0)))
                        .all());
            }
            for (Future<?> commit : commits) {
                commit.get();
            }
        }
    }

    private static String topic(int number) {
        return "topic-" + number;
    }

    private static double millis(int httpPort, String page) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + httpPort + page))
                .header("Accept-Encoding", "gzip")
                .build();
        HttpClient http = HttpClient.newHttpClient();
        long begin = System.nanoTime();
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        double millis = (System.nanoTime() - begin) / 1e6;
        if (response.statusCode() != 200) {
            throw new IllegalStateException(page + " answered " + response.statusCode());
        }
        return millis;
    }
}
