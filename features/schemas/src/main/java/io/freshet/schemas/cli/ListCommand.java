// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.schemas.copy.RegistryApi;
import io.freshet.schemas.copy.RegistryApi.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet schemas list}. */
@Command(
        name = "list",
        description = "Lists the subjects with their latest versions, or all versions of one subject.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init")
final class ListCommand implements Callable<Integer> {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "List the versions of this subject.")
    @Nullable
    String subject;

    @Option(names = "--deleted", description = "Include soft-deleted subjects and versions.")
    boolean includesDeleted;

    @Mixin
    RegistryConnection cluster;

    @Mixin
    CommandOutput print;

    private static final int PAGE = 100;

    /** The JSON of this command. */
    record Listed(List<Row> schemas) {}

    record Row(String subject, int version, int id, String type, boolean deleted) {}

    @Override
    public Integer call() {
        RegistryApi registry = cluster.open();
        List<Row> rows = subject == null ? latest(registry) : versions(registry, subject);
        TextTable table = new TextTable(
                TextTable.left("SUBJECT"), TextTable.right("VERSION"), TextTable.right("ID"), TextTable.left("TYPE"));
        rows.forEach(row -> table.row(row.subject, row.version, row.id, row.type + (row.deleted ? " (deleted)" : "")));
        if (rows.isEmpty()) {
            print.text("There are no subjects. Register a schema with freshet schemas register.");
        } else {
            print.table(table);
        }
        print.json(new Listed(rows));
        return 0;
    }

    private List<Row> latest(RegistryApi registry) {
        List<Row> rows = new ArrayList<>();
        JsonNode page;
        do {
            page = registry.require(Call.get(
                    Map.of(
                            "latestOnly", "true",
                            "subjectPrefix", ":*:",
                            "deleted", String.valueOf(includesDeleted),
                            "offset", String.valueOf(rows.size()),
                            "limit", String.valueOf(PAGE)),
                    "schemas"));
            page.forEach(version -> rows.add(row(version)));
        } while (!page.isEmpty());
        return rows;
    }

    private List<Row> versions(RegistryApi registry, String name) {
        Map<String, String> deleted = Map.of("deleted", String.valueOf(includesDeleted));
        return registry.require(Call.get(deleted, "subjects", name, "versions"))
                .valueStream()
                .map(number -> row(registry.require(Call.get(deleted, "subjects", name, "versions", number.asText()))))
                .toList();
    }

    private static Row row(JsonNode version) {
        return new Row(
                version.path("subject").asText(),
                version.path("version").asInt(),
                version.path("id").asInt(),
                version.path("schemaType").asText("AVRO"),
                version.path("deleted").asBoolean());
    }
}
