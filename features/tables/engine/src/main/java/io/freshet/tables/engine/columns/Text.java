// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

/** Text that stays as it is. */
final class Text {
    private Text() {}

    /** Half a surrogate pair has no form in UTF-8: it would come back as a question mark. */
    static String requireWhole(String text, String path) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                if (!Character.isHighSurrogate(c)
                        || i + 1 == text.length()
                        || !Character.isLowSurrogate(text.charAt(i + 1))) {
                    throw RecordErrors.field(path, "contains an unpaired surrogate, which cannot be stored in a table");
                }
                i++;
            }
        }
        return text;
    }
}
