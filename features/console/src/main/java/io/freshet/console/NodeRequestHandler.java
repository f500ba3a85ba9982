// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.peers.PeerRequestRouter;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.WalLanes;
import io.freshet.protocol.ConnectedClient;
import io.freshet.storage.CachedRange;
import io.freshet.wal.slot.StoreStatus;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;

/** Serves this broker's local state to its own console and to those of other nodes. Thread-safe and non-blocking. */
public final class NodeRequestHandler implements AutoCloseable {
    static final String STATUS = "status";
    static final String TOPICS = "topics";
    static final String TOPIC = "topic";
    static final String RECORDS = "records";
    static final String GROUPS = "groups";
    static final String CLIENTS = "clients";
    static final String EVENTS = "events";

    private static final int MAX_RANGES = 50;

    /** The oldest timestamp of a partition is taken from its first segments. */
    private static final int OLDEST_SEGMENTS = 16;

    private final Sources sources;
    private final TrafficHistory history;
    private final RecordSearch search;
    private final long startedNs;
    private final Scheduler.Cancellable sampling;

    /**
     * The data sources of the responses.
     *
     * @param metadata provides the IDs of topics
     * @param partitions the partitions that are open on this broker
     * @param partition looks up one of them
     * @param traffic this broker's counters for each topic
     * @param groups the groups that this broker coordinates, with their lag
     * @param payloads decodes the records of a topic
     * @param isLeased whether this broker may currently serve records
     * @param executor runs work that is too slow for an event loop
     */
    public record Sources(
            int nodeId,
            MetadataNode metadata,
            Supplier<Collection<Partition>> partitions,
            Function<TopicPartition, Optional<Partition>> partition,
            Supplier<Collection<TopicTraffic>> traffic,
            Supplier<CompletableFuture<List<GroupLag>>> groups,
            Supplier<List<ConnectedClient>> clients,
            Supplier<List<StoreStatus>> expressStores,
            Function<String, Payloads> payloads,
            BooleanSupplier isLeased,
            MeterRegistry meters,
            Executor executor,
            Clock clock) {}

    private NodeRequestHandler(Sources sources, Scheduler scheduler) {
        this.sources = sources;
        this.history = new TrafficHistory(sources.traffic, sources.clock);
        this.search = new RecordSearch(sources.executor, sources.clock, sources.isLeased, SearchSlots.forHeap());
        this.startedNs = sources.clock.nanoTime();
        this.sampling = scheduler.scheduleRepeatedly(TrafficHistory.SAMPLE_MS, history::sample);
    }

    /** Begins to remember what happens. */
    public static NodeRequestHandler start(Sources sources, Scheduler scheduler) {
        return new NodeRequestHandler(sources, scheduler);
    }

    public void addTo(PeerRequestRouter peerRequests) {
        peerRequests.add(
                GROUPS,
                request ->
                        later(sources.groups).thenCompose(requested -> requested.thenApply(NodeReports.Groups::new)));
        peerRequests.add(
                RECORDS,
                request -> later(() -> records(request.parameters()))
                        .thenCompose(page -> page.thenApply(Object.class::cast)));
        peerRequests.add(STATUS, request -> later(this::status));
        peerRequests.add(TOPICS, request -> later(this::topics));
        peerRequests.add(
                TOPIC, request -> later(() -> topic(request.parameters().getOrDefault("name", ""))));
        peerRequests.add(CLIENTS, request -> later(() -> new NodeReports.Clients(sources.clients.get())));
        peerRequests.add(
                EVENTS, request -> later(() -> new NodeReports.Events(List.of()))); // for the consoles of 0.3.0
    }

    @Override
    public void close() {
        sampling.cancel();
    }

    private <T> CompletableFuture<T> later(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, sources.executor);
    }

    private NodeReports.Status status() {
        return new NodeReports.Status(
                sources.nodeId,
                (sources.clock.nanoTime() - startedNs) / 1_000_000,
                history.hour(),
                history.day(),
                new StoreUsage(sources.meters, sources.expressStores.get()).read());
    }

    private NodeReports.Topics topics() {
        Collection<Partition> open = sources.partitions.get();
        Map<Uuid, List<Partition>> byTopic = new HashMap<>();
        for (Partition partition : open) {
            byTopic.computeIfAbsent(partition.id().topicId(), id -> new ArrayList<>())
                    .add(partition);
        }
        List<NodeReports.Topic> topics = new ArrayList<>();
        byTopic.forEach((id, partitions) -> {
            long objectBytes = 0;
            long walBytes = 0;
            for (Partition partition : partitions) {
                objectBytes += partition.objectBytes();
                walBytes += partition.walBytes();
            }
            TrafficHistory.Rates rates = history.rates(id);
            topics.add(new NodeReports.Topic(
                    partitions.get(0).id().topic(),
                    partitions.size(),
                    objectBytes + walBytes,
                    walBytes,
                    rates.bytesIn(),
                    rates.bytesOut(),
                    rates.recordsIn()));
        });
        return new NodeReports.Topics(topics);
    }

    private NodeReports.Partitions topic(String name) {
        List<Partition> led = sources.partitions.get().stream()
                .filter(partition -> partition.id().topic().equals(name))
                .sorted(Comparator.comparing(partition -> partition.id().partition()))
                .toList();
        // This broker has the traffic of the partitions that it used to lead too.
        TopicImage topic = sources.metadata.image().topics().getTopic(name);
        TrafficHistory.Traffic hour = history.hour(topic == null ? Uuid.ZERO_UUID : topic.id());
        return new NodeReports.Partitions(led.stream().map(this::facts).toList(), hour);
    }

    private NodeReports.Partition facts(Partition partition) {
        ManifestSummary manifest = partition.manifestSummary();
        List<CachedRange> cached = partition.stream().cachedRanges();
        long oldestMs = partition.segments(partition.logStartOffset(), OLDEST_SEGMENTS).stream()
                .mapToLong(StreamSegment::minTimestampMs)
                .filter(time -> time >= 0)
                .min()
                .orElse(-1);
        return new NodeReports.Partition(
                partition.id().partition(),
                sources.nodeId,
                partition.logStartOffset(),
                Math.max(partition.logStartOffset(), partition.stream().committedEndOffset()),
                partition.highWatermark(),
                partition.objectBytes(),
                partition.walBytes(),
                bytes(cached, false),
                bytes(cached, true),
                largest(cached),
                Math.toIntExact(manifest.segmentCount()),
                oldestMs,
                partition.stream().lane(),
                WalLanes.setting(partition.stream().lane(), isReplicated()));
    }

    private boolean isReplicated() {
        return sources.metadata.manifests().wals(sources.nodeId).stream()
                .anyMatch(wal -> !wal.isSealed() && wal.placement().isReplicated());
    }

    private static long bytes(List<CachedRange> ranges, boolean isOnDisk) {
        return ranges.stream()
                .filter(range -> range.isOnDisk() == isOnDisk)
                .mapToLong(CachedRange::sizeBytes)
                .sum();
    }

    /** As many as a picture can show. */
    private static List<CachedRange> largest(List<CachedRange> ranges) {
        return ranges.stream()
                .sorted(Comparator.comparing(range -> range.startOffset() - range.endOffset()))
                .limit(MAX_RANGES)
                .sorted(Comparator.comparing(CachedRange::startOffset))
                .toList();
    }

    private CompletableFuture<RecordRows.Page> records(Map<String, String> parameters) {
        String topic = parameters.getOrDefault("topic", "");
        Set<Integer> wanted = RecordQuery.numbers(parameters.getOrDefault("partitions", ""));
        List<Partition> led = wanted.stream()
                .flatMap(number -> sources.partition.apply(new TopicPartition(topic, number)).stream())
                .toList();
        if (led.size() < wanted.size()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Partitions of " + topic + " have just moved to another broker; retry the request");
        }
        Payloads payloads = sources.payloads.apply(topic);
        boolean isRaw = Boolean.parseBoolean(parameters.getOrDefault("raw", "false"));
        return search.find(led, RecordQuery.of(topic, parameters), isRaw ? payloads.raw() : payloads);
    }
}
