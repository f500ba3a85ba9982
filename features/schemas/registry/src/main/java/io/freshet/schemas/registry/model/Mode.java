// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Which changes a subject accepts. */
public enum Mode {
    READWRITE,
    READONLY,
    /** Read-only, whatever the modes of narrower scopes are. */
    READONLY_OVERRIDE,
    IMPORT;

    public static Mode parse(@Nullable String text) {
        try {
            return valueOf(String.valueOf(text).toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw ErrorCode.INVALID_MODE.because("Invalid mode. Use one of " + Arrays.toString(values()));
        }
    }

    public void requireWritable(Subject scope) {
        if (this == READONLY || this == READONLY_OVERRIDE) {
            throw ErrorCode.NOT_PERMITTED.because(
                    "Cannot change " + scope.describe() + ": it is in read-only mode. Set the mode READWRITE first");
        }
    }
}
