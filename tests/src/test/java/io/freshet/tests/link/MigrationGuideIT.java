// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.FreshetProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/guides/migrate-from-kafka.md} against Apache Kafka, with other addresses and a short quiet period. */
class MigrationGuideIT {
    private static final int RECORDS = 20;
    private static final String SCRIPT = "bin/freshet ";

    @TempDir
    Path folder;

    private String page;
    private String topic;
    private long end;

    @Test
    void aTopicIsCopiedSwitchedReturnedAndFinished() throws Exception {
        try (SourceKafka source = SourceKafka.start(folder.resolve("kafka"));
                LinkedCluster cluster = new LinkedCluster(folder.resolve("freshet"), 1, Map.of())) {
            topic = source.createTopic("orders", 1, Map.of());
            readPage(source.bootstrap(), cluster.bootstrap());
            try (Sender direct = new Sender.Java(source.bootstrap(), topic)) {
                write(direct);
            }
            commit(source.admin());

            follow("Create a link");
            follow("Copy topics");
            Batches.awaitEqual(source.admin(), cluster.admin(), topic);
            await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> committed(cluster.admin()) == end);

            // One producer throughout, so its sequence continues on each side.
            try (Sender moved = new Sender.Java(cluster.bootstrap(), topic)) {
                write(moved);
                Batches.awaitEqual(source.admin(), cluster.admin(), topic);

                follow("Switch");
                write(moved);
                Batches.awaitEqual(source.admin(), cluster.admin(), topic);
                commit(cluster.admin());

                follow("Return to the source");
                assertThat(committed(source.admin())).isEqualTo(end);
                write(moved);
                Batches.awaitEqual(source.admin(), cluster.admin(), topic);

                follow("Switch");
                commit(cluster.admin());
                follow("Finish");
                write(moved);
                assertThat(endOf(cluster.admin())).isEqualTo(end);
                assertThat(endOf(source.admin())).isEqualTo(end - RECORDS);
            }
        }
    }

    private void readPage(String source, String freshet) throws Exception {
        Path settings = Files.writeString(folder.resolve("source.properties"), "security.protocol=PLAINTEXT\n");
        page = Files.readString(FreshetProcess.distribution().resolve("docs/guides/migrate-from-kafka.md"))
                .replace("kafka-1:9092", source)
                .replace("freshet-1:9092", freshet)
                .replace("source.properties", settings.toString())
                .replace("'orders.*'", topic)
                .replace("'.*'", topic)
                .replaceAll("link (check|switch) old", "$0 --quiet-period 1s");
    }

    /** Runs the first block of commands below the heading. As the guide says, a failed check is repeated. */
    private void follow(String heading) throws Exception {
        String section = page.split("\n## " + heading + "\n", 2)[1];
        for (String line :
                section.split("```sh\n", 2)[1].split("```", 2)[0].lines().toList()) {
            assertThat(line).startsWith(SCRIPT);
            String[] arguments = line.substring(SCRIPT.length()).split(" ", -1);
            if (line.contains("link check")) {
                await(line).atMost(Duration.ofSeconds(60)).until(() -> MigrationST.run(arguments) == 0);
            } else {
                assertThat(MigrationST.run(arguments)).as(line).isZero();
            }
        }
    }

    private void write(Sender sender) throws Exception {
        List<Long> offsets = LongStream.range(end, end + RECORDS).boxed().toList();
        assertThat(sender.send(offsets.stream()
                        .map(value -> new Sender.Value(0, value))
                        .toList()))
                .isEqualTo(offsets);
        end += RECORDS;
    }

    private void commit(Admin side) throws Exception {
        side.alterConsumerGroupOffsets(topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(end)))
                .all()
                .get();
    }

    private long committed(Admin side) throws Exception {
        return side.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private long endOf(Admin side) throws Exception {
        return Batches.of(side, topic).values().stream()
                .mapToLong(batches -> batches.get(batches.size() - 1).lastOffset() + 1)
                .sum();
    }
}
