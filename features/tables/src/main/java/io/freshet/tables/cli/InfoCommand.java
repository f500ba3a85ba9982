// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.http.NodeHttp;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.TableReaders;
import io.freshet.tables.api.WrongColumn;
import java.io.IOException;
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
        description = "Shows the status of the tables that the cluster publishes (table.enable), the reason if one is"
                + " incomplete, paused or stalled, and which query engines can read them.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class InfoCommand implements Callable<Integer> {
    static final String LOCAL = "localhost:8080";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Mixin
    CommandOutput print;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = LOCAL,
            description = "The HTTP listener of any broker (default: ${DEFAULT-VALUE}).")
    String http;

    @Mixin
    HttpAuthenticationOptions authentication;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Show only the table of this topic.")
    @Nullable
    String topic;

    @SuppressWarnings("NullAway.Init")
    InfoCommand() {}

    /** A {@link io.freshet.tables.api.TableState} with the table's wrong columns, readers and writers, which a broker of an earlier release omits. */
    record Info(
            String topic,
            String table,
            String location,
            String status,
            String reason,
            long rows,
            long committedAtMs,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            List<WrongColumn> wrongColumns,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            String rewriteCommand,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            TableReaders readers,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int writers) {}

    @Override
    public Integer call() {
        List<Info> states = states().stream()
                .filter(state -> topic == null || state.topic().equals(topic))
                .map(this::withConnection)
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
            states.stream().filter(state -> !state.wrongColumns().isEmpty()).forEach(this::printWrongColumns);
            states.forEach(this::printReaders);
        }
        print.json(states);
        return 0;
    }

    private Info withConnection(Info info) {
        if (info.wrongColumns().isEmpty() || http.equals(LOCAL)) {
            return info;
        }
        return new Info(
                info.topic(),
                info.table(),
                info.location(),
                info.status(),
                info.reason(),
                info.rows(),
                info.committedAtMs(),
                info.wrongColumns(),
                info.rewriteCommand() + " --http " + http + " --bootstrap-server HOST:PORT",
                info.readers(),
                info.writers());
    }

    /** In a list of all tables, those that every engine reads are omitted. */
    private void printReaders(Info state) {
        TableReaders readers = state.readers();
        if (readers == null
                || (topic == null
                        && readers.unable().isEmpty()
                        && readers.unknown().isEmpty())) {
            return;
        }
        print.text(
                "%n%s has format version %d, contains %s and writes %s.",
                state.table(),
                readers.formatVersion(),
                readers.contains().isEmpty() ? "no deletes" : String.join(" and ", readers.contains()),
                readers.writes().isEmpty() ? "no deletes" : readers.writes());
        printEngines("Readable (tested):", readers.tested());
        printEngines("Readable (documented):", readers.documented());
        printEngines("Depends on the version:", readers.unknown());
        printEngines("Not readable:", readers.unable());
        if (!readers.convertCommand().isEmpty()) {
            print.text(
                    "To replace the equality deletes, run: %s%s",
                    readers.convertCommand(), http.equals(LOCAL) ? "" : " --http " + http);
        }
    }

    private void printEngines(String label, List<String> engines) {
        if (!engines.isEmpty()) {
            print.text("  %-24s%s", label, String.join(", ", engines));
        }
    }

    private void printWrongColumns(Info state) {
        print.text("%n%s has columns with wrong types:", state.table());
        print.table(columns(state.wrongColumns()));
        print.text("To fix them, run: %s", state.rewriteCommand());
    }

    static TextTable columns(List<WrongColumn> columns) {
        TextTable rows = new TextTable(left("COLUMN"), left("PRESENT TYPE"), left("RIGHT TYPE"));
        columns.forEach(column -> rows.row(column.column(), column.presentType(), column.rightType()));
        return rows;
    }

    private static TextTable rows(List<Info> states) {
        TextTable rows = new TextTable(
                left("TOPIC"), left("TABLE"), left("STATUS"), right("ROWS"), left("LAST COMMIT"), right("WRITERS"));
        for (Info state : states) {
            rows.row(
                    state.topic(),
                    state.table(),
                    state.status(),
                    state.rows(),
                    state.committedAtMs() == 0 ? "-" : Instant.ofEpochMilli(state.committedAtMs()),
                    state.writers() == 0 ? "-" : state.writers());
            if (!state.reason().isEmpty()) {
                rows.note(state.reason());
            }
        }
        return rows;
    }

    private List<Info> states() {
        NodeHttp client = new NodeHttp(http, authentication, Duration.ofSeconds(5));
        try {
            NodeHttp.Response response = client.get("/api/tables?with=columns", TIMEOUT);
            if (response.status() != 200) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, http + " returned HTTP " + response.status() + ": " + response.body());
            }
            return response.as(new TypeReference<List<Info>>() {});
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
        }
    }
}
