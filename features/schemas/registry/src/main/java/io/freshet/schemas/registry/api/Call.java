// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.operation.Attempt;
import io.freshet.schemas.registry.operation.StoredSchemas;
import io.freshet.schemas.registry.state.State;
import java.util.Objects;

/**
 * What an endpoint reads from its request.
 *
 * @param isTentative whether the state may lag, and an error leads to another attempt; long searches are left to that one
 */
public record Call(RoutedRequest routed, Attempt attempt, boolean isTentative) {
    State state() {
        return attempt.state();
    }

    String context() {
        return Objects.requireNonNullElse(routed.context(), Subject.DEFAULT_CONTEXT);
    }

    String argument(int index) {
        return routed.arguments().get(index);
    }

    ObjectNode body() {
        return Json.ofRequest(routed.request().body());
    }

    /** Empty if it is absent. */
    String parameter(String name) {
        return routed.request().parameters().getOrDefault(name, "");
    }

    boolean flag(String name) {
        return Boolean.parseBoolean(parameter(name));
    }

    int number(String name, int fallback) {
        try {
            return parameter(name).isEmpty() ? fallback : Integer.parseInt(parameter(name));
        } catch (NumberFormatException e) {
            throw ErrorCode.BAD_REQUEST.because("The parameter '" + name + "' must be an integer");
        }
    }

    /** How many versions to examine for a permission. A schema may have thousands, which must not delay other lookups. */
    int searchLimit() {
        return isTentative ? 64 : Integer.MAX_VALUE;
    }

    /** The subject of the path, even if it is an alias. It is not authorized. */
    Subject namedSubject() {
        return Subject.parse(argument(0), context());
    }

    /** The subject of the path, or the target if it is an alias. The caller must be allowed the action on it. */
    Subject subject(Action action) {
        Subject named = namedSubject();
        Subject subject = state().settings().resolve(named);
        if (!subject.equals(named)) {
            attempt.require(Action.READ, named);
        }
        attempt.require(action, subject);
        return subject;
    }

    int version() {
        return Version.parseNumber(argument(1));
    }

    /** The subject, context or registry whose configuration or mode the path names. Aliases do not apply. */
    Subject scope() {
        return Subject.parseScope(routed.arguments().isEmpty() ? "" : argument(0), context());
    }

    /** Everyone may read the settings of the registry and of contexts, since subjects inherit them. */
    Subject scopeToRead() {
        Subject scope = scope();
        if (!scope.isWide()) {
            attempt.require(Action.READ, scope);
        }
        return scope;
    }

    Subject scopeToChange() {
        Subject scope = scope();
        if (scope.isWide()) {
            attempt.caller().requireOperator();
        } else {
            attempt.require(Action.CONFIGURE, scope);
        }
        return scope;
    }

    boolean normalizes(Subject subject) {
        return flag("normalize") || state().settings().config(subject).normalizes();
    }

    /** In the requested format. */
    Definition schema(SchemaId id) {
        return StoredSchemas.inFormat(attempt, id, routed.format());
    }
}
