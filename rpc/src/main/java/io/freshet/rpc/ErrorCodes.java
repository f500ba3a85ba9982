// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import io.freshet.common.ErrorKind;

/** The numbers of the error kinds in binary messages between nodes. Released numbers never change. */
public final class ErrorCodes {
    private ErrorCodes() {}

    public static int codeOf(ErrorKind kind) {
        return switch (kind) {
            case UNAVAILABLE -> 1;
            case THROTTLED -> 2;
            case FENCED -> 3;
            case INDETERMINATE -> 4;
            case MISSING -> 5;
            case INVALID -> 6;
            case DENIED -> 7;
            case CORRUPT -> 8;
            case INTERNAL -> 9;
        };
    }

    /** Returns INTERNAL for a kind that only a newer release has. */
    public static ErrorKind kindOf(int code) {
        for (ErrorKind kind : ErrorKind.values()) {
            if (codeOf(kind) == code) {
                return kind;
            }
        }
        return ErrorKind.INTERNAL;
    }
}
