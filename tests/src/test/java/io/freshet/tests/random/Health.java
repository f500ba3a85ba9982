// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.console.cli.StatusCommand;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/** Compares {@code freshet status} with what the clients experience, until it is closed. Thread-safe. */
final class Health implements AutoCloseable {
    private static final Duration MAX_UNREPORTED = Duration.ofMinutes(1);

    /** The plan causes these warnings, by disabling the balancer and by running two block WALs. They must not pass for a detection. */
    private static final Set<String> OF_THE_PLAN = Set.of("balance", "failover", "replicas");

    private final String http;
    private final Target target;
    private final Tasks watch;

    Health(Cluster cluster, Target target) {
        this.http = cluster.http(1);
        this.target = target;
        watch = new Tasks(target.report());
        watch.start("status", () -> {
            boolean isTruthful = true;
            while (isTruthful && watch.pause(1000)) {
                isTruthful = check();
            }
        });
    }

    private synchronized boolean check() throws IOException {
        List<String> failing = new ArrayList<>(target.waits().longerThan(MAX_UNREPORTED));
        if (failing.isEmpty() || !problems().isEmpty()) {
            return true;
        }
        failing.retainAll(target.waits().longerThan(MAX_UNREPORTED));
        if (!failing.isEmpty()) {
            target.report().fail("status is healthy, although these clients have failed for a minute: " + failing);
        }
        return failing.isEmpty();
    }

    /** Waits until the clients have finished, status reports an error, or they have failed for a minute. */
    void awaitVerdict(Tasks clients) throws IOException {
        long beginMs = Tasks.nowMs();
        target.await(Target.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> clients.running() == 0
                        || !target.waits().longerThan(MAX_UNREPORTED).isEmpty()
                        || problems().stream()
                                .anyMatch(problem ->
                                        problem.required("level").asText().equals("bad")));
        check();
        target.report()
                .outcome(clients.running() + " clients waiting and status "
                        + problems().stream()
                                .map(problem -> problem.required("check").asText())
                                .distinct()
                                .toList()
                        + " after " + (Tasks.nowMs() - beginMs) / 1000 + " s");
    }

    /** Status may become healthy before the clients retry, so they get another minute after a repair. */
    synchronized <T> T repairing(Callable<T> repair) throws Exception {
        try {
            return repair.call();
        } finally {
            target.waits().reset();
        }
    }

    void awaitHealthy(String when) {
        target.await(Target.TIMEOUT)
                .untilAsserted(() -> assertThat(problems()).as("status " + when).isEmpty());
    }

    private List<JsonNode> problems() throws IOException {
        Commands.Result status = Commands.run(new StatusCommand(), "--http", http);
        assertThat(status.json().has("problems")).as("%s", status).isTrue();
        List<JsonNode> problems = new ArrayList<>();
        status.json().required("problems").forEach(problems::add);
        status.expect(problems.isEmpty() ? 0 : 1);
        problems.removeIf(
                problem -> OF_THE_PLAN.contains(problem.required("check").asText()));
        return problems;
    }

    @Override
    public void close() {
        watch.close();
    }
}
