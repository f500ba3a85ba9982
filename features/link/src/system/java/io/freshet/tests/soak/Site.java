// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.Clients;
import io.freshet.tests.HttpVisitor;
import io.freshet.tests.ReleasedBuild;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.cluster.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/** Three secured voters in three zones whose default is the replicated WAL, a fourth broker that is not started, and the tools of their operator. */
record Site(Path directory, Cluster cluster, Stores stores, Security security) implements AutoCloseable {
    static final List<String> ZONES = List.of("a", "b", "c");
    static final List<Integer> VOTERS = List.of(1, 2, 3);
    static final int EXTRA_BROKER = 4;
    static final String BUCKET = "original";
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** The time after which acknowledged records are in objects that the mirrored metadata lists. */
    static final Duration UPLOAD_AND_MIRROR = Duration.ofSeconds(40);

    /** Caches are small, and periods of hours are minutes, so that the cluster reaches a steady state. */
    private static final String SETTINGS = """
            wal.lanes=express,block,s3
            wal.lane=express
            wal.capacity.bytes=33554432
            wal.s3.capacity.bytes=16777216
            wal.s3.puts.per.second=2
            cache.tail.bytes=83886080
            cache.block.bytes=33554432
            cache.index.bytes=1048576
            storage.upload.bytes=8388608
            storage.upload.interval.ms=15000
            log.retention.check.interval.ms=30000
            table.maintenance.interval.ms=600000
            metadata.log.max.record.bytes.between.snapshots=262144
            metadata.log.segment.ms=120000
            metadata.max.retention.bytes=1048576
            zone.routing=strict
            broker.session.timeout.ms=9000
            controller.quorum.fetch.timeout.ms=6000
            offsets.topic.num.partitions=4
            transaction.state.log.num.partitions=4
            share.coordinator.state.topic.num.partitions=2
            transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
            """;

    static Site prepare(Path directory, Stores stores, ReleasedBuild release) throws IOException, InterruptedException {
        Security security = Security.create(directory.resolve("security"));
        Map<String, String> settings = new HashMap<>(security.server());
        SETTINGS.lines().map(line -> line.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
        settings.put("storage.uri", stores.create(BUCKET));
        settings.put("wal.takeover.path", Files.createDirectories(directory.resolve("wals")) + "/{broker}.wal");
        Map<String, String> environment = stores.environment();
        environment.put("KAFKA_JVM_PERFORMANCE_OPTS", "-XX:TieredStopAtLevel=1");
        ClusterPlan plan = Cluster.of(directory.resolve("nodes"), EXTRA_BROKER)
                .distribution(release.distribution())
                .settings(settings)
                .environment(environment);
        Cluster cluster = plan.nodeSettings(node -> Map.of("broker.rack", ZONES.get((node.id() - 1) % ZONES.size())))
                .formattedBy(release::format)
                .prepare();
        return new Site(directory, cluster, stores, security);
    }

    static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .pollInSameThread()
                .ignoreExceptions();
    }

    void start(List<Integer> ids) throws IOException {
        ids.forEach(cluster::start);
        cluster.awaitReady();
    }

    String bootstrap() {
        return VOTERS.stream().map(cluster::bootstrap).collect(Collectors.joining(","));
    }

    Clients administrator() {
        return new Clients(bootstrap(), security.admin());
    }

    Clients application() {
        return new Clients(bootstrap(), security.application());
    }

    String get(int id, String path) throws IOException, InterruptedException {
        return HttpVisitor.as(Security.ADMIN, Security.PASSWORD, cluster.http(id))
                .get(path)
                .body();
    }

    /** Injected faults count as lost sessions for 15 minutes. */
    void awaitHealthy() {
        eventually("a healthy cluster").untilAsserted(() -> {
            String status = get(1, "/api/status");
            assertThat(status).contains("isHealthy");
            assertThat(new ObjectMapper().readTree(status).findValuesAsText("check"))
                    .as(status)
                    .isSubsetOf("sessions");
        });
    }

    /** Runs a script of this build as the administrator, and requires the exit code 0. */
    String run(String commandLine) throws IOException, InterruptedException {
        return run(FreshetProcess.distribution(), commandLine);
    }

    /** In the command line, {@code KAFKA} and {@code ADMIN} stand for the options that connect and authenticate. */
    String run(Path distribution, String commandLine) throws IOException, InterruptedException {
        Command result = Command.exec((int) TIMEOUT.toSeconds(), toolEnvironment(), command(distribution, commandLine));
        assertThat(result.code())
                .as("%s%n%s%s", commandLine, result.output(), result.errors())
                .isZero();
        return result.output();
    }

    /** Starts a program that runs until it is stopped. Its output goes to {@code NAME.log}. */
    Process spawn(String name, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(name).toFile());
        builder.environment().putAll(toolEnvironment());
        return builder.start();
    }

    Path log(String name) {
        return directory.resolve(name + ".log");
    }

    List<String> command(Path distribution, String commandLine) {
        String expanded = commandLine
                .replace("KAFKA", "--bootstrap-server " + bootstrap() + " ADMIN")
                .replace("ADMIN", "--command-config " + security.adminFile());
        List<String> words = new ArrayList<>(List.of(expanded.split(" ", -1)));
        words.set(0, distribution.resolve("bin").resolve(words.get(0)).toString());
        return words;
    }

    private Map<String, String> toolEnvironment() {
        Map<String, String> environment = stores.environment();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        return environment;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
