// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.http.WebReply;
import io.freshet.http.WebRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The error bodies of Iceberg's REST protocol. Its clients parse every error below {@code /iceberg}, even one that no handler has produced. */
public final class IcebergErrors {
    private IcebergErrors() {}

    /** An {@link ErrorFormat}. Only the catalog itself may respond with 404, because clients take it to mean that the table does not exist. */
    public static WebReply reply(int status, String message) {
        String type = switch (status) {
            case 400 -> "BadRequestException";
            case 401 -> "NotAuthorizedException";
            case 403 -> "ForbiddenException";
            case 503 -> "ServiceUnavailableException";
            default -> "FreshetException";
        };
        return reply(status == 404 ? 500 : status, type, message);
    }

    public static WebReply reply(int status, String type, String message) {
        return HttpRoutes.json(status, Map.of("error", Map.of("message", message, "type", type, "code", status)));
    }

    /** The format for a request that has no route. */
    static ErrorFormat formatOf(WebRequest request) {
        if (!isForCatalog(request)) {
            return ErrorFormat.JSON;
        }
        return request.path().equals(TokenEndpoint.PATH) ? TokenEndpoint::error : IcebergErrors::reply;
    }

    /** Converts a plain-text error of the listener. Returns any other response unchanged. */
    static WebReply convert(WebRequest request, WebReply response) {
        if (response.status() < 400 || !response.type().equals(WebReply.TEXT) || !isForCatalog(request)) {
            return response;
        }
        String message = new String(response.body(), StandardCharsets.UTF_8).strip();
        WebReply converted = formatOf(request).reply(response.status(), message);
        return new WebReply(response.status(), converted.type(), response.headers(), converted.body());
    }

    private static boolean isForCatalog(WebRequest request) {
        return request.path().startsWith("/iceberg/");
    }
}
