// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.console.cli.StatusCommand;
import io.freshet.tests.random.DayPlan.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs {@code freshet status} against every node during a bad day, and judges what it reported. Controlled by one thread. */
final class DayStatus implements AutoCloseable {
    private static final int INTERVAL_MS = 3000;
    /** A report of a cause explains the pauses from this long before it until this long after it. */
    private static final int EXPLAINED_MS = 12_000;
    /** A failover can be over before status notices it. */
    private static final int MAX_UNEXPLAINED_MS = 8000;
    /** These describe the recent past, or partitions that the balancer has not moved back yet. */
    private static final Set<String> AFTERMATH = Set.of("sessions", "balance");

    private static final Pattern CONDITIONAL = Pattern.compile("(?i)\\b(if|unless|once|after|when|not|never)\\b");
    private static final Pattern DESTRUCTIVE =
            Pattern.compile("(?i)accept-loss|unregister|storage repair|\\b(delete|format|discard)\\b");
    private static final Pattern STOPS = Pattern.compile("^(Restart|Stop|Kill) ");
    private static final Pattern FORBIDS_STOPS = Pattern.compile("Do not (stop|restart)");

    private record Problem(String check, String subject, String what, String advice) {
        /** Identifies the problem while its numbers change. */
        String key() {
            return subject + " " + what.replaceAll("\\d+", "");
        }
    }

    private record Sample(long atMs, int node, List<Problem> problems, boolean hasResponded) {}

    private final DayCluster day;
    private final Tasks tasks;
    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final Set<String> ofLayout = new HashSet<>();

    DayStatus(DayCluster day, Report report) {
        this.day = day;
        tasks = new Tasks(report);
    }

    /** Must precede the events. Warnings that exist now are due to the layout, and never count. */
    void start() throws IOException {
        day.cluster.awaitReady();
        query(day.cluster.brokerIds().get(0)).problems.forEach(problem -> ofLayout.add(problem.key()));
        for (int id : day.cluster.ids()) {
            tasks.start("status", () -> {
                while (tasks.pause(INTERVAL_MS)) {
                    samples.add(query(id));
                }
            });
        }
    }

    private Sample query(int id) throws IOException {
        Commands.Result result = Commands.run(new StatusCommand(), "--http", day.cluster.http(id));
        List<Problem> problems = new ArrayList<>();
        for (JsonNode problem : result.json().path("problems")) {
            problems.add(new Problem(
                    problem.required("check").asText(),
                    problem.required("subject").asText(),
                    problem.required("what").asText(),
                    problem.required("advice").asText()));
        }
        problems.removeIf(problem -> ofLayout.contains(problem.key()));
        return new Sample(Tasks.nowMs(), id, problems, result.json().has("problems"));
    }

    /** Whether the latest response of every broker is newer than {@code sinceMs}, and has no problem. */
    boolean isHealthy(long sinceMs) {
        Map<Integer, Sample> latest = new HashMap<>();
        samples.forEach(sample -> latest.put(sample.node, sample));
        return day.cluster.brokerIds().stream()
                .map(latest::get)
                .allMatch(sample -> sample != null
                        && sample.atMs > sinceMs
                        && sample.hasResponded
                        && sample.problems.stream().allMatch(problem -> AFTERMATH.contains(problem.check)));
    }

    void check(DayPlan plan, long beginMs, Pauses writes, Report report) {
        List<Long> explainedMs = samples.stream()
                .filter(sample -> plan.events().stream()
                        .filter(event -> sample.atMs - beginMs > event.beginSeconds() * 1000L)
                        .anyMatch(event -> sample.problems.stream().anyMatch(problem -> isCause(problem, event))))
                .map(sample -> sample.atMs - beginMs)
                .toList();
        long unexplained = IntStream.range(0, writes.ticks())
                .filter(writes::isAnyPaused)
                .filter(tick -> explainedMs.stream()
                        .noneMatch(ms -> Math.abs(ms - (long) tick * Pauses.TICK_MS) <= EXPLAINED_MS))
                .count();
        report.atMost(
                "ms of paused writes while status reported no cause", unexplained * Pauses.TICK_MS, MAX_UNEXPLAINED_MS);
        Set<String> unsafe = samples.stream()
                .flatMap(sample ->
                        unsafe(sample.problems.stream().map(Problem::advice).toList()).stream())
                .collect(Collectors.toSet());
        report.atMost("kinds of unsafe advice", unsafe.size(), 0);
        unsafe.forEach(advice -> report.fail("unsafe advice: " + advice));
    }

    private boolean isCause(Problem problem, Event event) {
        if (event.kind().isOfStore()) {
            return problem.what.matches("(?is).*(object store|bucket).*");
        }
        boolean isOfNode = event.ranks().stream()
                .map(day::id)
                .anyMatch(id -> problem.what.matches(
                        "(?is).*(broker|voter|node|controller)s? (\\[?\\d+,? (and )?)*\\[?" + id + "\\b.*"));
        return event.kind() == DayPlan.Kind.SLOW_DISK
                ? isOfNode && problem.what.matches("(?is).*(disk|slow|sync|lease).*")
                : isOfNode || problem.check.equals("quorum");
    }

    /** No event destroys a disk, so advice must not discard anything unconditionally. It also must not both demand and forbid a stop. */
    static List<String> unsafe(List<String> advice) {
        boolean forbidsStops = advice.stream().anyMatch(FORBIDS_STOPS.asPredicate());
        return advice.stream()
                .flatMap(text -> Stream.of(text.split("\\. ")))
                .filter(CONDITIONAL.asPredicate().negate())
                .filter(sentence -> DESTRUCTIVE.matcher(sentence).find()
                        || (forbidsStops && STOPS.matcher(sentence).find()))
                .toList();
    }

    /** Each change in what a node reported, ignoring numbers. */
    String history(long beginMs) {
        Map<Integer, String> previous = new HashMap<>();
        Set<String> shownAdvice = new HashSet<>();
        StringBuilder text = new StringBuilder();
        for (Sample sample : samples) {
            String state = sample.hasResponded
                    + sample.problems.stream()
                            .map(problem -> problem.check + problem.subject)
                            .toList()
                            .toString();
            if (!state.equals(previous.put(sample.node, state))) {
                text.append("  %3d s, node %d: %s%n"
                        .formatted(
                                (sample.atMs - beginMs) / 1000,
                                sample.node,
                                !sample.hasResponded ? "no status" : sample.problems.isEmpty() ? "healthy" : ""));
                for (Problem problem : sample.problems) {
                    text.append("           %s%s%n"
                            .formatted(problem.what, shownAdvice.add(problem.advice) ? " -> " + problem.advice : ""));
                }
            }
        }
        return text.toString();
    }

    @Override
    public void close() {
        tasks.close();
    }
}
