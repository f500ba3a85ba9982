// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

/** Ends a request with an error code of the API. It never leaves this module. Clients match parts of the messages that are built here. */
public final class ApiError extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_MESSAGE_LENGTH = 8_000;

    private final ErrorCode code;

    ApiError(ErrorCode code, String message) {
        super(shorten(message, MAX_MESSAGE_LENGTH), null, false, false);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }

    public static ApiError noSubject(Subject subject) {
        return ErrorCode.NO_SUBJECT.because("Subject '" + subject + "' not found.");
    }

    public static ApiError noSchema(String idOrGuid) {
        return ErrorCode.NO_SCHEMA.because("Schema " + idOrGuid + " not found");
    }

    public static ApiError invalidSchema(String reason) {
        return ErrorCode.INVALID_SCHEMA.because("Invalid schema: " + reason);
    }

    public static ApiError unsupported(String what) {
        return ErrorCode.NOT_PERMITTED.because("This schema registry does not support " + what);
    }

    public static String shorten(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length) + "...";
    }
}
