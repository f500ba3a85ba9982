// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.http.WebRequest;
import io.freshet.http.WebResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The error bodies of Iceberg's REST protocol. Its clients parse every error below {@code /iceberg}, even one that no handler has produced. */
public final class IcebergErrors {
    private IcebergErrors() {}

    /** An {@link ErrorFormat}. Only the catalog itself may respond with 404, because clients take it to mean that the table does not exist. */
    public static WebResponse response(int status, String message) {
        String type = switch (status) {
            case 400 -> "BadRequestException";
            case 401 -> "NotAuthorizedException";
            case 403 -> "ForbiddenException";
            case 503 -> "ServiceUnavailableException";
            default -> "FreshetException";
        };
        return response(status == 404 ? 500 : status, type, message);
    }

    public static WebResponse response(int status, String type, String message) {
        return HttpRoutes.json(status, Map.of("error", Map.of("message", message, "type", type, "code", status)));
    }

    /** The format for a request that has no route. */
    static ErrorFormat formatOf(WebRequest request) {
        if (!isForCatalog(request)) {
            return ErrorFormat.JSON;
        }
        return request.path().equals(TokenEndpoint.PATH) ? TokenEndpoint::error : IcebergErrors::response;
    }

    /** Converts a plain-text error of the listener. Returns any other response unchanged. */
    static WebResponse convert(WebRequest request, WebResponse response) {
        if (response.status() < 400 || !response.type().equals(WebResponse.TEXT) || !isForCatalog(request)) {
            return response;
        }
        String message = new String(response.body(), StandardCharsets.UTF_8).strip();
        WebResponse converted = formatOf(request).response(response.status(), message);
        return new WebResponse(response.status(), converted.type(), response.headers(), converted.body());
    }

    private static boolean isForCatalog(WebRequest request) {
        return request.path().startsWith("/iceberg/");
    }
}
