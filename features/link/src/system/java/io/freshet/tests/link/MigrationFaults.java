// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.link.state.Phase;
import io.freshet.tests.kit.cluster.Cluster;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;

/** Kills and restarts nodes during the steps of a migration. The methods return what they did. Used by one thread. */
record MigrationFaults(Cluster cluster, Admin admin, InterceptingProxy proxy, String topic, String idleTopic) {
    private static final int MAX_ATTEMPTS = 30;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    enum Victim {
        /** The broker that runs the command. */
        DRIVER,
        /** The active controller. */
        CONTROLLER,
        /** The leader of a partition that is being written. */
        LEADER
    }

    CompletableFuture<String> killAfter(Victim role, int delayMs) throws Exception {
        int victim = find(role);
        return CompletableFuture.supplyAsync(
                () -> {
                    cluster.kill(victim);
                    cluster.start(victim);
                    return name(role, victim) + " killed after " + delayMs + " ms";
                },
                CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS));
    }

    /** Repeats {@code freshet link COMMAND} until a kill has hit the phase. The command may or may not have succeeded then. */
    String killIn(Phase phase, Victim role, boolean isLate, String... command) throws Exception {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            int victim = find(role);
            int driver = role == Victim.DRIVER ? victim : victim % cluster.ids().size() + 1;
            PhaseKill kill = new PhaseKill(cluster, idleTopic, phase, driver, victim, isLate);
            proxy.beforeStableOffsets(kill);
            int code = MigrationST.runLink(cluster.bootstrap(driver), command);
            proxy.beforeStableOffsets(() -> {});
            if (kill.hasKilled()) {
                cluster.start(victim);
                cluster.awaitReady();
            }
            if (kill.wasInPhase()) {
                return "%s killed %s in %s, exit code %d"
                        .formatted(name(role, victim), isLate ? "late" : "early", phase, code);
            }
            assertThat(code).as("exit code without a kill in %s", phase).isNotZero();
            LockSupport.parkNanos(RETRY_NANOS);
        }
        throw new AssertionError("No kill hit " + phase + " in " + MAX_ATTEMPTS + " attempts");
    }

    /** The roles are kept apart where possible. */
    private int find(Victim role) throws Exception {
        int controller = await().atMost(MovedClient.TIMEOUT)
                .until(cluster::controller, OptionalInt::isPresent)
                .getAsInt();
        return switch (role) {
            case CONTROLLER -> controller;
            case DRIVER -> controller % cluster.ids().size() + 1;
            case LEADER ->
                await().atMost(MovedClient.TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> leaderOtherThan(controller), id -> id > 0);
        };
    }

    private int leaderOtherThan(int controller) throws Exception {
        return requireNonNull(admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions()
                .stream()
                .map(partition -> partition.leader().id())
                .min(Comparator.comparing(id -> id == controller))
                .orElseThrow();
    }

    private static String name(Victim role, int node) {
        return role.name().toLowerCase(Locale.ROOT) + " " + node;
    }
}
