// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Config;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.state.Settings;
import java.util.stream.Collectors;

/** The configuration of a subject, a context or the registry. */
final class ConfigEndpoints {
    private ConfigEndpoints() {}

    /** Clients rely on a 404 for a subject without a configuration, and on a level in every other response. */
    static String get(Call call) {
        Subject scope = call.scopeToRead();
        Config effective = call.state().settings().config(scope);
        boolean inherits =
                scope.equals(Subject.GLOBAL) || call.routed().arguments().isEmpty() || call.flag("defaultToGlobal");
        return Json.write((inherits ? effective : own(call, scope).withLevel(effective.level())).json());
    }

    /** Keeps the fields that the request lacks. */
    static String put(Call call) {
        Subject scope = call.scopeToChange();
        Settings settings = call.state().settings();
        Config update = Config.ofRequest(call.body());
        if (update.json().isEmpty()) {
            throw ErrorCode.INVALID_LEVEL.because(
                    "Invalid compatibility level: the request sets nothing. Set the field 'compatibility'");
        }
        update.alias(scope.context()).ifPresent(target -> {
            if (scope.isWide() || target.equals(scope)) {
                throw ErrorCode.INVALID_SUBJECT.because("Only a subject can be an alias, and only of another subject");
            }
            call.attempt().require(Action.READ, target);
            if (call.state().schemas().isReferenced(scope)) {
                throw ErrorCode.STILL_REFERENCED.because("Subject '" + scope
                        + "' cannot become an alias, because that would change the schemas that reference it");
            }
        });
        settings.mode(scope).requireWritable(scope);
        settings.setConfig(
                scope, settings.ownConfig(scope).orElseGet(Config::empty).with(update));
        call.attempt().audit("configured " + scope.describe() + ": " + describe(update));
        return Json.write(update.toRequest());
    }

    static String delete(Call call) {
        Subject scope = call.scopeToChange();
        Settings settings = call.state().settings();
        if (!scope.isWide() && settings.ownConfig(scope).isEmpty()) {
            throw ApiError.noSubject(scope);
        }
        Config before = settings.ownConfig(scope)
                .orElseGet(Config::empty)
                .withLevel(settings.config(scope).level());
        settings.mode(scope).requireWritable(scope);
        settings.setConfig(scope, null);
        call.attempt().audit("deleted the configuration of " + scope.describe());
        return Json.write(before.json());
    }

    private static Config own(Call call, Subject scope) {
        return call.state()
                .settings()
                .ownConfig(scope)
                .orElseThrow(() -> ErrorCode.NO_CONFIG.because(
                        "Subject '" + scope + "' does not have subject-level compatibility configured"));
    }

    /** Without metadata and rules, which may contain secrets. */
    private static String describe(Config update) {
        return update.json()
                .propertyStream()
                .map(field -> field.getKey()
                        + (field.getValue().isObject()
                                ? ""
                                : "=" + ApiError.shorten(field.getValue().toString(), 200)))
                .collect(Collectors.joining(", "));
    }
}
