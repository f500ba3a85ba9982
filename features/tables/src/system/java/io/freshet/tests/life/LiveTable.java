// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * The topic and the table of one life. Calls block.
 *
 * @param log receives a line for each change
 */
record LiveTable(Lake lake, String topic, Consumer<String> log) {
    private static final String PAUSE_REASON = "a step of its life";

    static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    void create(int partitions, Map<String, String> settings) throws Exception {
        log.accept("create " + topic + " with " + partitions + " partitions and " + settings);
        lake.admin()
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
                .all()
                .get();
    }

    /** Returns when the broker knows the new value. */
    void set(String key, String value) throws Exception {
        log.accept("set " + key + "=" + value);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        lake.admin()
                .incrementalAlterConfigs(Map.of(resource, List.of(change)))
                .all()
                .get();
        patiently()
                .until(() -> lake.admin().describeConfigs(List.of(resource)).all().get().values().stream()
                        .anyMatch(config ->
                                String.valueOf(config.get(key).value()).contains(value)));
    }

    void deleteRecords(int partition, long beforeOffset) throws Exception {
        log.accept("delete the records before " + partition + ":" + beforeOffset);
        lake.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(beforeOffset)))
                .all()
                .get();
    }

    /** Runs a command of {@code freshet table} that must succeed, and returns its result. */
    JsonNode run(String command, String... options) {
        return Json.parse(runOrFail(command, options).requireSuccess());
    }

    Command runOrFail(String command, String... options) {
        log.accept("freshet table " + command + " " + String.join(" ", options));
        return attempt(command, options);
    }

    Command attempt(String command, String... options) {
        List<String> all = new ArrayList<>(List.of(command.split(" ", -1)));
        all.addAll(List.of("--topic", topic, "--output", "json"));
        if (!Set.of("pause", "resume").contains(command)) {
            all.addAll(List.of("--http", lake.http()));
        }
        if (!Set.of("reindex", "convert", "maintain", "rollback").contains(command)) {
            all.addAll(List.of("--bootstrap-server", lake.bootstrap()));
        }
        all.addAll(List.of(options));
        return Lake.table(all);
    }

    /** Runs an action of {@code tests/clients/serve_iceberg.py}. */
    void change(String action, Object... arguments) throws IOException {
        log.accept("PyIceberg: " + action + " " + List.of(arguments));
        lake.python().call(lake.http(), topic, action, arguments);
    }

    PyIceberg.Contents read() throws IOException {
        return lake.python().read(lake.http(), topic);
    }

    List<JsonNode> readDeadLetters() throws IOException {
        return lake.python().read(lake.http(), topic + "__dlq").rows();
    }

    void pause() {
        run("pause", "--reason", PAUSE_REASON);
        awaitState("paused", state -> state.path("status").asText().equals("paused"));
    }

    void awaitPublished() {
        awaitState(
                "published",
                state -> Set.of("published", "incomplete")
                                .contains(state.path("status").asText())
                        && state.path("waiting").asLong() == 0);
    }

    private void awaitState(String goal, Predicate<JsonNode> isReached) {
        AtomicReference<JsonNode> latest = new AtomicReference<>(MissingNode.getInstance());
        try {
            patiently().ignoreExceptionsInstanceOf(IOException.class).until(() -> {
                JsonNode state = lake.request("GET", "/api/tables/" + topic, "").path("summary");
                latest.set(state);
                if (state.path("status").asText().equals("paused")
                        && !state.path("reason").asText().contains(PAUSE_REASON)) {
                    throw new AssertionError("An error has paused the table: "
                            + state.path("reason").asText());
                }
                return isReached.test(state);
            });
        } catch (ConditionTimeoutException timeout) {
            throw new AssertionError("The table is not " + goal + ": " + latest.get(), timeout);
        }
    }
}
