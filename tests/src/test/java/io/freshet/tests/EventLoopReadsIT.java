// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for records in the tail make no event loop read RocksDB or a file. */
class EventLoopReadsIT {
    private static final String EVENT_LOOP = "freshet-network";
    private static final TopicPartition PARTITION = new TopicPartition("events", 0);

    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");

    private final AtomicInteger storeCalls = new AtomicInteger();
    private final Queue<String> callsOnEventLoops = new ConcurrentLinkedQueue<>();

    @TempDir
    Path directory;

    @Test
    void producersAndConsumersAtTheTailAreServedFromMemory() throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(data(), SETTINGS)) {
            // Until an upload has been committed, so that the tail has both kinds of records.
            check(
                    server.bootstrap(),
                    List.of(assertThat(server).extracting("server").actual()),
                    () -> server.metric("freshet_storage_upload_objects_total") > 0);
        }
    }

    /** Event loops put the slots of the replicated WAL. */
    @Test
    void soAreThoseOfThreeNodes() throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(data(), 3, SETTINGS)) {
            cluster.createTopic(PARTITION.topic(), 1, 1);
            AtomicInteger exchanges = new AtomicInteger();
            check(
                    cluster.bootstrap(),
                    List.of(cluster.server(1), cluster.server(2), cluster.server(3)),
                    () -> exchanges.incrementAndGet() >= 10);
        }
    }

    private Path data() {
        return directory.resolve("data");
    }

    private void check(String bootstrap, List<Object> servers, Callable<Boolean> isEnough) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap, "transactional.id", "writer"),
                        new StringSerializer(),
                        new StringSerializer());
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers", bootstrap,
                                "group.id", "reader",
                                "isolation.level", "read_committed",
                                "fetch.max.wait.ms", "20",
                                "auto.offset.reset", "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer());
                Recording files = new Recording()) {
            producer.initTransactions();
            producer.partitionsFor(PARTITION.topic());
            consumer.subscribe(List.of(PARTITION.topic()));
            exchange(producer, consumer);

            for (Object server : servers) {
                countCallsOfRocksDb(server);
            }
            files.enable("jdk.FileRead").withThreshold(Duration.ZERO);
            files.start();
            await().atMost(Duration.ofSeconds(60)).pollInSameThread().until(() -> {
                exchange(producer, consumer);
                return isEnough.call();
            });
            consumer.seekToBeginning(List.of(PARTITION));
            exchange(producer, consumer);
            files.stop();

            assertThat(storeCalls).as("calls of other threads").hasPositiveValue();
            assertThat(callsOnEventLoops).isEmpty();
            files.dump(directory.resolve("reads.jfr"));
            assertThat(RecordingFile.readAllEvents(directory.resolve("reads.jfr")))
                    .isNotEmpty()
                    .filteredOn(read -> read.getThread().getJavaName().startsWith(EVENT_LOOP))
                    .map(read -> String.valueOf(read.getString("path")))
                    .noneMatch(path -> path.startsWith(data().toString()));
        }
    }

    /** Aborts a transaction and commits one, then reads to the end of the log and commits that offset. */
    private static void exchange(KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer) {
        for (String outcome : List.of("aborted", "committed")) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), null, outcome));
            producer.flush();
            if (outcome.equals("aborted")) {
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
            }
        }
        await().atMost(Duration.ofSeconds(60))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(() -> assertThat(consumer.poll(Duration.ofMillis(100)))
                        .isNotEmpty()
                        .map(record -> record.value())
                        .containsOnly("committed"));
        consumer.commitSync();
        assertThat(consumer.endOffsets(List.of(PARTITION)).get(PARTITION)).isPositive();
    }

    /** Every call of the database takes a permit, which keeps it open. */
    private void countCallsOfRocksDb(Object server) throws ReflectiveOperationException {
        Object tables = assertThat(server)
                .extracting("wired.metadata.state.manifests.store.tables")
                .actual();
        Field field = tables.getClass().getDeclaredField("permits");
        field.setAccessible(true);
        Semaphore permits = (Semaphore) field.get(tables);
        field.set(tables, new Semaphore(0) {
            @Override
            public boolean tryAcquire() {
                storeCalls.incrementAndGet();
                if (Thread.currentThread().getName().startsWith(EVENT_LOOP)) {
                    callsOnEventLoops.add(Stream.of(new Throwable().getStackTrace())
                            .limit(15)
                            .toList()
                            .toString());
                }
                return permits.tryAcquire();
            }

            @Override
            public void release() {
                permits.release();
            }

            @Override
            public void acquireUninterruptibly(int count) {
                permits.acquireUninterruptibly(count);
            }
        });
    }
}
