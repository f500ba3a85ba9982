// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.command.rehearsal.Outcome;
import io.freshet.tables.cli.TableCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** Runs commands of {@code freshet table} as an operator does, on the copy. Safe for use by several threads. */
final class TableCommands {
    private final List<String> options;

    /** @param options that each command gets: which topic, and how to reach the cluster */
    TableCommands(List<String> options) {
        this.options = List.copyOf(options);
    }

    /**
     * The output of a command.
     *
     * @param json its JSON document; empty if there is none
     */
    record Result(int code, JsonNode json, String error) {}

    /** Ends the step if there is no such command. */
    Result run(String name, String... words) {
        CommandLine line = new CommandLine(new TableCommand());
        if (!line.getSubcommands().containsKey(name)) {
            throw Outcome.leftOut("the command is not available");
        }
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        line.setExecutionExceptionHandler((error, command, parsed) -> {
            command.getErr().print(error.getMessage());
            return 1;
        });
        List<String> all = new ArrayList<>(List.of(name));
        all.addAll(options);
        all.addAll(List.of(words));
        all.addAll(List.of("--output", "json"));
        int code = line.execute(all.toArray(String[]::new));
        return new Result(code, parse(out.toString()), err.toString().strip());
    }

    private static JsonNode parse(String text) {
        try {
            return new ObjectMapper().readTree(text);
        } catch (JsonProcessingException e) {
            return new ObjectMapper().createObjectNode();
        }
    }
}
