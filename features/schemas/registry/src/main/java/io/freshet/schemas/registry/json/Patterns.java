// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.freshet.schemas.registry.format.Steps;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Matches the patterns of schemas with RE2/J, in linear time. Not thread-safe. */
final class Patterns {
    enum Match {
        YES,
        NO,
        UNKNOWN
    }

    private static final int MAX_LENGTH = 500;

    /** RE2/J expands counted repetitions when it compiles a pattern, and its matcher recurses over the result. */
    private static final long MAX_EXPANDED_LENGTH = 2_000;

    private static final Pattern COUNT = Pattern.compile("(\\)?)\\{(\\d+),?(\\d*)\\}");
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[^:]");
    private static final Pattern PREFIX = Pattern.compile("^\\^([\\w/:-]*)([?*{]?)");

    private final Steps steps;
    private final Map<String, Optional<Pattern>> compiled = new HashMap<>();

    Patterns(Steps steps) {
        this.steps = steps;
    }

    /** UNKNOWN for a pattern that is too large or has lookarounds or backreferences, and for characters on which dialects disagree. */
    Match match(String pattern, String text) {
        steps.take(1 + text.length() / 100);
        Optional<Pattern> regex = compiled.computeIfAbsent(pattern, this::compile);
        if (regex.isEmpty() || text.chars().anyMatch(Patterns::isDisputed)) {
            return Match.UNKNOWN;
        }
        steps.take((long) regex.get().programSize() * (text.length() + 1) / 50);
        return regex.get().matcher(text).find() ? Match.YES : Match.NO;
    }

    private static boolean isDisputed(int character) {
        return Character.isISOControl(character)
                || Character.isSurrogate((char) character)
                || character == 0xFEFF
                || (character != ' ' && Character.isSpaceChar(character));
    }

    private Optional<Pattern> compile(String pattern) {
        // JSON Schema's dialect has neither quoting nor flags, and both could hide the operand of a repetition.
        if (pattern.length() > MAX_LENGTH
                || pattern.contains("\\Q")
                || FLAGS.matcher(pattern).find()) {
            return Optional.empty();
        }
        long size = expandedLength(pattern);
        steps.take(pattern.length() * 10L);
        if (size > MAX_EXPANDED_LENGTH) {
            return Optional.empty();
        }
        steps.take(size / 4);
        try {
            return Optional.of(Pattern.compile(pattern));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    /** An upper bound: it assumes that all counted groups are nested. */
    private static long expandedLength(String pattern) {
        double characters = pattern.length();
        double groups = 1;
        for (var count = COUNT.matcher(pattern); count.find(); ) {
            double times = 1 + Double.parseDouble(count.group(count.start(3) == count.end(3) ? 2 : 3));
            if (count.start(1) == count.end(1)) {
                characters += times;
            } else {
                groups *= times;
            }
        }
        return (long) (characters * groups);
    }

    /** True if the patterns start with different literal text, so that no name matches both. */
    boolean areDisjoint(String first, String second) {
        steps.take(5 + (first.length() + second.length()) / 4);
        String one = prefix(first);
        String other = prefix(second);
        return !one.startsWith(other) && !other.startsWith(one);
    }

    private static String prefix(String pattern) {
        var start = PREFIX.matcher(pattern);
        if (pattern.contains("|") || !start.find() || start.start(1) == start.end(1)) {
            return "";
        }
        return pattern.substring(start.start(1), start.end(1) - (start.end(2) - start.start(2)));
    }
}
