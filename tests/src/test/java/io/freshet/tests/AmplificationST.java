// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tests.badinput.AmplificationFuzzer;
import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker with a heap of 256 MiB survives requests that cost far more than their size. {@code -Dfuzz.amplified} sets
 * the number of random cases, and {@code -Dfuzz.apis} selects their APIs with a regular expression.
 */
@Slow.Security
@LongRun
class AmplificationST {
    private static final int HEAP_MIB = 256;
    private static final int CASES = Integer.getInteger("fuzz.amplified", 4);
    private static final String HUGE_PATTERN = "(((a{999}){999}){999}){999}";
    private static final String NAME = AmplificationFuzzer.NAME;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS) // for the server's log
    Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS) // For the long run; each request has its own timeout.
    void noRequestEndsTheBroker() throws Exception {
        Map<String, String> heap = Map.of("KAFKA_HEAP_OPTS", "-Xmx" + HEAP_MIB + "m -XX:MaxDirectMemorySize=1g");
        try (FreshetProcess server = FreshetProcess.start(
                        directory.resolve("data"), heap, "--override=auto.create.topics.enable=false");
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            Uuid topicId = admin.createTopics(List.of(new NewTopic(NAME, 1, (short) 1)))
                    .topicId(NAME)
                    .get();
            commitLargeOffset(admin);
            assertHugePatternsAreRejected(admin, new Clients(server.bootstrap()));

            int port = Integer.parseInt(server.bootstrap().replaceFirst(".*:", ""));
            AmplificationFuzzer fuzzer = new AmplificationFuzzer(port, (long) HEAP_MIB << 20, topicId);
            int responses =
                    fuzzer.run(Long.getLong("fuzz.seed", 20261226), CASES, System.getProperty("fuzz.apis", ".*"));
            assertThat(responses).as("requests that reached their handler").isGreaterThan(5);
            assertThat(fuzzer.runConcurrently(12)).isEqualTo(12);

            commitLargeOffset(admin);
            assertThat(server.isAlive()).isTrue();
        }
    }

    private static void commitLargeOffset(Admin admin) throws Exception {
        admin.alterConsumerGroupOffsets(
                        NAME, Map.of(new TopicPartition(NAME, 0), new OffsetAndMetadata(0, "m".repeat(4_000))))
                .all()
                .get();
    }

    private static void assertHugePatternsAreRejected(Admin admin, Clients clients) {
        var options = new ListTransactionsOptions().filterOnTransactionalIdPattern(HUGE_PATTERN);
        assertThatThrownBy(() -> admin.listTransactions(options).all().get())
                .hasCauseInstanceOf(InvalidRegularExpression.class);
        try (var consumer = clients.consumer(Map.of("group.id", "patterns", "group.protocol", "consumer"))) {
            consumer.subscribe(new SubscriptionPattern(HUGE_PATTERN));
            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(30)))
                    .isInstanceOf(InvalidRegularExpression.class)
                    .hasMessageContaining("too large");
        }
    }
}
