// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.command.output.CommandOutput;
import io.freshet.schemas.copy.RegistryApi.Call;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code freshet schemas show}. */
@Command(
        name = "show",
        description = "Prints a schema. Its ID, type and references are printed to standard error.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init")
final class ShowCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Parameters(index = "0", paramLabel = "SUBJECT", arity = "0..1", description = "The subject, such as orders-value.")
    @Nullable
    String subject;

    @Parameters(
            index = "1",
            paramLabel = "VERSION",
            arity = "0..1",
            description = "A version, which may be soft-deleted (default: the latest).")
    @Nullable
    String version;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Show the schema with this ID. SUBJECT then only selects its context.")
    @Nullable
    Integer id;

    @Mixin
    RegistryConnection cluster;

    @Mixin
    CommandOutput print;

    @Override
    public Integer call() {
        Call lookup = lookup();
        JsonNode schema = cluster.open().require(lookup);
        print.json(schema);
        if (print.isJson()) {
            return 0;
        }
        String type = schema.path("schemaType").asText("AVRO");
        print.progress(
                id != null
                        ? "ID " + id + ", " + type
                        : "Version " + schema.path("version") + " of " + subject + ": ID " + schema.path("id") + ", "
                                + type);
        for (JsonNode reference : schema.path("references")) {
            print.progress("Reference: " + reference.path("name").asText() + "="
                    + reference.path("subject").asText() + "@" + reference.path("version"));
        }
        print.always(schema.path("schema").asText().stripTrailing());
        return 0;
    }

    private Call lookup() {
        if (id != null && version == null) {
            return Call.get(subject == null ? Map.of() : Map.of("subject", subject), "schemas", "ids", id.toString());
        }
        if (id != null || subject == null) {
            throw new ParameterException(spec.commandLine(), "Specify either SUBJECT and optionally VERSION, or --id");
        }
        return version == null || version.equals("latest")
                ? Call.get(Map.of(), "subjects", subject, "versions", "latest")
                : Call.get(Map.of("deleted", "true"), "subjects", subject, "versions", version);
    }
}
