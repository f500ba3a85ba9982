// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import io.freshet.schemas.api.RegistryService.Request;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.operation.Attempt;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request with its route.
 *
 * @param context of the prefix {@code /contexts/C}, or null
 * @param arguments the segments that match the route's wildcards
 */
public record RoutedRequest(
        Request request, Route route, @Nullable String context, List<String> arguments) {
    public static RoutedRequest of(Request request) {
        List<String> path = request.path();
        while (!path.isEmpty() && path.get(path.size() - 1).isEmpty()) {
            path = path.subList(0, path.size() - 1);
        }
        String context = null;
        if (path.size() > 2 && path.get(0).equals("contexts")) {
            context = Subject.parseContext(path.get(1));
            path = path.subList(2, path.size());
        }
        Route route = Routes.find(request.method(), path);
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i < path.size(); i++) {
            if (route.pattern().get(i).equals("*")) {
                arguments.add(path.get(i));
            }
        }
        return new RoutedRequest(request, route, context, arguments);
    }

    /** A lookup of something that changes is a read. */
    public Route.Kind kind() {
        boolean isLatest = arguments.size() == 2
                && (arguments.get(1).equals("latest") || arguments.get(1).startsWith("-"));
        boolean changes = isLatest || Boolean.parseBoolean(request.parameters().get("fetchMaxId"));
        return route.kind() == Route.Kind.LOOKUP && changes ? Route.Kind.READ : route.kind();
    }

    /** The query parameter, or empty. */
    public String format() {
        return request.parameters().getOrDefault("format", "");
    }

    /**
     * Returns the body of a successful response.
     *
     * @param isTentative whether an error leads to another attempt on the latest state
     */
    public String serve(Attempt attempt, boolean isTentative) {
        return route.endpoint().apply(new Call(this, attempt, isTentative));
    }
}
