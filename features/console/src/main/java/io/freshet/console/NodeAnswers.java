// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.peers.QuestionRouter;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.ConnectedClient;
import io.freshet.storage.CachedRange;
import io.freshet.wal.s3.StoreStatus;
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

/** Answers what only this broker knows, to its own console and to those of others. Safe for use by many threads; never blocks. */
public final class NodeAnswers implements AutoCloseable {
    static final String STATUS = "status";
    static final String TOPICS = "topics";
    static final String TOPIC = "topic";
    static final String RECORDS = "records";
    static final String GROUPS = "groups";
    static final String CLIENTS = "clients";
    static final String EVENTS = "events";

    private static final int MOST_RANGES = 50;

    /** The oldest timestamp of a partition is taken from its first segments. */
    private static final int OLDEST_SEGMENTS = 16;

    private final Sources sources;
    private final History history;
    private final NodeEvents events;
    private final RecordSearch search;
    private final long startedNs;
    private final Scheduler.Cancellable sampling;

    /**
     * Where the answers come from.
     *
     * @param metadata tells what happens to the cluster
     * @param partitions those that are open here
     * @param partition one of them
     * @param traffic what is counted of each topic here
     * @param groups those that are coordinated here, and how far they are behind
     * @param complaints why this broker is not ready
     * @param payloads what reads the records of a topic
     * @param isLeased whether this broker may serve records now
     * @param executor for what takes longer than an event loop can wait
     */
    public record Sources(
            int nodeId,
            MetadataNode metadata,
            Supplier<Collection<Partition>> partitions,
            Function<TopicPartition, Optional<Partition>> partition,
            Supplier<Collection<TopicTraffic>> traffic,
            Supplier<CompletableFuture<List<GroupLag>>> groups,
            Supplier<List<ConnectedClient>> clients,
            Supplier<List<String>> complaints,
            Supplier<List<StoreStatus>> expressStores,
            Function<String, Payloads> payloads,
            BooleanSupplier isLeased,
            MeterRegistry meters,
            Executor executor,
            Clock clock) {}

    private NodeAnswers(Sources sources, Scheduler scheduler) {
        this.sources = sources;
        this.history = new History(sources.traffic, sources.clock);
        this.events = new NodeEvents(sources.nodeId, sources.clock);
        this.search = new RecordSearch(sources.executor, sources.clock, sources.isLeased, SearchSlots.forHeap());
        this.startedNs = sources.clock.nanoTime();
        this.sampling = scheduler.scheduleRepeatedly(History.SAMPLE_MS, this::sample);
    }

    /** Begins to remember what happens. */
    public static NodeAnswers start(Sources sources, Scheduler scheduler) {
        NodeAnswers answers = new NodeAnswers(sources, scheduler);
        sources.metadata.addListener(answers.events);
        return answers;
    }

    private void sample() {
        history.sample();
        events.note(sources.complaints.get());
    }

    /** What has happened to the cluster and to this broker. */
    NodeEvents events() {
        return events;
    }

    public void addTo(QuestionRouter questions) {
        questions.add(
                GROUPS, question -> later(sources.groups).thenCompose(asked -> asked.thenApply(NodeFacts.Groups::new)));
        questions.add(
                RECORDS,
                question -> later(() -> records(question.parameters()))
                        .thenCompose(page -> page.thenApply(Object.class::cast)));
        questions.add(STATUS, question -> later(this::status));
        questions.add(TOPICS, question -> later(this::topics));
        questions.add(TOPIC, question -> later(() -> topic(question.parameters().getOrDefault("name", ""))));
        questions.add(CLIENTS, question -> later(() -> new NodeFacts.Clients(sources.clients.get())));
        questions.add(EVENTS, question -> later(() -> new NodeFacts.Events(events.ofNode())));
    }

    @Override
    public void close() {
        sampling.cancel();
    }

    private <T> CompletableFuture<T> later(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, sources.executor);
    }

    private NodeFacts.Status status() {
        return new NodeFacts.Status(
                sources.nodeId,
                (sources.clock.nanoTime() - startedNs) / 1_000_000,
                sources.complaints.get(),
                history.hour(),
                history.day(),
                new StoreUse(sources.meters, sources.expressStores.get()).read());
    }

    private NodeFacts.Topics topics() {
        Collection<Partition> open = sources.partitions.get();
        Map<Uuid, List<Partition>> byTopic = new HashMap<>();
        for (Partition partition : open) {
            byTopic.computeIfAbsent(partition.id().topicId(), id -> new ArrayList<>())
                    .add(partition);
        }
        List<NodeFacts.Topic> topics = new ArrayList<>();
        byTopic.forEach((id, partitions) -> {
            long objectBytes = 0;
            long walBytes = 0;
            for (Partition partition : partitions) {
                objectBytes += partition.manifestSummary().sizeBytes();
                walBytes += partition.stream().uncommittedBytes();
            }
            History.Rates rates = history.rates(id);
            topics.add(new NodeFacts.Topic(
                    partitions.get(0).id().topic(),
                    partitions.size(),
                    objectBytes + walBytes,
                    walBytes,
                    rates.bytesIn(),
                    rates.bytesOut(),
                    rates.recordsIn()));
        });
        return new NodeFacts.Topics(topics);
    }

    private NodeFacts.Partitions topic(String name) {
        List<Partition> led = sources.partitions.get().stream()
                .filter(partition -> partition.id().topic().equals(name))
                .sorted(Comparator.comparing(partition -> partition.id().partition()))
                .toList();
        History.Traffic hour = led.isEmpty()
                ? new History.Traffic(Steps.sum(List.of()), Steps.sum(List.of()))
                : history.hour(led.get(0).id().topicId());
        return new NodeFacts.Partitions(led.stream().map(this::facts).toList(), hour);
    }

    private NodeFacts.Partition facts(Partition partition) {
        ManifestSummary manifest = partition.manifestSummary();
        List<CachedRange> cached = partition.stream().cachedRanges();
        long oldestMs = partition.segments(partition.logStartOffset(), OLDEST_SEGMENTS).stream()
                .mapToLong(StreamSegment::minTimestampMs)
                .filter(time -> time >= 0)
                .min()
                .orElse(-1);
        return new NodeFacts.Partition(
                partition.id().partition(),
                sources.nodeId,
                partition.logStartOffset(),
                Math.max(partition.logStartOffset(), partition.stream().committedEndOffset()),
                partition.highWatermark(),
                manifest.sizeBytes(),
                partition.stream().uncommittedBytes(),
                bytes(cached, false),
                bytes(cached, true),
                largest(cached),
                Math.toIntExact(manifest.segmentCount()),
                oldestMs,
                partition.stream().lane());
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
                .limit(MOST_RANGES)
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
