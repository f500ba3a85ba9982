// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.api;

import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.SchemaType;
import java.util.List;
import java.util.function.Function;

/** The table of routes. */
final class Routes {
    static final List<Route> ALL = List.of(
            route("GET", "", Route.Kind.LOOKUP, call -> "{}"),
            route("GET", "schemas/ids/*", Route.Kind.LOOKUP, SchemaEndpoints::byId),
            route("GET", "schemas/ids/*/schema", Route.Kind.LOOKUP, SchemaEndpoints::textById),
            route("GET", "schemas/ids/*/subjects", Route.Kind.READ, SchemaEndpoints::subjects),
            route("GET", "schemas/ids/*/versions", Route.Kind.READ, SchemaEndpoints::versions),
            route("GET", "schemas/guids/*", Route.Kind.LOOKUP, SchemaEndpoints::byGuid),
            route("GET", "schemas/guids/*/ids", Route.Kind.READ, SchemaEndpoints::idsOfGuid),
            route("GET", "schemas/types", Route.Kind.LOOKUP, call -> Json.write(SchemaType.values())),
            route("GET", "schemas/max-id", Route.Kind.READ, ContextEndpoints::maxId),
            route("PUT", "schemas/max-id", Route.Kind.DECISION, ContextEndpoints::reserve),
            route("GET", "schemas", Route.Kind.READ, ListEndpoints::schemas),
            route("GET", "subjects", Route.Kind.READ, ListEndpoints::subjects),
            route("POST", "subjects/*", Route.Kind.SEARCH, SubjectEndpoints::lookUp),
            route("DELETE", "subjects/*", Route.Kind.DECISION, SubjectEndpoints::deleteSubject),
            route("GET", "subjects/*/metadata", Route.Kind.READ, SubjectEndpoints::latestWithMetadata),
            route("GET", "subjects/*/versions", Route.Kind.READ, ListEndpoints::versions),
            route("POST", "subjects/*/versions", Route.Kind.DECISION, SubjectEndpoints::register),
            route("GET", "subjects/*/versions/*", Route.Kind.LOOKUP, SubjectEndpoints::version),
            route("DELETE", "subjects/*/versions/*", Route.Kind.DECISION, SubjectEndpoints::deleteVersion),
            route("GET", "subjects/*/versions/*/schema", Route.Kind.LOOKUP, SubjectEndpoints::text),
            route("GET", "subjects/*/versions/*/referencedby", Route.Kind.READ, ListEndpoints::referrers),
            route("POST", "compatibility/subjects/*/versions", Route.Kind.DECISION, SubjectEndpoints::check),
            route("POST", "compatibility/subjects/*/versions/*", Route.Kind.DECISION, SubjectEndpoints::check),
            route("GET", "config", Route.Kind.READ, ConfigEndpoints::get),
            route("PUT", "config", Route.Kind.DECISION, ConfigEndpoints::put),
            route("DELETE", "config", Route.Kind.DECISION, ConfigEndpoints::delete),
            route("GET", "config/*", Route.Kind.READ, ConfigEndpoints::get),
            route("PUT", "config/*", Route.Kind.DECISION, ConfigEndpoints::put),
            route("DELETE", "config/*", Route.Kind.DECISION, ConfigEndpoints::delete),
            route("GET", "mode", Route.Kind.READ, ModeEndpoints::get),
            route("PUT", "mode", Route.Kind.DECISION, ModeEndpoints::put),
            route("DELETE", "mode", Route.Kind.DECISION, ModeEndpoints::delete),
            route("GET", "mode/*", Route.Kind.READ, ModeEndpoints::get),
            route("PUT", "mode/*", Route.Kind.DECISION, ModeEndpoints::put),
            route("DELETE", "mode/*", Route.Kind.DECISION, ModeEndpoints::delete),
            route("GET", "contexts", Route.Kind.READ, ContextEndpoints::list),
            route("DELETE", "contexts/*", Route.Kind.DECISION, ContextEndpoints::delete));

    private Routes() {}

    private static Route route(String method, String path, Route.Kind kind, Function<Call, String> endpoint) {
        return new Route(method, path.isEmpty() ? List.of() : List.of(path.split("/", -1)), kind, endpoint);
    }

    static Route find(String method, List<String> path) {
        boolean isKnownPath = false;
        for (Route route : ALL) {
            if (route.matches(path)) {
                if (route.method().equals(method)) {
                    return route;
                }
                isKnownPath = true;
            }
        }
        throw isKnownPath ? ErrorCode.WRONG_METHOD.because("HTTP 405 Method Not Allowed") : unknown(path);
    }

    private static ApiError unknown(List<String> path) {
        String first = path.get(0);
        if (first.equals("subjects") && path.size() == 5 && path.get(4).equals("tags")) {
            return ApiError.unsupported("editing tags. Put the tags into the schema or its metadata");
        }
        return switch (first) {
            // Serializers ask for associations first, and use the topic's name only after a 404.
            case "associations" -> ErrorCode.NO_ROUTE.because("This schema registry does not support associations");
            case "exporters" -> ApiError.unsupported("exporters. Use 'freshet schemas import' to copy schemas");
            case "dek-registry" -> ApiError.unsupported("the management of encryption keys");
            case "catalog" -> ApiError.unsupported("the catalog of tags and business metadata");
            default -> ErrorCode.NO_ROUTE.because("HTTP 404 Not Found");
        };
    }
}
