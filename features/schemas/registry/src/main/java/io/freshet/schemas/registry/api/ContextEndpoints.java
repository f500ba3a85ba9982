// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;

/** Contexts, and the maximum ID of each. */
final class ContextEndpoints {
    private ContextEndpoints() {}

    /** Omits a context that has subjects, none of which the caller may read. */
    static String list(Call call) {
        Versions versions = call.state().versions();
        return Responses.page(call, call.state().contexts().all().stream().filter(context -> {
            Subject all = new Subject(context, "");
            return context.equals(Subject.DEFAULT_CONTEXT)
                    || versions.subjects(all).findAny().isEmpty()
                    || versions.subjects(all).anyMatch(summary -> call.attempt().mayRead(summary.subject()));
        }));
    }

    /** Its IDs stay reserved. */
    static String delete(Call call) {
        call.attempt().caller().requireOperator();
        State state = call.state();
        Subject scope = new Subject(Subject.parseContext(call.argument(0)), "");
        if (scope.equals(Subject.GLOBAL)) {
            throw ErrorCode.NOT_PERMITTED.because("The default context cannot be deleted");
        }
        if (state.versions().subjects(scope).findAny().isPresent()) {
            throw ErrorCode.NOT_PERMITTED.because(
                    "Cannot delete " + scope.describe() + ". First delete its subjects permanently");
        }
        state.settings().mode(scope).requireWritable(scope);
        state.contexts().remove(scope.context());
        state.settings().setConfig(scope, null);
        state.settings().setMode(scope, null);
        call.attempt().audit("deleted " + scope.describe());
        return "{}";
    }

    static String maxId(Call call) {
        return Json.write(Json.object().put("maxId", call.state().contexts().maxId(call.context())));
    }

    static String reserve(Call call) {
        call.attempt().caller().requireOperator();
        Integer maxId = Json.integer(call.body(), "maxId");
        if (maxId == null || maxId < 0) {
            throw ErrorCode.INVALID_REQUEST.because("Set the field 'maxId' to the maximum ID to reserve");
        }
        SchemaId id = new SchemaId(call.context(), maxId);
        call.state().contexts().reserve(id);
        call.attempt().audit("reserved the schema IDs up to " + id);
        return maxId(call);
    }
}
