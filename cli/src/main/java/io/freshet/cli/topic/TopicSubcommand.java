// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.topic;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.broker.config.Secrets;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.undo.UndoCommands;
import io.freshet.broker.undo.UndoReport;
import io.freshet.command.client.BrokerCommands;
import io.freshet.command.client.ClientConfig;
import io.freshet.command.client.ClientErrors;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the output that the subcommands share. */
@SuppressWarnings("NullAway.Init")
abstract class TopicSubcommand implements Runnable {
    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:9092",
            description = "A broker (default: ${DEFAULT-VALUE}).")
    String bootstrap;

    @Mixin
    ClientConfig client;

    @Mixin
    CommandOutput print;

    <T> T send(String command, Map<String, String> parameters, Class<T> resultType) {
        return new BrokerCommands(client.settings(bootstrap)).run(new PeerRequest(command, parameters), resultType);
    }

    /** The JSON document for several names. */
    record Outcomes(List<Object> results, List<Failure> failures) {}

    record Failure(String topic, String message) {}

    /** Runs {@code action} for each name, prints its results as JSON, and fails at the end if it failed for any name. */
    void forEach(List<String> names, Function<String, Object> action) {
        if (names.size() == 1) {
            print.json(action.apply(names.get(0)));
            return;
        }
        kept(); // An unreachable cluster fails once, instead of for each name.
        List<Object> results = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
            try {
                results.add(action.apply(name));
            } catch (RuntimeException e) {
                String message =
                        Secrets.redact(String.valueOf(ClientErrors.of(e).getMessage()));
                print.progress(name + ": " + message);
                failures.add(new Failure(name, message));
            }
        }
        print.json(new Outcomes(results, failures));
        if (!failures.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Failed for " + failures.size() + " of " + (results.size() + failures.size())
                            + " topics. Fix the causes above, and retry only these: "
                            + failures.stream().map(Failure::topic).collect(Collectors.joining(" ")));
        }
    }

    UndoReport kept() {
        return send(UndoCommands.LIST, Map.of(), UndoReport.class);
    }

    void printReport(UndoReport report) {
        if (!report.topics().isEmpty()) {
            TextTable table = new TextTable(
                    left("Deleted topic"),
                    left("ID"),
                    right("Partitions"),
                    right("Bytes"),
                    left("Deleted"),
                    left("Kept until"));
            for (UndoReport.Deleted topic : report.topics()) {
                table.row(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions(),
                        topic.sizeBytes(),
                        time(topic.deletedAtMs()),
                        time(topic.keptUntilMs()));
                if (!topic.incompletePartitions().isEmpty()) {
                    table.note("The partitions " + topic.incompletePartitions() + " may lack their last records.");
                }
            }
            print.table(table);
        }
        if (!report.records().isEmpty()) {
            TextTable table = new TextTable(
                    left("Deleted records of"),
                    right("Partitions"),
                    right("Offsets"),
                    right("Bytes"),
                    left("Oldest kept until"));
            report.records()
                    .forEach(one -> table.row(
                            one.topic(), one.partitions(), one.offsets(), one.sizeBytes(), time(one.keptUntilMs())));
            print.table(table);
        }
    }

    static Instant time(long timeMs) {
        return Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
