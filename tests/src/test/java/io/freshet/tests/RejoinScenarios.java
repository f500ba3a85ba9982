// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.PrivateNetwork;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.core.ConditionFactory;

/** A main program of {@link PartitionST}: a broker leaves its cluster in each way that applies to its WAL, and must return in its process. */
public final class RejoinScenarios {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern REJOINED = Pattern.compile("Rejoined the cluster");

    private final HttpClient http = HttpClient.newHttpClient();
    private final PrivateNetwork network;
    private final Cluster cluster;
    private final int victim;
    private final int witness;
    private final Admin admin;
    private final Clients clients;

    private RejoinScenarios(PrivateNetwork network, Cluster cluster) {
        this.network = network;
        this.cluster = cluster;
        int controller = controller();
        List<Integer> brokers =
                cluster.brokerIds().stream().filter(id -> id != controller).toList();
        this.victim = brokers.get(0);
        this.witness = brokers.get(1);
        this.clients = new Clients(cluster.bootstrap(witness));
        this.admin = clients.admin();
    }

    /** Arguments: the distribution, an empty directory, the WAL, and {@code combined} or {@code dedicated}. */
    public static void main(String[] arguments) throws Exception {
        Enclosed.endWithParent();
        System.setProperty("freshet.dist", arguments[0]);
        Path directory = Path.of(arguments[1]);
        String wal = arguments[2];
        boolean isDedicated = arguments[3].equals("dedicated");
        int nodes = isDedicated ? 5 : 3;
        PrivateNetwork network = PrivateNetwork.create(nodes);
        int code = 0;
        try (Cluster cluster = Cluster.of(directory, nodes)
                .settings(settings(wal, directory))
                .nodeSettings(node -> isDedicated ? dedicated(node) : Map.of())
                .in(network)
                .start()) {
            new RejoinScenarios(network, cluster).run(wal);
            Incidents.requireOnly();
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.out.println(PartitionScenarios.FAILURE + e.toString().replaceAll("\\s+", " "));
            code = 1;
        }
        System.out.flush();
        System.exit(code);
    }

    private static Map<String, String> settings(String wal, Path directory) {
        String lane = wal.equals("replicated") ? "express" : wal;
        Map<String, String> settings = new HashMap<>(Map.of(
                "wal.lanes", lane,
                "wal.lane", lane,
                "balance.enabled", "false",
                "broker.session.timeout.ms", "5000",
                "storage.isolation.timeout.ms", "4000"));
        if (wal.equals("express")) {
            settings.put(
                    "wal.express.uris",
                    Stream.of("a", "b", "c")
                            .map(name -> directory.resolve(name).toUri().toString())
                            .collect(Collectors.joining(",")));
        }
        return settings;
    }

    /** Only the voters have replicas, or a broker would keep its own and that of the other broker. */
    private static Map<String, String> dedicated(LocalClusterNode node) {
        if (!node.isVoter()) {
            return Map.of("wal.replica.enable", "false");
        }
        String address = node.hosts().controllers() + ":" + node.controllerPort();
        return Map.of("process.roles", "controller", "listeners", "CONTROLLER://" + address);
    }

    private void run(String wal) throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(victim, witness)))))
                .all()
                .get();
        Workload writers = clients.workload("orders", 1).producers(1, 20).start();
        writers.awaitProgress();
        if (wal.equals("replicated")) {
            returnsFrom("the loss of two replicas", FaultErrors.LOST_STORE, this::cutFromReplicas);
        }
        returnsFrom("the loss of the quorum", FaultErrors.LOST_STORE, this::cutFromQuorum);
        // A broker with a block WAL keeps its partitions, so it neither leaves nor can be unregistered.
        returnsFrom("a pause", FaultErrors.LOST_SESSION, () -> pause(!wal.equals("block")));
        if (!wal.equals("block")) {
            returnsFrom("a stalled metadata log", FaultErrors.STALLED_METADATA, this::stallMetadata);
        }
        writers.awaitProgress();
        writers.verify();
    }

    /** Causes a departure, and removes the cause. */
    private interface Outage {
        void run() throws Exception;
    }

    private void returnsFrom(String name, FaultErrors errors, Outage outage) throws Exception {
        long before = rejoinCount();
        errors.allow();
        outage.run();
        long healedNanos = System.nanoTime();
        eventually("the return from " + name)
                .until(() -> rejoinCount() > before && readiness().equals("ok\n") && isListed());
        System.out.printf("broker %d returned %d ms after %s%n", victim, ClusterOnS3.msSince(healedNanos), name);
        cluster.awaitReady();
        FaultErrors.end();
    }

    /** A dedicated broker still reaches the active controller, and keeps its session until it leaves. */
    private void cutFromReplicas() throws Exception {
        int reached = cluster.voters().contains(victim) ? victim : controller();
        List<Integer> lost =
                cluster.voters().stream().filter(id -> id != reached).toList();
        for (int id : lost) {
            network.block(victim, id);
        }
        awaitCause("it cannot reach the WAL replicas of nodes " + lost.get(0) + ", " + lost.get(1));
        assertThat(readiness()).doesNotContain("object store");
        for (int id : lost) {
            network.unblock(victim, id);
        }
    }

    private void cutFromQuorum() throws Exception {
        network.cut(victim, PrivateNetwork.Link.PEERS);
        awaitFenced();
        eventually("the cause")
                .untilAsserted(() -> assertThat(readiness()).containsAnyOf("voters", "controller", "quorum"));
        network.join(victim, PrivateNetwork.Link.PEERS);
    }

    private void pause(boolean isUnregistered) throws Exception {
        cluster.pause(victim);
        awaitFenced();
        if (isUnregistered) {
            eventually("the unregistration")
                    .untilAsserted(() -> admin.unregisterBroker(victim).all().get());
        }
        cluster.resume(victim);
    }

    /** Holds the thread that writes the metadata log in its next system call, as a disk that hangs would. */
    private void stallMetadata() throws Exception {
        String thread =
                "$(grep -ls ^freshet-raft-io /proc/" + cluster.node(victim).pid() + "/task/*/comm | cut -d/ -f5)";
        Process tracer = new ProcessBuilder(
                        "sh", "-c", "exec strace -o /dev/null --inject=all:delay_enter=300s -p " + thread)
                .inheritIO()
                .start();
        try {
            awaitCause("its metadata log is stalled");
        } finally {
            tracer.destroyForcibly().waitFor();
        }
    }

    private void awaitCause(String cause) throws Exception {
        String text = "released its partitions because " + cause;
        eventually("/readyz").untilAsserted(() -> assertThat(readiness()).contains(text));
        awaitFenced();
        eventually("freshet status")
                .untilAsserted(
                        () -> assertThat(Command.run(60, Map.of(), "freshet", "status", "--http", cluster.http(witness))
                                        .output())
                                .contains("Broker " + victim + " " + text));
        assertThat(cluster.log(victim)).contains(cause.replaceFirst("^it ", ""));
    }

    private void awaitFenced() {
        eventually("the fencing").until(() -> !isListed());
    }

    private int controller() {
        return eventually("a leader")
                .until(cluster::controller, leader -> leader.isPresent())
                .getAsInt();
    }

    /** Asks the witness, because the victim's own metadata may be stale. */
    private boolean isListed() throws IOException {
        try (DirectConnection connection = new DirectConnection(cluster.bootstrap(witness), Duration.ofSeconds(10))) {
            MetadataResponseData metadata = (MetadataResponseData)
                    connection.sendRequest(ApiKeys.METADATA, (short) 9, new MetadataRequestData().setTopics(List.of()));
            return metadata.brokers().find(victim) != null;
        }
    }

    private long rejoinCount() throws IOException {
        return REJOINED.matcher(cluster.log(victim)).results().count();
    }

    private String readiness() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + cluster.http(victim) + "/readyz"))
                .timeout(Duration.ofSeconds(5))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static ConditionFactory eventually(String what) {
        return await(what).atMost(TIMEOUT).ignoreExceptions();
    }
}
