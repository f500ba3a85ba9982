// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.logging.log4j.Logger;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationFactory;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.composite.CompositeConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses the shipped configuration files, combined as with FRESHET_LOG_FORMAT=json. */
class ServerLogTest {
    private final LoggerContext context = new LoggerContext("ServerLogTest");
    private final RepeatedWarnings repeats = new RepeatedWarnings(context);
    private final StringWriter written = new StringWriter();

    @BeforeEach
    void configure() {
        context.start(
                new CompositeConfiguration(List.of(shipped("log4j2.properties"), shipped("log4j2-json.properties"))));
        LoggerConfig root = context.getConfiguration().getRootLogger();
        WriterAppender appender = WriterAppender.newBuilder()
                .setName("test")
                .setTarget(written)
                .setLayout(List.copyOf(root.getAppenders().values()).get(0).getLayout())
                .build();
        appender.start();
        root.removeAppender("console");
        root.addAppender(appender, null, null);
        repeats.attach();
        repeats.attach(); // each reload does this, and must not count a warning twice
    }

    @AfterEach
    void stop() {
        context.stop();
    }

    private AbstractConfiguration shipped(String name) {
        return (AbstractConfiguration) ConfigurationFactory.getInstance()
                .getConfiguration(context, name, Path.of("..", "config", name).toUri());
    }

    private List<JsonNode> events() throws IOException {
        List<JsonNode> events = new ArrayList<>();
        for (String line : written.toString().lines().toList()) {
            events.add(new ObjectMapper().readTree(line));
        }
        return events;
    }

    @Test
    void aShareConsumerThatLeavesAfterItsPartitionMovedIsNoError() throws IOException {
        var log = context.getLogger("kafka.server.share.SharePartitionManager");

        log.error(
                "No share partition found for groupId {} topicPartition {} while releasing acquired topic partitions",
                "workers",
                "jobs-0");
        log.warn("Anything else");

        assertThat(events()).extracting(event -> event.get("message").asText()).containsExactly("Anything else");
    }

    @Test
    void shareStateErrorsAreLoggedUnlessAFormerLeaderIsFenced() throws IOException {
        var log = context.getLogger("org.apache.kafka.server.share.persister.PersisterStateManager$WriteStateHandler");

        for (Errors error : List.of(Errors.FENCED_LEADER_EPOCH, Errors.FENCED_STATE_EPOCH)) {
            log.error("Unable to perform write state RPC for key {}: {}", "jobs-0", error.message());
            context.getLogger("kafka.server.share.SharePartition").error("Failed to write", error.exception());
        }

        assertThat(events())
                .hasSize(2)
                .allMatch(event -> event.toString().contains(Errors.FENCED_STATE_EPOCH.message()));
    }

    @Test
    void eachEventIsOneLineOfJson() throws IOException {
        String text = "\"a\"\\\n\t\u0001 é ${env:HOME} %n";

        context.getLogger("mine").info(text);
        context.getLogger("org.apache.kafka.Quiet").info("below the configured level");
        context.getLogger("mine").error("failed", new IOException(text, new IllegalStateException("cause")));

        List<JsonNode> events = events();
        assertThat(events).hasSize(2);
        assertThat(events.get(0).get("message").asText()).isEqualTo(text);
        assertThat(events.get(0).has("exception")).isFalse();
        assertThat(events.get(1).get("exception").asText()).contains(text, "\tat io.freshet", "Caused by");
    }

    @Test
    void repeatsOfAWarningAreCounted() throws IOException {
        Logger kafka = context.getLogger("org.apache.kafka.clients.NetworkClient");

        for (int i = 0; i < 10; i++) {
            kafka.warn("node {} is away", 1);
        }
        kafka.warn("node {} is away", 2);
        repeats.endPeriod();
        kafka.warn("node {} is away", 1);
        repeats.endPeriod();

        assertThat(events())
                .extracting(event -> event.get("message").asText())
                .containsExactly(
                        "node 1 is away",
                        "node 1 is away",
                        "node 1 is away",
                        "node 2 is away",
                        "Suppressed 7 more in the last minute: node 1 is away",
                        "node 1 is away");
    }

    @Test
    void auditEntriesAndErrorsAreNeverSuppressed() throws IOException {
        for (int i = 0; i < 10; i++) {
            context.getLogger("kafka.authorizer.logger").warn("denied");
            context.getLogger("mine").error("failed");
        }

        assertThat(events()).hasSize(20);
    }

    @Test
    void printedTextBecomesEvents() {
        List<String> events = new ArrayList<>();
        PrintStream out = new PrintStream(new PrintedLines(events::add), true, Charset.defaultCharset());

        out.print("Ready: ");
        out.println(1);
        out.println();
        out.println("error\n\tat frame");

        assertThat(events).containsExactly("Ready: 1", "error\n\tat frame");
    }
}
