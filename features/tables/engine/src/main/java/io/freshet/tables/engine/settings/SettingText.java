// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Arrays;
import java.util.stream.Collectors;

/** An unparsed setting. Validation errors include its name. */
record SettingText(String name, String text) {
    FreshetException rejected(String why) {
        return new FreshetException(ErrorKind.INVALID, name + " is '" + text + "': " + why);
    }

    <T extends Enum<T>> T oneOf(Class<T> type) {
        return oneOf(type, text);
    }

    <T extends Enum<T>> T oneOf(Class<T> type, String word) {
        for (T value : type.getEnumConstants()) {
            if (value.name().equals(word)) {
                return value;
            }
        }
        String names = Arrays.stream(type.getEnumConstants()).map(Enum::name).collect(Collectors.joining(", "));
        throw rejected((word.equals(text) ? "it" : "'" + word + "'") + " must be one of " + names);
    }

    long number(long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Rejected with the same error as an out-of-range value.
        }
        throw rejected("it must be an integer from " + min + " to " + max);
    }
}
