// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.Contract;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.Mode;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.operation.Compatibility;
import io.freshet.schemas.registry.operation.Deletion;
import io.freshet.schemas.registry.operation.Import;
import io.freshet.schemas.registry.operation.Lookup;
import io.freshet.schemas.registry.operation.Referrers;
import io.freshet.schemas.registry.operation.Registration;
import io.freshet.schemas.registry.operation.Submission;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.List;
import java.util.stream.IntStream;

/** The operations on one subject and its versions. */
final class SubjectEndpoints {
    private SubjectEndpoints() {}

    static String register(Call call) {
        Subject named = call.namedSubject();
        Submission submission = Submission.of(call.body());
        if (call.flag("import")
                || (submission.id() > 0 && call.state().settings().mode(named) == Mode.IMPORT)) {
            call.attempt().require(Action.REGISTER, named);
            return identifiers(call, Import.add(call.attempt(), named, submission));
        }
        Subject subject = call.subject(Action.REGISTER);
        Registration.Result result =
                Registration.register(call.attempt(), subject, submission, call.normalizes(subject));
        return result.isCompleted()
                ? Json.write(Responses.version(call, result.version()))
                : identifiers(call, result.version());
    }

    /** Without the text: clients would cache it instead of their own, which may be in another format. */
    private static String identifiers(Call call, Version version) {
        return Json.write(Json.object()
                .put("id", version.id().number())
                .put("version", version.number())
                .put("guid", call.state().schemas().meaning(version.id()).guid()));
    }

    static String lookUp(Call call) {
        Subject subject = call.subject(Action.READ);
        Version version = Lookup.find(
                call.attempt(), subject, Definition.of(call.body()), call.normalizes(subject), call.flag("deleted"));
        return Json.write(Responses.version(call, version));
    }

    static String version(Call call) {
        return Json.write(Responses.version(call, requested(call)));
    }

    static String text(Call call) {
        return call.schema(requested(call).id()).text();
    }

    private static Version requested(Call call) {
        Subject subject = call.state().settings().resolve(call.namedSubject());
        boolean includesDeleted = call.flag("deleted");
        return Referrers.readableVersion(call.attempt(), subject, call.version(), includesDeleted, call.searchLimit())
                .orElseGet(() ->
                        call.state().versions().require(call.subject(Action.READ), call.version(), includesDeleted));
    }

    static String latestWithMetadata(Call call) {
        Subject subject = call.subject(Action.READ);
        List<String> keys = List.of(call.parameter("key").split("\n", -1));
        List<String> values = List.of(call.parameter("value").split("\n", -1));
        if (call.parameter("key").isEmpty() || keys.size() != values.size()) {
            throw ErrorCode.INVALID_REQUEST.because(
                    "Pass the parameters 'key' and 'value' once for each metadata property");
        }
        State state = call.state();
        state.versions().requireSubject(subject, call.flag("deleted"));
        return state.versions()
                .newestFirst(subject)
                .filter(version -> call.flag("deleted") || !version.isDeleted())
                .filter(version -> !state.schemas()
                        .meaning(version.id())
                        .fingerprints()
                        .contract()
                        .isEmpty())
                .filter(version -> {
                    Contract contract = state.schemas().definition(version.id()).contract();
                    return IntStream.range(0, keys.size())
                            .allMatch(i -> values.get(i).equals(contract.property(keys.get(i))));
                })
                .findFirst()
                .map(version -> Json.write(Responses.version(call, version)))
                .orElseThrow(() -> ErrorCode.NO_SCHEMA.because("Schema not found"));
    }

    /** Any schema is compatible with the latest version of a subject that has none. */
    static String check(Call call) {
        Subject subject = call.subject(Action.READ);
        Versions versions = call.state().versions();
        Version version = null;
        if (call.routed().arguments().size() > 1) {
            version = call.version() == Version.LATEST
                    ? versions.find(subject, Version.LATEST, false).orElse(null)
                    : versions.require(subject, call.version(), false);
        }
        List<String> problems = Compatibility.check(
                call.attempt(), subject, Definition.of(call.body()), call.normalizes(subject), version);
        ObjectNode json = Json.object().put("is_compatible", problems.isEmpty());
        if (call.flag("verbose")) {
            problems.forEach(json.putArray("messages")::add);
        }
        return Json.write(json);
    }

    static String deleteSubject(Call call) {
        return Json.write(Deletion.deleteSubject(call.attempt(), call.subject(Action.DELETE), call.flag("permanent")));
    }

    static String deleteVersion(Call call) {
        return Json.write(Deletion.deleteVersion(
                call.attempt(), call.subject(Action.DELETE), call.version(), call.flag("permanent")));
    }
}
