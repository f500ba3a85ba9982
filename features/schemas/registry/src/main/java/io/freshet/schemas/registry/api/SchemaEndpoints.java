// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Guids;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Schemas by ID and by GUID. The caller must be allowed to read one of the subjects that use the schema. */
final class SchemaEndpoints {
    private SchemaEndpoints() {}

    static String byId(Call call) {
        SchemaId id = id(call);
        ObjectNode json = schema(call, id);
        if (call.flag("fetchMaxId")) {
            json.put("maxId", call.state().contexts().maxId(id.context()));
        }
        return Json.write(json);
    }

    static String textById(Call call) {
        return call.schema(id(call)).text();
    }

    static String subjects(Call call) {
        return Responses.page(
                call, uses(call).map(use -> use.subject().toString()).distinct());
    }

    static String versions(Call call) {
        return Responses.page(
                call,
                uses(call),
                use -> Json.object().put("subject", use.subject().toString()).put("version", use.version()));
    }

    static String byGuid(Call call) {
        return Json.write(schema(call, readableIds(call).get(0)));
    }

    static String idsOfGuid(Call call) {
        return Responses.page(
                call,
                readableIds(call).stream(),
                id -> Json.object().put("context", id.context()).put("id", id.number()));
    }

    private static ObjectNode schema(Call call, SchemaId id) {
        return call.schema(id)
                .write(Json.object()
                        .put("guid", call.state().schemas().meaning(id).guid()));
    }

    private static Stream<Versions.Use> uses(Call call) {
        return call.state()
                .versions()
                .uses(id(call))
                .filter(use -> (call.flag("deleted") || !use.isDeleted())
                        && call.attempt().mayRead(use.subject()));
    }

    /** Not empty. Those in the request's context come first. */
    private static List<SchemaId> readableIds(Call call) {
        List<SchemaId> ids = Guids.parse(call.argument(0))
                .map(guid -> call.state()
                        .schemas()
                        .withGuid(guid)
                        .limit(call.searchLimit())
                        .toList())
                .orElse(List.of());
        if (ids.isEmpty()) {
            throw ApiError.noSchema(call.argument(0));
        }
        List<SchemaId> readable = ids.stream()
                .filter(id -> isReadable(call, id))
                .sorted(Comparator.comparing(id -> !id.context().equals(call.context())))
                .toList();
        return readable.isEmpty() ? List.of(require(call, ids.get(0))) : readable;
    }

    /** The ID of the path, in the context of the parameter {@code subject}. */
    private static SchemaId id(Call call) {
        int number;
        try {
            number = Integer.parseInt(call.argument(0));
        } catch (NumberFormatException e) {
            throw ApiError.noSchema(call.argument(0));
        }
        if (number <= 0) {
            throw ApiError.noSchema(call.argument(0));
        }
        Subject hint = call.state().settings().resolve(Subject.parseScope(call.parameter("subject"), call.context()));
        SchemaId id = new SchemaId(hint.context(), number);
        if (!hint.isWide()
                && call.state().versions().isUsedBy(id, hint.name())
                && call.attempt().mayRead(hint)) {
            return id;
        }
        SchemaId found = inOtherContext(call, id, hint).orElse(id);
        return isReadable(call, found) ? found : require(call, found);
    }

    /** Deserializers name a subject without its context. The subject's schema outranks that of another subject in the default context. */
    private static Optional<SchemaId> inOtherContext(Call call, SchemaId id, Subject hint) {
        State state = call.state();
        boolean isUnqualified = call.routed().context() == null
                && !hint.isWide()
                && hint.equals(new Subject(Subject.DEFAULT_CONTEXT, call.parameter("subject")));
        if (!isUnqualified || state.versions().isUsedBy(id, hint.name())) {
            return Optional.empty();
        }
        List<SchemaId> ids = state.contexts().all().stream()
                .map(context -> new SchemaId(context, id.number()))
                .filter(other -> state.versions().isUsedBy(other, hint.name()))
                .toList();
        if (ids.stream()
                        .map(other -> state.schemas().meaning(other).fingerprints())
                        .map(fingerprints -> List.of(fingerprints.identity(), fingerprints.contract()))
                        .distinct()
                        .count()
                > 1) {
            call.attempt().require(Action.READ, hint);
            throw ErrorCode.NO_SCHEMA.because("Schema " + id.number() + " is ambiguous: subject '" + hint
                    + "' has different schemas with this ID in the contexts "
                    + ids.stream().map(SchemaId::context).toList()
                    + ". Append /contexts/.NAME to the URL of the registry");
        }
        return ids.stream().findFirst();
    }

    private static boolean isReadable(Call call, SchemaId id) {
        return call.state()
                .versions()
                .uses(id)
                .limit(call.searchLimit())
                .anyMatch(use -> call.attempt().mayRead(use.subject()));
    }

    /** Fails for a schema that is not readable, and audits the denial. The response does not reveal the subject. */
    private static SchemaId require(Call call, SchemaId id) {
        Versions.Use use =
                call.state().versions().uses(id).findFirst().orElseThrow(() -> ApiError.noSchema(call.argument(0)));
        try {
            call.attempt().require(Action.READ, use.subject());
            return id;
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.DENIED) {
                throw e;
            }
            throw ErrorCode.DENIED.because(
                    "Reading schema " + call.argument(0) + " requires the permission to read one of its subjects");
        }
    }
}
