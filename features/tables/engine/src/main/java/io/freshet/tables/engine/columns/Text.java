// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Text that stays as it is. */
final class Text {
    private Text() {}

    /** Half a surrogate pair has no form in UTF-8: it would come back as a question mark. */
    static String requireWhole(String text, String path) {
        if (!isWhole(text)) {
            throw RecordErrors.field(path, "contains an unpaired surrogate, which cannot be stored in a table");
        }
        return text;
    }

    static boolean isWhole(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (!Character.isHighSurrogate(c)
                        || i + 1 == text.length()
                        || !Character.isLowSurrogate(text.charAt(i + 1))) {
                    return false;
                }
                i++;
            }
        }
        return true;
    }

    /** JSON text with escapes for its unpaired surrogates. */
    static String escaped(String json) {
        return replaceUnpaired(json, c -> "\\u" + Integer.toHexString(c));
    }

    /** The text with the replacement character for its unpaired surrogates. */
    static String nearest(String text) {
        return replaceUnpaired(text, _ -> "\uFFFD");
    }

    private static String replaceUnpaired(String text, IntFunction<String> replacement) {
        return isWhole(text)
                ? text
                : text.codePoints()
                        .mapToObj(c -> Character.getType(c) == Character.SURROGATE
                                ? replacement.apply(c)
                                : Character.toString(c))
                        .collect(Collectors.joining());
    }
}
