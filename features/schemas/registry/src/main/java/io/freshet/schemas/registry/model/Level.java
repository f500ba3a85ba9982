// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import java.util.Arrays;
import java.util.Locale;

/** A compatibility level. */
public enum Level {
    NONE,
    BACKWARD,
    BACKWARD_TRANSITIVE,
    FORWARD,
    FORWARD_TRANSITIVE,
    FULL,
    FULL_TRANSITIVE;

    public static Level parse(String text) {
        try {
            return valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw ErrorCode.INVALID_LEVEL.because(
                    "Invalid compatibility level. Use one of " + Arrays.toString(values()));
        }
    }

    /** Whether a new schema must read the data of earlier ones. */
    public boolean isBackward() {
        return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
    }

    /** Whether earlier schemas must read the data of a new one. */
    public boolean isForward() {
        return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
    }

    public boolean isTransitive() {
        return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
    }
}
