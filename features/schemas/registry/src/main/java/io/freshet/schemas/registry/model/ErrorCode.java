// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

/** The error codes of the API. The first three digits are the HTTP status. */
public enum ErrorCode {
    BAD_REQUEST(400),
    DENIED(40301),
    NO_ROUTE(404),
    NO_SUBJECT(40401),
    NO_VERSION(40402),
    NO_SCHEMA(40403),
    SUBJECT_SOFT_DELETED(40404),
    SUBJECT_NOT_SOFT_DELETED(40405),
    VERSION_SOFT_DELETED(40406),
    VERSION_NOT_SOFT_DELETED(40407),
    NO_CONFIG(40408),
    NO_MODE(40409),
    WRONG_METHOD(405),
    INCOMPATIBLE(409),
    INVALID_REQUEST(422),
    INVALID_SCHEMA(42201),
    INVALID_VERSION(42202),
    INVALID_LEVEL(42203),
    INVALID_MODE(42204),
    NOT_PERMITTED(42205),
    STILL_REFERENCED(42206),
    OTHER_ID(42207),
    INVALID_SUBJECT(42208),
    TOO_LARGE(42209),
    BUSY(429),
    INTERNAL(500),
    STORE_FAILED(50001),
    TIMED_OUT(50002);

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    public int status() {
        return number < 1_000 ? number : number / 100;
    }

    public ApiError because(String message) {
        return new ApiError(this, message);
    }
}
