// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import static io.freshet.cli.output.TextTable.left;
import static io.freshet.cli.output.TextTable.right;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.http.HttpLogin;
import io.freshet.cli.output.Printing;
import io.freshet.cli.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.table.TableState;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table info}: the tables that the cluster makes of its topics. */
@Command(
        name = "info",
        description =
                "Shows the status of the tables that the cluster publishes (table.enable), and the reason if one is"
                        + " paused.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class InfoCommand implements Callable<Integer> {
    static final String LOCAL = "localhost:8080";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Mixin
    Printing print;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = LOCAL,
            description = "The HTTP listener of any broker (default: ${DEFAULT-VALUE}).")
    String http;

    @Mixin
    HttpLogin login;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Show only the table of this topic.")
    @Nullable
    String topic;

    @SuppressWarnings("NullAway.Init")
    InfoCommand() {}

    @Override
    public Integer call() {
        List<TableState> states = states().stream()
                .filter(state -> topic == null || state.topic().equals(topic))
                .toList();
        if (states.isEmpty()) {
            print.text(
                    "%s. To create a topic with a table: bin/kafka-topics.sh --bootstrap-server HOST:PORT --create"
                            + " --topic TOPIC --config table.enable=true%nFor an existing topic: bin/kafka-configs.sh"
                            + " --bootstrap-server HOST:PORT --alter --topic TOPIC --add-config table.enable=true",
                    topic == null
                            ? "No topic is published as a table"
                            : "Topic " + topic + " is not published as a table");
        } else {
            print.table(rows(states));
        }
        print.json(states);
        return 0;
    }

    private static TextTable rows(List<TableState> states) {
        TextTable rows =
                new TextTable(left("TOPIC"), left("TABLE"), left("STATUS"), right("ROWS"), left("LAST COMMIT"));
        for (TableState state : states) {
            rows.row(
                    state.topic(),
                    state.table(),
                    state.status(),
                    state.rows(),
                    state.committedAtMs() == 0 ? "-" : Instant.ofEpochMilli(state.committedAtMs()));
            if (!state.reason().isEmpty()) {
                rows.note(state.reason());
            }
        }
        return rows;
    }

    private List<TableState> states() {
        HttpClient client = login.client(Duration.ofSeconds(5));
        try {
            HttpResponse<String> response = client.send(
                    login.request(http, "/api/tables").timeout(TIMEOUT).build(),
                    HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            if (response.statusCode() != 200) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        http + " returned HTTP " + response.statusCode() + ": " + response.body());
            }
            return new ObjectMapper().readValue(response.body(), new TypeReference<List<TableState>>() {});
        } catch (JsonProcessingException | IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    http + " is not the HTTP listener of a broker: " + e.getMessage() + "; check --http",
                    e);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "No response from a broker at " + http + " (" + e + "); specify its HTTP listener with --http",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Interrupted while waiting for a response from " + http, e);
        }
    }
}
