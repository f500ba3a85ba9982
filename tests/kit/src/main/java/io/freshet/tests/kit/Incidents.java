// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What went wrong in the servers of this JVM and of its child processes: exits, hung stops, ERROR lines and leaked buffers.
 * {@link IncidentCheck} checks them after each test. A program without JUnit calls {@link #requireOnly} itself. Thread-safe.
 */
public final class Incidents {
    /** Expectations do not apply to the text after this, so that an expected error does not excuse a later crash. */
    static final String CONTEXT = "; its log ends with:\n";

    private static final int MAX_SHOWN = 20;
    private static final Queue<String> REPORTED = new ConcurrentLinkedQueue<>();
    private static final Set<Runnable> SOURCES = ConcurrentHashMap.newKeySet();

    private static volatile List<Pattern> allowed = List.of();

    private Incidents() {}

    public static void report(String incident) {
        if (!matches(allowed, incident)) {
            REPORTED.add(incident);
        }
    }

    /** From now on, ignores only the incidents in which one of the regular expressions is found. */
    static void allowOnly(String... regexes) {
        SOURCES.forEach(Runnable::run);
        allowed = compile(regexes);
    }

    private static List<Pattern> compile(String... regexes) {
        return Stream.of(regexes)
                .map(regex -> Pattern.compile(regex, Pattern.DOTALL))
                .toList();
    }

    private static boolean matches(List<Pattern> patterns, String incident) {
        String text = incident.split(CONTEXT, 2)[0];
        return patterns.stream().anyMatch(pattern -> pattern.matcher(text).find());
    }

    /** Runs {@code source} before each check, so that it can report what is new. */
    static void watch(Runnable source) {
        SOURCES.add(source);
    }

    /** Runs {@code source} for the last time. */
    static void unwatch(Runnable source) {
        if (SOURCES.remove(source)) {
            source.run();
        }
    }

    /** Removes all incidents, and returns those in which none of the regular expressions is found. */
    public static List<String> takeExcept(String... expected) {
        SOURCES.forEach(Runnable::run);
        List<Pattern> patterns = compile(expected);
        return Stream.generate(REPORTED::poll)
                .takeWhile(Objects::nonNull)
                .filter(incident -> !matches(patterns, incident))
                .toList();
    }

    /** Fails if {@link #takeExcept} returns any incident. */
    public static void requireOnly(String... expected) {
        List<String> unexpected = takeExcept(expected);
        if (unexpected.isEmpty()) {
            return;
        }
        Map<String, String> firstOfKind = new LinkedHashMap<>();
        unexpected.forEach(
                incident -> firstOfKind.putIfAbsent(incident.split("\n", 2)[0].replaceAll("\\d+", ""), incident));
        throw new AssertionError("Unexpected incidents: " + unexpected.size()
                + ". Fix the cause, or declare those that the test provokes with FaultErrors or @Expects."
                + firstOfKind.values().stream()
                        .limit(MAX_SHOWN)
                        .map(incident -> "\n* " + incident)
                        .collect(Collectors.joining()));
    }
}
