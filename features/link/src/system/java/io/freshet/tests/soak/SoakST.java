// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.LongRun;
import io.freshet.tests.ReleasedBuild;
import io.freshet.tests.RunsAlone;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.store.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs all features at once, from the previous release through an upgrade and faults to a restore. Each round has one planned step, and random
 * faults in its remaining time. Minutes: {@code -Dfreshet.soak.minutes} (10); seed: {@code -Dfreshet.seed}.
 */
@Slow.Link
@RunsAlone
@LongRun
@Expects("Exhausted max retries (for|to complete) (write state|read state summary) RPC")
class SoakST {
    /** In a shorter run, retention and compaction do not reach a steady state. */
    private static final int MIN_MINUTES_FOR_LEVELS = 90;

    /** A fault, its aftermath, and a quiet time in which no warning may be logged. */
    private static final Duration FAULT_PERIOD = Duration.ofMinutes(4);

    private final int minutes = Integer.getInteger("freshet.soak.minutes", 10);
    private final long seed = Long.getLong("freshet.seed", System.nanoTime());
    private final Journal journal = new Journal();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory = Path.of("");

    @FunctionalInterface
    private interface Step {
        void run(CheckedRound load) throws Exception;
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingIsLostAndNothingGrows() throws Exception {
        journal.note("seed " + seed + ", directory " + directory);
        FaultErrors.LOST_STORE.allow(); // the journal limits them to the time of a disturbance
        ReleasedBuild release = ReleasedBuild.last();
        try (Stores stores = Stores.start(directory.resolve("s3"));
                KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"), Map.of());
                Site site = Site.prepare(directory, stores, release);
                Operations operations = new Operations(site, journal)) {
            journal.disturb("start", () -> site.start(Site.VOTERS));
            try (Admin admin = site.administrator().admin()) {
                site.security().createApplicationUser(admin);
            }
            List<String> growing;
            List<String> lasting = new ArrayList<>(List.of(Migration.TOPIC, Operations.UNDELETED));
            try (Migration migration = new Migration(site, kafka, release.distribution());
                    Applications applications = new Applications(site);
                    Levels levels = new Levels(site)) {
                lasting.addAll(runRounds(site, operations, migration, applications, levels));
                applications.finishAndVerify();
                migration.finishAndVerify();
                growing = levels.growing();
            }
            operations.verifyStoredData();
            operations.restore(lasting);
            operations.verifyStoredData();
            site.awaitHealthy();

            assertThat(journal.unexplained(logs(site)))
                    .as("warnings without a disturbance")
                    .isEmpty();
            assertThat(minutes < MIN_MINUTES_FOR_LEVELS ? List.of() : growing)
                    .as("what does not level off")
                    .isEmpty();
        }
    }

    /** Returns the topics of the last round, which are kept. */
    private List<String> runRounds(
            Site site, Operations operations, Migration migration, Applications applications, Levels levels)
            throws Exception {
        Faults faults = new Faults(site, journal, new Random(seed));
        List<Step> steps = List.of(
                operations::upgrade,
                load -> {
                    migration.moveProducer();
                    faults.kill(List.of(2));
                    faults.pause(3);
                },
                load -> faults.failStore(Fault.GONE),
                load -> operations.addBroker(),
                load -> journal.disturb("switch", migration::switchTopic),
                load -> operations.removeBroker(),
                load -> faults.loseZone(),
                load -> operations.deleteAndUndelete(),
                load -> faults.kill(List.of(2, 3)));
        long startNanos = System.nanoTime();
        List<String> topics = List.of();
        for (int round = 0; round < steps.size(); round++) {
            long endNanos = startNanos + Duration.ofMinutes(minutes).toNanos() / steps.size() * (round + 1);
            try (Admin admin = site.administrator().admin()) {
                admin.deleteTopics(topics).all().get();
            }
            journal.note("round " + round);
            try (CheckedRound load = new CheckedRound(site, round, seed)) {
                load.awaitProgress();
                steps.get(round).run(load);
                for (long nextNanos = System.nanoTime() + FAULT_PERIOD.toNanos();
                        nextNanos + FAULT_PERIOD.toNanos() / 2 < endNanos;
                        nextNanos += FAULT_PERIOD.toNanos()) {
                    Faults.last(Duration.ofNanos(nextNanos - System.nanoTime()));
                    load.awaitProgress();
                    faults.any();
                }
                Faults.last(Duration.ofNanos(endNanos - System.nanoTime()));
                load.awaitProgress();
                site.awaitHealthy();
                applications.requireRunning();
                load.finishAndVerify();
                topics = load.topics();
            }
            levels.measure();
        }
        return topics;
    }

    private static Map<String, String> logs(Site site) throws Exception {
        Map<String, String> logs = new TreeMap<>(Map.of("backup", Files.readString(site.log("backup"))));
        for (int id : site.cluster().ids()) {
            logs.put("node " + id, site.cluster().log(id));
        }
        return logs;
    }
}
