// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker starts only with the block WAL that it used last. These tests simulate a crash by copying the directory of a running
 * server, so the copy's WAL contains records that have not been uploaded.
 */
@Timeout(120)
@Slow.Storage
class OwnBlockWalIT {
    private static final TopicPartition HELLO = new TopicPartition("hello", 0);
    private static final Pattern WORD = Pattern.compile("wal\\.block\\.abandon=(\\S+) ");

    /** Records are uploaded only during a graceful shutdown. */
    private static final Map<String, String> SLOW_UPLOADS = Map.of("storage.upload.interval.ms", "3600000");

    @TempDir
    Path directory;

    private Path newDirectory(String name) {
        return directory.resolve(name);
    }

    private static Path wal(Path data) {
        return data.resolve("wal").resolve("block.wal");
    }

    private static EmbeddedServer start(Path data, String... more) {
        Map<String, String> overrides = new HashMap<>(SLOW_UPLOADS);
        for (int i = 0; i < more.length; i += 2) {
            overrides.put(more[i], more[i + 1]);
        }
        return EmbeddedServer.start(data, overrides);
    }

    private static void produce(EmbeddedServer server, int records) throws ExecutionException, InterruptedException {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(HELLO.topic(), HELLO.partition(), null, new byte[100]));
            }
            producer.flush();
        }
        assertThat(records).isPositive();
    }

    private static long end(EmbeddedServer server, TopicPartition partition)
            throws ExecutionException, InterruptedException {
        try (Admin admin = new Clients(server.bootstrap()).admin()) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    private static void createHello(EmbeddedServer server) throws ExecutionException, InterruptedException {
        new Clients(server.bootstrap()).createTopic(HELLO.topic(), 1, Map.of());
    }

    /** Returns the crash image of a new server that has acknowledged {@code records}. */
    private Path crashed(String name, int records) throws Exception {
        Path image = newDirectory(name + "-crashed");
        try (EmbeddedServer server = start(newDirectory(name))) {
            createHello(server);
            produce(server, records);
            Directories.copyAlive(newDirectory(name), image);
        }
        return image;
    }

    /** Returns the message with which startup fails. */
    private static String rejection(Path data, String... more) {
        FreshetException rejection = catchThrowableOfType(
                FreshetException.class, () -> start(data, more).close());
        assertThat(rejection).as("the start on %s is refused", data).isNotNull();
        assertThat(rejection.kind()).isEqualTo(ErrorKind.INVALID);
        return rejection.getMessage();
    }

    private static String word(String rejection) {
        Matcher found = WORD.matcher(rejection);
        assertThat(found.find()).as(rejection).isTrue();
        return found.group(1);
    }

    @Test
    void aMissingWalIsNotReplacedUnlessItIsDiscardedByName() throws Exception {
        Path data = crashed("missing", 50);
        Path aside = newDirectory("aside.wal");
        Files.move(wal(data), aside);
        String rejection = rejection(data);
        assertThat(rejection).contains(wal(data).toString(), "hello-0 from offset 0");
        assertThat(wal(data)).doesNotExist();
        assertThat(rejection(data, "wal.lanes", "s3", "wal.lane", "s3"))
                .as("a lane that is not named any more")
                .contains("hello-0 from offset 0");

        Path other = newDirectory("put-back");
        Directories.copyAlive(data, other);
        Files.copy(aside, wal(other));
        try (EmbeddedServer back = start(other)) {
            assertThat(end(back, HELLO)).isEqualTo(50);
        }

        String word = word(rejection);
        Path later = newDirectory("later");
        try (EmbeddedServer without = start(data, "wal.block.abandon", word)) {
            assertThat(end(without, HELLO)).isZero();
            produce(without, 5);
            Directories.copyAlive(data, later);
        }
        Files.delete(wal(later));
        assertThat(rejection(later, "wal.block.abandon", word))
                .as("the word fits the first loss only")
                .contains("hello-0 from offset 0");
        Files.copy(aside, wal(later));
        assertThat(rejection(later)).as("the WAL that was given up comes back").contains("not ");
    }

    @Test
    void anOlderCopyIsNotTaken() throws Exception {
        Path first = crashed("older", 20);
        Path second = newDirectory("second");
        try (EmbeddedServer server = start(first)) {
            assertThat(end(server, HELLO)).isEqualTo(20);
            produce(server, 30);
            Directories.copyAlive(first, second);
        }
        Path original = newDirectory("older-crashed-again.wal");
        Files.move(wal(second), original);
        Path copy = newDirectory("older.wal");
        try (EmbeddedServer running = start(newDirectory("copied"))) {
            createHello(running);
            produce(running, 1);
            Files.copy(wal(newDirectory("copied")), copy);
        }
        Files.copy(copy, wal(second));
        assertThat(rejection(second)).contains("of cluster ", "hello-0 from offset 0");

        Path stopped = crashed("stopped", 20);
        Files.copy(wal(stopped), copy, StandardCopyOption.REPLACE_EXISTING);
        Path image = newDirectory("stopped-again");
        try (EmbeddedServer server = start(stopped)) {
            produce(server, 30);
            Directories.copyAlive(stopped, image);
        }
        Files.copy(copy, wal(image), StandardCopyOption.REPLACE_EXISTING);
        String rejection = rejection(image);
        assertThat(rejection).contains("older copy", "hello-0 from offset 0");
        try (EmbeddedServer server = start(image, "wal.block.abandon", word(rejection))) {
            assertThat(end(server, HELLO)).as("what the copy has").isEqualTo(20);
        }
    }

    @Test
    void aCleanlyStoppedBrokerMayLoseItsEmptyWal() throws Exception {
        Path data = newDirectory("clean");
        try (EmbeddedServer server = start(data)) {
            createHello(server);
            produce(server, 10);
        }
        try (EmbeddedServer server = start(data, "wal.lanes", "s3", "wal.lane", "s3")) {
            assertThat(end(server, HELLO)).isEqualTo(10);
        }
        Directories.delete(wal(data).getParent());
        try (EmbeddedServer server = start(data, "wal.lanes", "s3", "wal.lane", "s3")) {
            assertThat(end(server, HELLO)).isEqualTo(10);
        }
    }

    @Test
    void whatTheFirstReleaseLeftOpensWholeAndIsProtectedFromThenOn() throws Exception {
        ReleasedSample released = ReleasedSample.unpack("45a004d", directory);
        Path data = released.directory().resolve("data");
        Path image = newDirectory("released-crashed");
        String[] settings = {"cache.tail.bytes", Integer.toString(256 << 20), "log.retention.ms", "-1"};
        try (EmbeddedServer server = start(data, settings)) {
            for (Map.Entry<TopicPartition, Long> expected :
                    released.offsets("ends.txt").entrySet()) {
                assertThat(end(server, expected.getKey()))
                        .as("%s", expected.getKey())
                        .isEqualTo(expected.getValue());
            }
            createHello(server);
            produce(server, 5);
            Directories.copyAlive(data, image);
        }
        Files.delete(wal(image));
        assertThat(rejection(image, settings)).contains("hello-0 from offset 0");
    }
}
