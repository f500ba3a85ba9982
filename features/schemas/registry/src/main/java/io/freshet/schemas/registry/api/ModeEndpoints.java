// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.Mode;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.state.Settings;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.Optional;

/** The mode of a subject, a context or the registry. */
final class ModeEndpoints {
    private ModeEndpoints() {}

    static String get(Call call) {
        Subject scope = call.scopeToRead();
        Settings settings = call.state().settings();
        if (scope.equals(Subject.GLOBAL) || call.routed().arguments().isEmpty() || call.flag("defaultToGlobal")) {
            return json(settings.mode(scope));
        }
        return json(settings.ownMode(scope)
                .orElseThrow(() -> ErrorCode.NO_MODE.because(
                        "Subject '" + scope + "' does not have subject-level mode configured")));
    }

    static String put(Call call) {
        Subject scope = call.scopeToChange();
        Mode mode = Mode.parse(Json.text(call.body(), "mode"));
        authorize(call, scope, mode);
        Settings settings = call.state().settings();
        if (mode == Mode.IMPORT
                && settings.mode(scope) != Mode.IMPORT
                && !call.flag("force")
                && hasLiveVersions(call.state(), scope)) {
            throw ErrorCode.NOT_PERMITTED.because("Cannot import since found existing subjects in " + scope.describe()
                    + ". Set force=true to import next to them");
        }
        settings.setMode(scope, mode);
        call.attempt().audit("set the mode of " + scope.describe() + " to " + mode);
        return json(mode);
    }

    static String delete(Call call) {
        Subject scope = call.scopeToChange();
        Settings settings = call.state().settings();
        Mode before = scope.isWide()
                ? settings.mode(scope)
                : settings.ownMode(scope).orElseThrow(() -> ApiError.noSubject(scope));
        authorize(call, scope, before);
        settings.setMode(scope, null);
        call.attempt().audit("deleted the mode of " + scope.describe());
        return json(before);
    }

    /** A subject that left an import or a read-only context would take IDs that the source registry assigns too. */
    private static void authorize(Call call, Subject scope, Mode mode) {
        Settings settings = call.state().settings();
        boolean isImport = mode == Mode.IMPORT || settings.ownMode(scope).equals(Optional.of(Mode.IMPORT));
        if (!scope.isWide() && (isImport || settings.mode(new Subject(scope.context(), "")) != Mode.READWRITE)) {
            call.attempt().caller().requireOperator();
        }
    }

    private static boolean hasLiveVersions(State state, Subject scope) {
        Versions versions = state.versions();
        if (!scope.isWide()) {
            return versions.summary(scope).liveCount() > 0;
        }
        return (scope.equals(Subject.GLOBAL) ? versions.subjectsOfAllContexts() : versions.subjects(scope))
                .anyMatch(summary -> summary.liveCount() > 0);
    }

    private static String json(Mode mode) {
        return Json.write(Json.object().put("mode", mode.name()));
    }
}
