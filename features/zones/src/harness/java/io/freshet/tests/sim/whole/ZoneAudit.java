// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.Partitions;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.tests.sim.Ledger.Known;
import io.freshet.tests.sim.SimBatches;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.LeaseLedger;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.zones.calls.BrokerCalls.Subject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/** Observes the owners and the calls between brokers in a run with zone routing. */
final class ZoneAudit {
    private final WholeCluster cluster;
    private final World world;
    private final ZoneLoss loss;
    private final boolean forbidsRecordsInReplies;
    private final boolean isStrict;
    /** By stream, the maximum that any owner has reached. */
    private final Map<Long, Long> highWatermarks = new HashMap<>();

    /** The records that a partition recovered from a WAL when it was opened. */
    private record Recovered(long startOffset, long endOffset) {}

    ZoneAudit(WholeCluster cluster, ZoneLoss loss, boolean isStrict) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.loss = loss;
        this.isStrict = isStrict;
        this.forbidsRecordsInReplies = isStrict && !world.lanes.get(0).equals("block");
    }

    boolean isLost(String zone) {
        return loss.isLost(zone);
    }

    long highWatermark(long streamId) {
        return highWatermarks.getOrDefault(streamId, 0L);
    }

    /** Follows the partitions of one registration, and returns the check of the messages that it sends. */
    SimCalls.Tap watch(Partitions partitions) {
        List<Recovered> recovered = new ArrayList<>();
        List<Partition> opened = new ArrayList<>();
        partitions.addLeadershipListener(new PartitionLogs.LeadershipListener() {
            @Override
            public void onOpened(PartitionLog log) {
                Partition partition = (Partition) log;
                recovered.add(new Recovered(partition.stream().committedEndOffset(), log.logEndOffset()));
                opened.add(partition);
                follow(partition);
            }

            @Override
            public void onClosed(TopicPartition partition, int leaderEpoch, boolean deleted) {}
        });
        return (subject, message) -> {
            if (subject == Subject.RELAY ? isStrict : forbidsRecordsInReplies) {
                requireNoRecords(
                        subject, message, subject == Subject.RELAY ? List.of() : withUploaded(recovered, opened));
            }
        };
    }

    /** Appends that an upload acknowledges during an outage of the WAL's stores are in no slot, until the tail learns of the commit. */
    private List<Recovered> withUploaded(List<Recovered> recovered, List<Partition> opened) {
        if (world.buckets() == null) {
            return recovered;
        }
        List<Recovered> all = new ArrayList<>(recovered);
        for (Partition partition : opened) {
            cluster.manifests().stream(partition.stream().streamId())
                    .ifPresent(state ->
                            all.add(new Recovered(partition.stream().committedEndOffset(), state.endOffset())));
        }
        return all;
    }

    private void follow(Partition partition) {
        long streamId = partition.stream().streamId();
        highWatermarks.merge(streamId, partition.highWatermark(), Math::max);
        partition.addHighWatermarkListener(new PartitionLog.HighWatermarkListener() {
            @Override
            public void onHighWatermark(PartitionLog log, long highWatermark) {
                highWatermarks.merge(streamId, highWatermark, Math::max);
            }

            @Override
            public void onFailed(PartitionLog log) {}
        });
    }

    private void requireNoRecords(Subject subject, ByteBuffer message, List<Recovered> allowed) {
        for (Known batch : SimBatches.search(message)) {
            world.ledger.check(
                    allowed.stream()
                            .anyMatch(range ->
                                    range.startOffset < batch.endOffset() && batch.endOffset() <= range.endOffset),
                    () -> "A " + subject + " call carries " + batch + " over the network in strict mode");
        }
    }

    /** Reports the acknowledgments of an owner's produce handler to the ledgers. */
    RequestHandler acknowledging(Member member, Partitions partitions, RequestHandler handler) {
        return request -> {
            Map<Integer, Known> sent = batchesOf(request);
            handler.handle(new DelegatingRequest(request) {
                @Override
                public void respond(AbstractResponse response) {
                    responded(member, partitions, sent, (ProduceResponse) response);
                    super.respond(response);
                }
            });
        };
    }

    /** By partition; a simulated request has one topic. */
    private static Map<Integer, Known> batchesOf(KafkaRequest request) {
        Map<Integer, Known> batches = new HashMap<>();
        ((ProduceRequest) request.body())
                .data()
                .topicData()
                .forEach(topic -> topic.partitionData().forEach(partition -> {
                    if (partition.records() instanceof MemoryRecords records) {
                        batches.put(partition.index(), SimBatches.known(records.buffer()));
                    }
                }));
        return batches;
    }

    private String nameOf(String name, Uuid topicId) {
        return topicId.equals(Uuid.ZERO_UUID)
                ? name
                : cluster.image().topics().getTopic(topicId).name();
    }

    private void responded(Member member, Partitions partitions, Map<Integer, Known> sent, ProduceResponse response) {
        LeaseLedger leases = cluster.quorum().ledger.leases();
        for (var topic : response.data().responses()) {
            for (var result : topic.partitionResponses()) {
                if (result.errorCode() != Errors.NONE.code()) {
                    continue;
                }
                TopicPartition name = new TopicPartition(nameOf(topic.name(), topic.topicId()), result.index());
                // A result that waits for those of other partitions may leave after the lease has expired.
                if (topic.partitionResponses().size() == 1) {
                    partitions
                            .log(name)
                            .ifPresentOrElse(
                                    log -> leases.acknowledges(
                                            member.id(), member.brokerEpoch(), log.id(), RealPartition.isOnS3Wal(log)),
                                    () -> leases.acknowledges(member.id(), member.brokerEpoch(), name));
                }
                acknowledged(partitions, name, Objects.requireNonNull(sent.get(result.index())), result.baseOffset());
            }
        }
    }

    private void acknowledged(Partitions partitions, TopicPartition name, Known sent, long offset) {
        long streamId = cluster.streamId(name);
        if (world.ledger.knows(streamId)) {
            long endOffset = offset + sent.endOffset() - sent.baseOffset();
            world.ledger.durable(
                    streamId,
                    partitions.log(name).map(Partition::leaderEpoch).orElse(Integer.MAX_VALUE),
                    new Known(offset, endOffset, sent.producerId(), sent.sequence(), sent.crc()));
        }
    }

    /**
     * The clients have long been idle.
     *
     * @param healthySinceMs the wall-clock time since which nothing has failed, so that relays have deleted their objects themselves
     */
    void requireNothingLeft(Course course, long healthySinceMs) {
        List<ZoneBroker> brokers = cluster.quorum().nodes.stream()
                .map(node -> ZoneBroker.of(cluster, node.id()))
                .filter(Objects::nonNull)
                .toList();
        for (ZoneBroker broker : brokers) {
            world.ledger.check(broker.whatIsHeld() == null, () -> "Without clients, " + broker.whatIsHeld());
        }
        world.ledger.check(
                relayObject(healthySinceMs) == null, () -> "Its relay has not deleted " + relayObject(healthySinceMs));
        if (relayObject(0) != null) {
            world.counts.add("relay object is left for the sweeper");
            brokers.get(0).sweep(new Later(world.process));
            course.runUntil(Course.HEAL_LIMIT_MS, () -> relayObject(0) == null, () -> relayObject(0) + " is not swept");
        }
    }

    private @Nullable String relayObject(long writtenSinceMs) {
        return world.store.objects().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(ObjectKeys.RELAY_PREFIX))
                .filter(entry -> entry.getValue().modifiedAtMs() >= writtenSinceMs)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** Saves the run the ten minutes for which the sweeper keeps an object. */
    private record Later(Clock real) implements Clock {
        @Override
        public long wallMs() {
            return real.wallMs() + TimeUnit.MINUTES.toMillis(10);
        }

        @Override
        public long nanoTime() {
            return real.nanoTime();
        }
    }
}
