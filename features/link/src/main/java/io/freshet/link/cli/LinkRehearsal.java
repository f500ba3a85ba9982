// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.rehearsal.ClusterAdmin;
import io.freshet.command.rehearsal.KillCommand;
import io.freshet.command.rehearsal.Outcome;
import io.freshet.command.rehearsal.Waiter;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cli.CanaryClient.Entry;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.cutover.Gate;
import io.freshet.link.state.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The steps that migrate a new topic under load. Each returns what it saw, or throws. Used once, by one thread. */
final class LinkRehearsal implements AutoCloseable {
    private static final long QUIET_MS = 2_000;

    private final CanaryResources resources;
    private final String name;
    private final Map<String, Object> freshet;
    private final Map<String, Object> source;
    private final ClusterAdmin admin;
    private final Waiter waiter;
    private final List<CanaryClient.Producer> producers;
    private final CanaryClient.Group group;
    private long longestPauseMs;

    LinkRehearsal(CanaryResources resources, ClusterAdmin admin, Waiter waiter) {
        this.resources = resources;
        this.admin = admin;
        this.waiter = waiter;
        name = resources.name;
        freshet = resources.freshet;
        source = resources.source;
        producers = List.of(new CanaryClient.Producer(name, 0, waiter), new CanaryClient.Producer(name, 1, waiter));
        group = new CanaryClient.Group(name, waiter);
    }

    String copy() {
        resources.create();
        producers.forEach(producer -> producer.moveTo(source));
        group.moveTo(source);
        Link.Selection selection = new Link.Selection(List.of(name), List.of(name), false, false);
        resources.run("add", new LinkRequests.Add(name, selection), LinkRequests.Changed.class);
        // A producer that came earlier could create an unlinked topic.
        double seconds = waiter.await("the link has not copied the topic", this::hasTopic);
        return "the topic appeared after " + Waiter.seconds(seconds);
    }

    private boolean hasTopic() {
        try {
            return admin.leader(name) >= 0;
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.MISSING) {
                return false;
            }
            throw e;
        }
    }

    String moveClients() {
        producers.get(0).moveTo(freshet);
        group.moveTo(freshet);
        producers.get(1).moveTo(freshet);
        return "two producers and a consumer group, one at a time";
    }

    String moveLeader() {
        int from = admin.leader(name);
        int to = admin.brokers().stream()
                .filter(id -> id != from)
                .findFirst()
                .orElseThrow(() -> Outcome.leftOut("the cluster has only one broker"));
        long pauseMs = pauseMs(() -> admin.move(name, CanaryClient.PARTITIONS, to, waiter));
        return "from broker " + from + " to " + to + "; " + paused(pauseMs);
    }

    /** With the S3 WAL another broker takes over. With the block WAL, the broker has to come back. */
    String killLeader(@Nullable String command) {
        if (command == null) {
            throw Outcome.leftOut("--kill-with is not specified");
        }
        int victim = admin.leader(name);
        int epoch = admin.leaderEpoch(name);
        long pauseMs = pauseMs(() -> {
            new KillCommand(command).kill(victim);
            waiter.await(
                    "broker " + victim + " has neither restarted nor been replaced",
                    () -> admin.leaderEpoch(name) > epoch);
        });
        int successor = admin.leader(name);
        return "broker " + victim + (successor == victim ? " restarted" : " was replaced by " + successor) + "; "
                + paused(pauseMs);
    }

    String switchOver() {
        // The access of other users is irrelevant to this topic.
        return handOver("switch", Set.of(Gate.ACCESS));
    }

    String returnToSource() {
        group.stop();
        String evidence = handOver("return", Set.of());
        group.moveTo(source);
        return evidence + "; the group moved back";
    }

    String switchAgain() {
        String evidence = switchOver();
        group.moveTo(freshet);
        return evidence + "; the group moved after the switch";
    }

    String finish() {
        producers.forEach(CanaryClient::stop);
        repeat("finish", Set.of());
        return "the source has received all records";
    }

    Scorecard compare() {
        List<Entry> here = readAll(freshet);
        waiter.tryFor(60, () -> Set.copyOf(group.entries()).containsAll(here));
        group.stop();
        List<Entry> acknowledged = producers.stream()
                .flatMap(producer -> producer.entries().stream())
                .toList();
        return Scorecard.of(acknowledged, here, readAll(source), group.entries(), longestPauseMs);
    }

    private String handOver(String command, Set<Gate> accepted) {
        long pauseMs = pauseMs(() -> repeat(command, accepted));
        longestPauseMs = Math.max(longestPauseMs, pauseMs);
        return paused(pauseMs);
    }

    /** The longest wait of a producer from the start of the action until all producers have continued. */
    private long pauseMs(Runnable action) {
        producers.forEach(CanaryClient.Producer::takeLongestWaitMs);
        action.run();
        producers.forEach(CanaryClient::awaitProgress);
        return producers.stream()
                .mapToLong(CanaryClient.Producer::takeLongestWaitMs)
                .max()
                .orElse(0);
    }

    private static String paused(long pauseMs) {
        return "producers paused for up to " + pauseMs + " ms";
    }

    private void repeat(String command, Set<Gate> accepted) {
        long beganNs = System.nanoTime();
        for (String obstacle = attempt(command, accepted); !obstacle.isEmpty(); obstacle = attempt(command, accepted)) {
            if (Waiter.since(beganNs) > CanaryClient.TIMEOUT.toSeconds()) {
                throw Outcome.failed(obstacle);
            }
            waiter.sleep(1_000);
        }
    }

    /** Why the command failed; empty if it succeeded. */
    private String attempt(String command, Set<Gate> accepted) {
        try {
            CutoverResult result = resources.run(
                    command, new LinkRequests.Move(name, List.of(), QUIET_MS, accepted, false), CutoverResult.class);
            return result.succeeded()
                    ? ""
                    : result.gates().stream()
                            .flatMap(gate -> gate.findings().stream())
                            .collect(Collectors.joining(" ", result.message() + " ", ""))
                            .strip();
        } catch (FreshetException e) {
            if (!e.kind().isRetriable()) {
                throw e;
            }
            return String.valueOf(e.getMessage());
        }
    }

    private List<Entry> readAll(Map<String, Object> cluster) {
        List<TopicPartition> partitions = IntStream.range(0, CanaryClient.PARTITIONS)
                .mapToObj(partition -> new TopicPartition(name, partition))
                .toList();
        List<Entry> entries = new ArrayList<>();
        long began = System.nanoTime();
        try (KafkaConsumer<Long, Long> consumer = CanaryClient.consumer(cluster, Map.of())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() - began > CanaryClient.TIMEOUT.toNanos()) {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "Timed out while reading the topic from " + cluster.get("bootstrap.servers"));
                }
                waiter.sleep(0);
                consumer.poll(Duration.ofMillis(200)).forEach(record -> entries.add(Entry.of(record)));
            }
        }
        return entries;
    }

    /** Stops the clients. */
    @Override
    public void close() {
        CanaryClient.abort(List.of(producers.get(0), producers.get(1), group));
    }
}
