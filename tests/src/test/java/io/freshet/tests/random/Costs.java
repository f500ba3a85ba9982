// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Requests;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreRequest.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Checks Freshet's memory, requests, transfers and manifest against {@code docs/operations/sizing.md}. Used by one thread. */
final class Costs {
    private static final long INDEX_BYTES = 256 * Plan.KIB;
    private static final int INTERNAL_PARTITIONS = 6;
    private static final Pattern REPLICA_OUTAGE = Pattern.compile("Store node://.* is unavailable");
    private static final String UPLOADS = "storage_upload_round_seconds_count";

    private final Plan plan;
    private final Cluster cluster;
    private final Store store;
    private final Target target;
    private final Report report;
    private final long beginMs = Tasks.nowMs();
    private final long outagesAtStart;

    Costs(Plan plan, Cluster cluster, Store store, Target target) {
        this.plan = plan;
        this.cluster = cluster;
        this.store = store;
        this.target = target;
        report = target.report();
        outagesAtStart = replicaOutages();
        store.resetRequests();
    }

    void checkMemory() throws IOException {
        report.atMost(
                "nodes that exited",
                target.brokers().stream().filter(node -> !node.isAlive()).count(),
                0);
        for (ServerProcess node : target.brokers()) {
            Path status = Path.of("/proc/" + node.pid() + "/status");
            if (Files.exists(status)) {
                Files.readAllLines(status).stream()
                        .filter(line -> line.startsWith("VmHWM"))
                        .forEach(line -> report.atMost(
                                "peak resident memory, MiB",
                                Long.parseLong(line.replaceAll("\\D", "")) >> 10,
                                plan.servers().memoryMib()));
            }
        }
    }

    void checkLoad(List<Ledger> ledgers, Store walStore) throws Exception {
        Plan.Servers servers = plan.servers();
        long cleaned =
                plan.cleaned().stream().mapToInt(Plan.Cleaned::partitions).sum();
        long active = INTERNAL_PARTITIONS
                + cleaned
                + sum(ledgers, (ledger, each) -> Math.min(1, ledger.endOffset(each.partition())));
        long bytes = sum(ledgers, Ledger::bytes);
        target.eventually(
                "manifest rows",
                Target.TIMEOUT,
                () -> metrics().applyAsLong("metadata_segments"),
                bytes / (128 * Plan.MIB) + 48 * active);

        Requests requests = store.requests();
        ToLongFunction<String> metric = metrics();
        long elapsedMs = Tasks.nowMs() - beginMs;
        // Uploads shrink with the memory limit, to no less than 1/256 of it. A batch counts 512 bytes more in the tail
        // cache.
        long fullUploads = (bytes + 512 * sum(ledgers, Ledger::batches)) / (servers.memoryMib() * 4L * Plan.KIB);
        long outages = replicaOutages() - outagesAtStart;
        long uploads = metric.applyAsLong(UPLOADS);
        if (servers.isReplicated()) {
            // It also uploads after 4,096 slots, and each request can have its own.
            fullUploads += plan.bulk().stream().mapToLong(Plan.Bulk::requests).sum() * servers.brokers() / 4096;
        }
        // The log cleaner needs an upload whenever segment.ms of a compacted topic has passed.
        long rolls =
                plan.cleaned().stream().anyMatch(Plan.Cleaned::isCompacted) ? elapsedMs / CleanedTopic.SEGMENT_MS : 0;
        report.atMost(
                "uploads",
                uploads,
                servers.brokers() * (elapsedMs / uploadIntervalMs(servers.uploadIntervalMs(), outages) + rolls + 1)
                        + fullUploads
                        + 2L * servers.moves());
        // The ceiling for clients that wait, and a tenth for hedging.
        long walPuts = (servers.wal().equals("express") ? 110 : 27) * elapsedMs / 1000 + 8;
        // Waiting clients that are alone exceed it if the store is fast enough.
        long exempt =
                servers.hasLatency() || servers.isReplicated() || servers.wal().equals("block")
                        ? 0
                        : metric.applyAsLong("wal_(s3|express)_expedited_total");
        // The replicated WAL writes only its placement, when it withdraws or admits a store.
        report.atMost(
                "PUTs of the WAL",
                walStore.requests().count("wal", Kind.PUT),
                servers.isReplicated()
                        ? servers.brokers() + 2 * outages
                        : servers.brokers() * walPuts + exempt + fullUploads);

        long uploaded = metric.applyAsLong("storage_upload_bytes_total");
        long merged = metric.applyAsLong("compaction_bytes_written_total");
        long passes = metric.applyAsLong("cleaning_passes_total");
        report.atMost(
                "bytes written by object compaction", merged, (active <= 16 ? 1 : active <= 1000 ? 2 : 3) * uploaded);
        // An object takes up to three requests, and one for each further part. Retention may save a checkpoint after
        // each upload.
        long objects = uploads + metric.applyAsLong("compaction_objects_written_total") + passes;
        report.atMost(
                "other writes to the store",
                writes(requests),
                3 * objects + (uploaded + merged) / (4 * Plan.MIB) + cleaned * uploads);
        // An object is touched by consumers, by a merge, and by each partition that is cleaned or moved.
        long needed = uploaded + merged + metric.applyAsLong("cleaning_bytes_read_total");
        report.atMost(
                "bytes downloaded except for the block cache",
                requests.bytes("data", Kind.GET) - metric.applyAsLong("blockcache_loaded_bytes_total"),
                2 * needed + INDEX_BYTES * objects * (2 + cleaned + servers.moves()));
    }

    /** Waits until the brokers download nothing, and then measures a read. Requires that no background tasks run. */
    void checkRead(Ledger ledger, List<TopicPartition> partitions, String name) throws Exception {
        AtomicLong last = new AtomicLong(-1);
        target.await(Target.TIMEOUT)
                .during(Duration.ofMillis(500))
                .until(() -> last.getAndSet(store.requests().count("data", Kind.GET)) == last.get());
        Requests before = store.requests();
        target.read(partitions, record -> {});
        Requests after = store.requests();
        long objects = after.count("data", Kind.PUT, Kind.COMPLETE);
        long gets = after.count("data", Kind.GET) - before.count("data", Kind.GET);
        long touched = partitions.stream()
                .mapToLong(each -> Math.min(objects, ledger.batches(each)))
                .sum();
        long served = partitions.stream().mapToLong(ledger::bytes).sum();
        report.atMost(
                name + ": bytes downloaded",
                after.bytes("data", Kind.GET) - before.bytes("data", Kind.GET),
                2 * served + INDEX_BYTES * Math.min(touched, gets));
        report.atMost(name + ": GETs", gets, 2 * served / Plan.MIB + 4 * touched);
    }

    /** Deletes records that are not yet uploaded. Requires the default upload interval. */
    void checkDeletions(Ledger ledger) throws Exception {
        long firstMs = Tasks.nowMs();
        long uploads = metrics().applyAsLong(UPLOADS);
        long outages = replicaOutages();
        long writes = writes(store.requests());
        try (RawProducer producer = new RawProducer(target, ledger)) {
            for (int round = 0; round < 8; round++) {
                producer.write(
                        5 * round,
                        Math.min(5, ledger.partitions.size()),
                        new Plan.Batches(1, 100, "none"),
                        new SplittableRandom(round));
                Writers.deleteRecords(target, ledger, 5 * round);
            }
        }
        long due = plan.servers().brokers()
                * (1 + (Tasks.nowMs() - firstMs) / uploadIntervalMs(60_000, replicaOutages() - outages));
        report.atMost("DeleteRecords: uploads", metrics().applyAsLong(UPLOADS) - uploads, due);
        report.atMost("DeleteRecords: writes to the store", writes(store.requests()) - writes, 3 * due);
    }

    /** The replicated WAL uploads every second while a store is unavailable. */
    private long uploadIntervalMs(long configuredMs, long outages) {
        return plan.servers().isReplicated()
                ? Math.min(configuredMs, outages > 0 ? 1000 : Plan.REPLICATED_UPLOAD_INTERVAL_MS)
                : configuredMs;
    }

    private long replicaOutages() {
        return target.brokers().stream()
                .flatMap(node -> REPLICA_OUTAGE.matcher(node.output()).results())
                .count();
    }

    private static long writes(Requests requests) {
        return Stream.of("data", "other")
                .mapToLong(prefix -> requests.count(prefix, Kind.PUT, Kind.BEGIN, Kind.PART, Kind.COMPLETE))
                .sum();
    }

    private static long sum(List<Ledger> ledgers, ToLongBiFunction<Ledger, TopicPartition> value) {
        return ledgers.stream()
                .flatMapToLong(ledger -> ledger.partitions.stream().mapToLong(each -> value.applyAsLong(ledger, each)))
                .sum();
    }

    /** A snapshot that sums a metric over all nodes. */
    private ToLongFunction<String> metrics() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int id : cluster.ids()) {
            URLConnection connection = URI.create("http://" + cluster.http(id) + "/metrics")
                    .toURL()
                    .openConnection();
            connection.setReadTimeout((int) Target.TIMEOUT.toMillis());
            try (InputStream body = connection.getInputStream()) {
                new String(body.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(lines::add);
            }
        }
        return name -> lines.stream()
                .filter(Pattern.compile("^freshet_" + name + "[ {]").asPredicate())
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Long::sum)
                .orElseThrow(() -> new AssertionError("No node reports freshet_" + name));
    }
}
