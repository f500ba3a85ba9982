// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.broker.traffic.TopicTraffic.Totals;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.StreamSegment;
import io.freshet.cost.BrokerUsage.TopicUsage;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Measures what this broker uses: of the store now, and of requests and traffic in the last 12 to 24 hours, or since the start. Reading it
 * looks at every partition, so ask on a background thread. Safe for use by many threads.
 */
public final class UsageMeter implements AutoCloseable {
    private static final long BASE_MS = TimeUnit.HOURS.toMillis(12);
    private static final int SAMPLED_TOPICS = 20;

    private final Sources sources;
    private final Scheduler.Cancellable rotation;
    /** What is subtracted; guarded by this object's lock, as is the next one. */
    private Base base;

    private Base next;

    /**
     * Where the numbers come from.
     *
     * @param configs a topic's configuration by its name
     * @param replicasInZone how many replicas of this broker's replicated WAL are in its zone
     */
    record Sources(
            int brokerId,
            MeterRegistry meters,
            TrafficByTopic traffic,
            Supplier<? extends Collection<Partition>> partitions,
            Function<String, LogConfig> configs,
            LaneMeter s3,
            LaneMeter express,
            IntSupplier replicasInZone,
            Clock clock) {}

    private record Base(
            long atNs,
            StoreRequests requests,
            LaneMeter.Counts s3,
            LaneMeter.Counts express,
            Map<Uuid, Totals> topics,
            ZoneUsage zones) {}

    /** Begins to measure. */
    UsageMeter(Sources sources, Scheduler scheduler) {
        this.sources = sources;
        this.base = now();
        this.next = base;
        this.rotation = scheduler.scheduleRepeatedly(BASE_MS, this::rotate);
    }

    private synchronized void rotate() {
        base = next;
        next = now();
    }

    private Base now() {
        Map<Uuid, Totals> topics = new HashMap<>();
        sources.traffic.all().forEach(topic -> topics.put(topic.topicId(), topic.totals()));
        return new Base(
                sources.clock.nanoTime(),
                StoreRequests.ofObjectStore(sources.meters),
                sources.s3.read(sources.meters),
                sources.express.read(sources.meters),
                topics,
                zones());
    }

    private ZoneUsage zones() {
        return ZoneUsage.of(
                sources.meters,
                sources.traffic.clientsWithoutZone().largest(ZoneCosts.MAX_CLIENTS, sources.clock.nanoTime()));
    }

    /** The use so far. */
    public BrokerUsage read() {
        Base since;
        synchronized (this) {
            since = base;
        }
        StoreRequests requests = StoreRequests.ofObjectStore(sources.meters).minus(since.requests);
        LaneMeter.Counts s3 = sources.s3.read(sources.meters).minus(since.s3);
        LaneMeter.Counts express = sources.express.read(sources.meters).minus(since.express);
        boolean isS3InObjectStore = sources.s3.storeCount() == 0;
        return new BrokerUsage(
                sources.brokerId,
                TimeUnit.NANOSECONDS.toMillis(sources.clock.nanoTime() - since.atNs),
                requests.writes(),
                requests.reads(),
                requests.free(),
                requests.writtenBytes(),
                requests.readBytes(),
                isS3InObjectStore ? s3.puts() : 0,
                isS3InObjectStore ? sources.s3.fullPuts(s3) : 0,
                sources.s3.batching().maxAgeMs(),
                topics(since),
                sources.traffic.hasRack() ? zones().minus(since.zones) : null,
                Stream.of(sources.s3.use(s3, topicsOn(sources.s3)), expressUse(express))
                        .filter(wal ->
                                wal.otherZoneBytes() > 0 || !wal.requests().equals(StoreRequests.NONE))
                        .toList());
    }

    private WalUsage expressUse(LaneMeter.Counts counts) {
        List<String> topics = topicsOn(sources.express);
        return sources.express.storeCount() == 0
                ? ReplicatedWalCost.use(counts, sources.replicasInZone.getAsInt(), topics)
                : sources.express.use(counts, topics);
    }

    private List<String> topicsOn(LaneMeter lane) {
        return sources.partitions.get().stream()
                .filter(partition -> partition.stream().lane().equals(lane.lane()))
                .map(partition -> partition.id().topic())
                .distinct()
                .toList();
    }

    private List<TopicUsage> topics(Base since) {
        Map<String, List<Partition>> byTopic = new TreeMap<>();
        for (Partition partition : sources.partitions.get()) {
            byTopic.computeIfAbsent(partition.id().topic(), name -> new ArrayList<>())
                    .add(partition);
        }
        List<TopicUsage> uses = new ArrayList<>();
        for (TopicTraffic topic : sources.traffic.all()) {
            Totals before = since.topics.getOrDefault(topic.topicId(), Totals.NONE);
            uses.add(use(topic.topic(), topic.totals().minus(before), byTopic.getOrDefault(topic.topic(), List.of())));
        }
        uses.sort(Comparator.comparingLong(TopicUsage::keptBytes).reversed());
        for (int i = 0; i < Math.min(SAMPLED_TOPICS, uses.size()); i++) {
            uses.set(i, sampled(uses.get(i), byTopic.getOrDefault(uses.get(i).topic(), List.of())));
        }
        return uses;
    }

    private TopicUsage use(String topic, Totals traffic, List<Partition> partitions) {
        LogConfig config = sources.configs.apply(topic);
        long retentionMs = config.delete ? config.retentionMs : -1;
        long oldBefore = sources.clock.wallMs() - retentionMs / 2;
        long oldBytes = retentionMs < 0
                ? 0
                : partitions.stream()
                        .mapToLong(partition -> bytesBefore(partition, oldBefore))
                        .sum();
        return new TopicUsage(
                topic,
                partitions.stream().mapToLong(Partition::sizeBytes).sum(),
                oldBytes,
                retentionMs,
                traffic.bytesIn(),
                traffic.bytesOut(),
                traffic.oldBytesOut(),
                traffic.otherZoneBytesOut(),
                traffic.otherZoneBytesIn(),
                traffic.unknownZoneBytes(),
                1);
    }

    /** Estimates the committed bytes that are older than {@code timestampMs} from their share of the offsets. */
    private static long bytesBefore(Partition partition, long timestampMs) {
        long startOffset = partition.logStartOffset();
        ManifestSummary manifest = partition.manifestSummary();
        long oldEnd = partition
                .firstSegmentSince(startOffset, timestampMs)
                .map(StreamSegment::startOffset)
                .orElse(manifest.endOffset());
        double share = (double) (oldEnd - startOffset) / Math.max(1, manifest.endOffset() - startOffset);
        return Math.round(partition.objectBytes() * Math.max(0, Math.min(1, share)));
    }

    /** With the busiest partition's newest batches for all: those of a topic are much alike. */
    private static TopicUsage sampled(TopicUsage use, List<Partition> partitions) {
        double share = partitions.stream()
                .max(Comparator.comparingLong(Partition::sizeBytes))
                .map(CompressionSample::shareLeft)
                .orElse(1.0);
        return new TopicUsage(
                use.topic(),
                use.keptBytes(),
                use.oldBytes(),
                use.retentionMs(),
                use.bytesIn(),
                use.bytesOut(),
                use.oldBytesOut(),
                use.otherZoneBytesOut(),
                use.otherZoneBytesIn(),
                use.unknownZoneBytes(),
                share);
    }

    @Override
    public void close() {
        rotation.cancel();
    }
}
