// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Most mutations of a text only break its syntax. So a byte from 0x80 replaces the whole string, number or word that contains it with an
 * edge value.
 */
final class EdgeValues {
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[-.\\w\\x80-\\xff]+");
    private static final String[] VALUES = ("""
            null true false {} [] [[]] [null] [{}] {"a":{}} {"$ref":"#"} ["a","a"] 0 -1 -0.0 39 536870912 2147483647 -2147483648
            9223372036854775807 -9223372036854775808 18446744073709551616 1e400 1e999999999 1e-999999999 10e2147483647 1e9999999999
            "" "." "#" "#/%" "(" "a" "A" "R" "_kafka" "\\ud800" "\\u0000" "NaN" "-1" "999999999" "-999999999" "-2147483648" "1e999999999"
            "+999999999-12-31T23:59:59-18:00" "-999999999-01-01" "null" "string" "bytes" "long" "double" "number" "array" "object" "map"
            "struct" "type" "items" "default" "enum" "not" "oneOf" "allOf" "$ref" "$id" M group repeated max nan map<int32,M> uint64 bool
            """ + "[".repeat(900) + "]".repeat(900) + " " + "{\"not\":".repeat(90)
                    + "{}" + "}".repeat(90) + " " + "9".repeat(900))
            .split("\\s+");

    private EdgeValues() {}

    static String text(byte[] bytes) {
        return Samples.text(expand(bytes));
    }

    static byte[] expand(byte[] bytes) {
        return TOKEN.matcher(new String(bytes, ISO_8859_1))
                .replaceAll(token -> Matcher.quoteReplacement(replace(token.group())))
                .getBytes(ISO_8859_1);
    }

    private static String replace(String token) {
        for (char c : token.toCharArray()) {
            if (c >= 0x80 && c - 0x80 < VALUES.length) {
                return VALUES[c - 0x80];
            }
        }
        return token;
    }
}
