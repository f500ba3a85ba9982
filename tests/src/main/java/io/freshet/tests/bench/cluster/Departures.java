// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.bench.Commands;
import io.freshet.tests.bench.TailLoad;
import io.freshet.tests.bench.WriteClock;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Requests;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreRequest.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Measures how a broker of the replicated WAL fails over or leaves. The broker is not a voter, and does not return. */
record Departures(Cluster cluster, ClusterAdmin admin, Store store, Consumer<String> results) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PARTITIONS = 6;

    /** An upload starts at 4,096 slots. */
    private static final int SLOTS = 3900;

    /** A machine that cannot write that many slots between two uploads fails over with fewer. */
    private static final Duration FILL_TIMEOUT = Duration.ofSeconds(25);

    void destroy(int id) throws Exception {
        String topic = createTopic(id);
        try (WriteClock clock = new WriteClock(cluster.bootstrap(), topic, PARTITIONS, Duration.ofMillis(20))) {
            long slots;
            LocalDateTime killed;
            TailLoad load = new TailLoad(cluster.bootstrap(), topic, PARTITIONS, 1500, 0);
            try (load) {
                slots = awaitSlots(id);
                FaultErrors.LOST_SESSION.allow();
                store.resetRequests();
                cluster.node(id).handle().destroyForcibly();
                clock.mark();
                killed = LocalDateTime.now();
                cluster.node(id).awaitExit();
                Commands.delete(cluster.dataDirectory(id));
                clock.awaitAll();
                Requests requests = store.requests();
                long ms = IntStream.range(0, PARTITIONS)
                        .mapToLong(clock::firstMs)
                        .max()
                        .orElseThrow();
                results.accept(
                        "failover with %d untrimmed slots: %d ms from the kill, %d ms from the fencing; PUTs of all nodes: %d under wal/, %d others"
                                .formatted(
                                        slots,
                                        ms,
                                        ms
                                                - Duration.between(killed, fencedAt(id))
                                                        .toMillis(),
                                        requests.count("wal", Kind.PUT),
                                        requests.count("data", Kind.PUT, Kind.PART)
                                                + requests.count("meta", Kind.PUT)));
            }
        }
    }

    private long awaitSlots(int id) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + FILL_TIMEOUT.toNanos();
        long maxSlots = 0;
        while (true) {
            long slots = untrimmedSlots(id);
            maxSlots = Math.max(maxSlots, slots);
            long lateSeconds =
                    Duration.ofNanos(System.nanoTime() - deadlineNanos).toSeconds();
            if (slots >= SLOTS || (lateSeconds > 0 && slots >= maxSlots * (1 - 0.03 * lateSeconds))) {
                return slots;
            }
            Thread.sleep(50);
        }
    }

    private long untrimmedSlots(int id) throws IOException {
        try (InputStream body = URI.create("http://" + cluster.http(id) + "/api/storage/wals")
                .toURL()
                .openStream()) {
            long slots = 0;
            for (JsonNode wal : JSON.readTree(body).required("wals")) {
                slots = Math.max(
                        slots,
                        wal.required("acknowledgedEndSlot").asLong()
                                - wal.required("startSlot").asLong());
            }
            return slots;
        }
    }

    private LocalDateTime fencedAt(int id) throws IOException {
        Pattern line = Pattern.compile("(?m)^(\\S+) (\\S+) .*Fencing broker " + id + ",");
        LocalDateTime last = LocalDateTime.MIN;
        for (int voter : cluster.voters()) {
            for (Matcher match = line.matcher(cluster.log(voter)); match.find(); ) {
                last = Collections.max(List.of(last, LocalDateTime.parse(match.group(1) + "T" + match.group(2))));
            }
        }
        return last;
    }

    /** The store holds all uploads until the WAL accepts no more. */
    void leave(int id) throws Exception {
        String topic = createTopic(id);
        long bytes;
        FaultErrors.LOST_STORE.allow();
        store.pause();
        try (SaturatingLoad load = new SaturatingLoad(cluster.bootstrap(), topic, PARTITIONS)) {
            do {
                bytes = load.acknowledgedBytes();
                Thread.sleep(1500);
            } while (bytes == 0 || load.acknowledgedBytes() > bytes);
        } finally {
            store.resume();
        }
        long beganNanos = System.nanoTime();
        cluster.remove(id);
        results.accept("leaving with %d MiB in the WAL: %d ms from SIGTERM to the exit"
                .formatted(bytes >> 20, (System.nanoTime() - beganNanos) / 1_000_000));
    }

    private String createTopic(int leader) throws Exception {
        String topic = "departure-" + leader;
        admin.create(topic, Collections.nCopies(PARTITIONS, List.of(leader)), Map.of());
        admin.awaitPreferred(topic);
        return topic;
    }
}
