// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Kills brokers and their writer processes in the middle of a commit, and deletes key indexes. Used by one thread. */
final class Killer {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration AIM_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_DELAY_MS = 400;

    private final Cluster cluster;
    private final Random random;
    private final Map<String, Integer> counts = new TreeMap<>();

    Killer(Cluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /**
     * Waits for a new data file and kills the broker that commits the table, or another one that writes for it. A broker is restarted.
     *
     * @param data the directory of the table's data files
     * @return false if no such broker wrote a file in time, so that nothing was killed
     */
    boolean kill(Topic topic, Path data, boolean isCommitter, boolean isWholeBroker)
            throws IOException, InterruptedException {
        int committer = await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> committer(topic), Optional::isPresent)
                .orElseThrow();
        Optional<String> file = NewFiles.await(
                data, AIM_TIMEOUT, name -> isCommitter || History.writerOf(name).orElse(committer) != committer);
        if (file.isEmpty()) {
            return false;
        }
        int victim = isCommitter ? committer : History.writerOf(file.get()).orElseThrow();
        List<ProcessHandle> writers = cluster.process(victim)
                .orElseThrow()
                .children()
                .filter(FreshetProcess::isTableWriter)
                .toList();
        if (writers.isEmpty()) {
            return false;
        }
        // A remote writer reports its files soon. The committer goes on to wait for other writers, look up keys and
        // commit.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(isCommitter ? random.nextInt(MAX_DELAY_MS) : 0));
        if (isWholeBroker) {
            cluster.kill(victim);
        } else {
            writers.forEach(ProcessHandle::destroyForcibly);
        }
        await("the writer process exits")
                .atMost(TIMEOUT)
                .until(() -> writers.stream().noneMatch(FreshetProcess::isTableWriter));
        if (isWholeBroker) {
            cluster.start(victim);
            cluster.awaitReady();
        }
        String what = (isCommitter ? "committer" : "remote writer") + (isWholeBroker ? " (broker)" : " (process)");
        counts.merge(what, 1, Integer::sum);
        System.out.printf("Killed the %s of %s on broker %d%n", what, topic.topic(), victim);
        return true;
    }

    /** Only the broker that publishes a table exports its metrics. */
    private Optional<Integer> committer(Topic topic) throws IOException {
        for (int id : cluster.ids()) {
            try (InputStream metrics = URI.create("http://" + cluster.http(id) + "/metrics")
                    .toURL()
                    .openStream()) {
                if (new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .anyMatch(line -> line.startsWith("freshet_table_age_seconds{")
                                && line.contains('"' + topic.topic() + '"'))) {
                    return Optional.of(id);
                }
            }
        }
        return Optional.empty();
    }

    /** Deletes the key indexes of all brokers while they are in use. */
    void deleteIndexes() {
        for (int id : cluster.ids()) {
            counts.merge(
                    "deleted index files",
                    delete(cluster.dataDirectory(id).resolve("table-cache").toFile()),
                    Integer::sum);
        }
    }

    boolean hasDeletedAnIndex() {
        return counts.getOrDefault("deleted index files", 0) > 0;
    }

    /** Tolerates files that appear or disappear meanwhile. */
    private static int delete(File file) {
        File[] children = file.listFiles();
        int files = 0;
        for (File child : Objects.requireNonNullElse(children, new File[0])) {
            files += delete(child);
        }
        return file.delete() && children == null ? 1 : files;
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
