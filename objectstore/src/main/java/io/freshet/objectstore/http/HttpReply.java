// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.http;

import io.freshet.common.ErrorKind;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpStatusClass;

/**
 * A complete response.
 *
 * @param text the beginning of the body, unless the call's target received it
 */
public record HttpReply(int status, HttpHeaders headers, String text) {
    public boolean isSuccess() {
        return HttpStatusClass.SUCCESS.contains(status);
    }

    /** Empty if the response does not have it. */
    public String header(String name) {
        return headers.get(name, "");
    }

    /**
     * What a status means unless the store's own error code is more specific. It is never INVALID, which would blame the caller.
     *
     * @param hasErrorCode false for the error page of a front end or proxy, which a retry may avoid
     */
    public static ErrorKind kindOfStatus(int status, boolean hasErrorCode) {
        return switch (status) {
            case 301, 401, 403, 501 -> ErrorKind.DENIED;
            case 404 -> ErrorKind.MISSING;
            case 200, 307, 408, 409, 425, 499 -> ErrorKind.UNAVAILABLE;
            case 416 -> ErrorKind.CORRUPT;
            case 429 -> ErrorKind.THROTTLED;
            default -> status >= 500 || !hasErrorCode ? ErrorKind.UNAVAILABLE : ErrorKind.DENIED;
        };
    }
}
