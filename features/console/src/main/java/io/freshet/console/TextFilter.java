// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

/** A case-insensitive substring filter. It runs in linear time (Knuth-Morris-Pratt), whereas {@link String#contains} can be quadratic. */
final class TextFilter {
    private final String wanted;
    /** For each prefix of {@code wanted}, the length of its longest proper prefix that is also its suffix. */
    private final int[] borders;

    TextFilter(String text) {
        this.wanted = lower(text);
        this.borders = new int[wanted.length()];
        for (int i = 1; i < borders.length; i++) {
            borders[i] = advance(borders[i - 1], wanted.charAt(i));
        }
    }

    /** Converts each code point separately, because {@link String#toLowerCase} takes quadratic time for text with certain letters. */
    static String lower(String text) {
        StringBuilder lower = new StringBuilder(text.length());
        text.codePoints().forEach(point -> lower.appendCodePoint(Character.toLowerCase(point)));
        return lower.toString();
    }

    boolean isIn(String lowerCaseText) {
        int matched = 0;
        for (int i = 0; i < lowerCaseText.length() && matched < borders.length; i++) {
            matched = advance(matched, lowerCaseText.charAt(i));
        }
        return matched == borders.length;
    }

    private int advance(int matched, char next) {
        int length = matched;
        while (length > 0 && wanted.charAt(length) != next) {
            length = borders[length - 1];
        }
        return wanted.charAt(length) == next ? length + 1 : 0;
    }
}
