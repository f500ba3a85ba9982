// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.utils.Utils;

/** The checks of one run, and the errors that its applications saw. Thread-safe. */
final class Report {
    private final Map<String, Check> checks = new LinkedHashMap<>();
    private final Map<String, String> errors = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();

    private record Check(long value, long bound) {}

    /** Of several values with one name, keeps the worst. */
    synchronized void atMost(String name, long value, long bound) {
        checks.merge(name, new Check(value, bound), (a, b) -> a.bound - a.value <= b.bound - b.value ? a : b);
    }

    synchronized void error(String client, Throwable error) {
        Throwable cause =
                error instanceof ExecutionException ? Objects.requireNonNullElse(error.getCause(), error) : error;
        errors.putIfAbsent(client + ": " + cause.getClass().getSimpleName(), Utils.stackTrace(cause));
    }

    synchronized void fail(String message) {
        failures.add(message);
    }

    /** Adds to the seed's summary line. */
    synchronized void outcome(String text) {
        outcomes.add(text);
    }

    synchronized String outcomes() {
        return String.join("; ", outcomes);
    }

    /** Records the failure of a step instead of throwing it, so that the later steps still run. */
    void step(String name, Tasks.Action action) {
        long beginMs = Tasks.nowMs();
        try {
            action.run();
        } catch (Exception | AssertionError e) {
            fail(name + ": " + e);
        }
        System.out.println("  " + name + " took " + (Tasks.nowMs() - beginMs) + " ms");
    }

    /** Prints all checks beside those of a completed run on Kafka, which may be empty, and returns the failed ones. */
    synchronized List<String> print(Report kafka) {
        List<String> lines = new ArrayList<>();
        atMost("kinds of client errors", errors.size(), kafka.errors.size());
        checks.forEach((name, check) -> {
            Check other = kafka.checks.get(name);
            lines.add(String.format(
                    Locale.ROOT,
                    "%-4s %-62s %,13d <= %,13d%s",
                    check.value > check.bound ? "FAIL" : "ok",
                    name,
                    check.value,
                    check.bound,
                    other == null ? "" : "  Kafka: " + other.value));
        });
        errors.forEach((kind, trace) -> lines.add(
                kafka.errors.containsKey(kind) ? "ok   as on Kafka, " + kind : "FAIL " + kind + "\n" + trace));
        kafka.errors.forEach((kind, trace) -> lines.add("note on Kafka, " + kind + "\n" + trace));
        failures.forEach(failure -> lines.add("FAIL " + failure));
        kafka.failures.forEach(failure -> lines.add("FAIL on Kafka, " + failure));
        lines.forEach(line -> System.out.println("  " + line));
        return lines.stream().filter(line -> line.startsWith("FAIL")).toList();
    }
}
