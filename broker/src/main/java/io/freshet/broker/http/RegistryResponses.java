// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.http.WebRequest;
import io.freshet.http.WebResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The content types and error bodies of the Schema Registry REST API. Its clients parse every error, even one that no handler has produced. */
final class RegistryResponses {
    /** In order of preference. */
    private static final List<String> CONTENT_TYPES = List.of(
            "application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json");

    private RegistryResponses() {}

    /** An {@link ErrorFormat}. Only the registry itself may respond with 404, because clients take it to mean that a schema does not exist. */
    static WebResponse error(int status, String message) {
        int sent = status == 404 ? 500 : status;
        int code = switch (sent) {
            case 401, 403, 500 -> sent * 100 + 1;
            default -> sent;
        };
        return HttpRoutes.json(sent, Map.of("error_code", code, "message", message));
    }

    /** Converts a plain-text error of the listener, and sets a content type that the client accepts. */
    static WebResponse convert(WebRequest request, WebResponse response) {
        WebResponse json = response.status() >= 400 && response.type().equals(WebResponse.TEXT)
                ? error(response.status(), new String(response.body(), StandardCharsets.UTF_8).strip())
                : response;
        return new WebResponse(json.status(), contentType(request), response.headers(), json.body());
    }

    private static String contentType(WebRequest request) {
        String accepted = request.header("Accept").orElse("").toLowerCase(Locale.ROOT);
        return CONTENT_TYPES.stream().filter(accepted::contains).findFirst().orElse(CONTENT_TYPES.get(0));
    }
}
