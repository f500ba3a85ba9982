// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import com.google.re2j.PatternSyntaxException;
import io.freshet.broker.api.ClientPatterns;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/** The regular expressions of {@code --topics} and {@code --groups}. */
public final class Patterns {
    private static final int MAX_PATTERNS = 100;

    private Patterns() {}

    /** Accepts the names that one of the patterns matches as a whole, or all names if there is none. INVALID for a wrong pattern. */
    public static Predicate<String> anyOf(List<String> patterns) {
        requireAtMost(MAX_PATTERNS, patterns);
        List<Predicate<String>> matchers =
                patterns.stream().map(Patterns::compile).toList();
        return name -> matchers.isEmpty() || matchers.stream().anyMatch(matcher -> matcher.test(name));
    }

    static void requireAtMost(int max, List<String> patterns) {
        if (patterns.size() > max) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "There are " + patterns.size() + " patterns, and the maximum is " + max
                            + "; combine them, as in 'orders|payments'");
        }
    }

    private static Predicate<String> compile(String pattern) {
        try {
            return ClientPatterns.matcher(pattern);
        } catch (PatternSyntaxException | InvalidRegularExpression e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "'" + pattern + "' is not a valid regular expression (for example, '.*' selects everything): "
                            + e.getMessage(),
                    e);
        }
    }
}
