// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.copy.RegistryApi;
import io.freshet.schemas.copy.RegistryApi.Call;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that send a schema file to the registry. */
@SuppressWarnings("NullAway.Init")
abstract class SubmitCommand implements Callable<Integer> {
    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?:@(\\d+|latest))?");

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject, such as orders-value.")
    String subject;

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema.")
    Path file;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json (default: from the extension .avsc, .proto or .json).")
    SchemaFile.@Nullable Type type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[@VERSION]",
            description =
                    "A registered schema that this one uses under NAME: an Avro type, a Protobuf import or a $$ref."
                            + " The default version is the latest. Can be repeated.")
    List<String> references = new ArrayList<>();

    @Option(names = "--normalize", description = "Ignore differences in order that do not change the schema.")
    boolean normalizes;

    @Mixin
    RegistryConnection cluster;

    @Mixin
    CommandOutput print;

    abstract int submit(RegistryApi registry, String body);

    @Override
    public Integer call() {
        SchemaFile schema = SchemaFile.read(file, type);
        RegistryApi registry = cluster.open();
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", schema.type().apiName())
                .put("schema", schema.text());
        references.forEach(reference -> body.withArray("references").add(resolve(registry, reference)));
        String json = body.toString();
        if (json.getBytes(StandardCharsets.UTF_8).length > RegistryService.MAX_BODY_BYTES) {
            throw new FreshetException(ErrorKind.INVALID, file + " is too large to be a schema");
        }
        return submit(registry, json);
    }

    private ObjectNode resolve(RegistryApi registry, String reference) {
        Matcher parts = REFERENCE.matcher(reference);
        if (!parts.matches()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--reference must be NAME=SUBJECT or NAME=SUBJECT@VERSION, such as money.proto=money@2, not "
                            + reference);
        }
        String name = parts.group(2);
        String context = subject.startsWith(":.") && !name.startsWith(":.")
                ? subject.substring(0, subject.indexOf(':', 2) + 1)
                : "";
        JsonNode version = registry.require(Call.get(
                Map.of(),
                "subjects",
                context + name,
                "versions",
                Objects.requireNonNullElse(parts.group(3), "latest")));
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", parts.group(1))
                .put("subject", name)
                .put("version", version.path("version").asInt());
    }

    /** Without {@code --normalize}, the subject's configuration decides. */
    Call post(String body, String... path) {
        return new Call(
                "POST",
                List.of(path),
                normalizes ? Map.of("verbose", "true", "normalize", "true") : Map.of("verbose", "true"),
                body);
    }

    @Command(
            name = "register",
            description = "Registers a schema as the next version of a subject, unless the subject already has it.",
            mixinStandardHelpOptions = true)
    static final class Register extends SubmitCommand {
        /** The JSON of this command. */
        record Registered(String subject, int version, int id) {}

        @Override
        int submit(RegistryApi registry, String body) {
            JsonNode response = registry.require(post(body, "subjects", subject, "versions"));
            Registered result = new Registered(
                    subject,
                    response.path("version").asInt(),
                    response.path("id").asInt());
            print.text("%s is version %s of subject %s, with the ID %s.", file, result.version, subject, result.id);
            print.json(result);
            return 0;
        }
    }

    @Command(
            name = "check",
            description =
                    "Checks a schema against a subject without registering it. Exits with 0 only if it is compatible.",
            mixinStandardHelpOptions = true)
    static final class Check extends SubmitCommand {
        /** The JSON of this command. */
        record Checked(String subject, boolean compatible, List<String> messages) {}

        @Override
        int submit(RegistryApi registry, String body) {
            JsonNode response = registry.require(post(body, "compatibility", "subjects", subject, "versions"));
            Checked result = new Checked(
                    subject,
                    response.path("is_compatible").asBoolean(),
                    response.path("messages")
                            .valueStream()
                            .map(JsonNode::asText)
                            .toList());
            print.text("%s is %s with subject %s.", file, result.compatible ? "compatible" : "not compatible", subject);
            result.messages.forEach(message -> print.text("  " + message));
            print.json(result);
            return result.compatible ? 0 : 1;
        }
    }
}
