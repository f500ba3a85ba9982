// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.tests.sim.SimBatches;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.NodeRun;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer on a topic of its own. After each batch it deletes all records, moves the partition, and retries the
 * batch until another leader has responded. Every retry must return the original offset.
 */
final class TrimmingProducer {
    static final String TOPIC = "trimmed";

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final long PRODUCER_ID = 900_000_000;
    private static final double SHARE_OF_RUNS = 0.5;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final LeaderRequests requests;
    private int sequence;
    private ByteBuffer batch;
    /** The first response for {@link #batch}; null until the batch has been appended and deleted. */
    private @Nullable Response first;

    private boolean wasCreated;
    private boolean isStopped;

    private record Response(long baseOffset, int leaderEpoch) {}

    TrimmingProducer(WholeCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.requests = new LeaderRequests(cluster, random.fork());
        this.batch = nextBatch();
    }

    void start() {
        if (random.chance(SHARE_OF_RUNS)) {
            step();
        }
    }

    void stop() {
        isStopped = true;
    }

    private ByteBuffer nextBatch() {
        return SimBatches.batch(PRODUCER_ID, sequence++, 1, 10, random);
    }

    private void step() {
        if (isStopped) {
            return;
        }
        if (cluster.image().topics().getTopic(TOPIC) == null) {
            if (!wasCreated) {
                onAnyNode("create topic", TrimmingProducer::createTopic);
                stepLater();
            }
            return;
        }
        wasCreated = true;
        ByteBuffer sent = batch;
        requests.send(PARTITION, "produce and trim", broker -> appendAndTrim(broker.require(PARTITION), sent))
                .whenComplete((response, error) -> {
                    if (error == null) {
                        check(response);
                    }
                    stepLater();
                });
    }

    private void stepLater() {
        world.process.after(random.between(500, 3_000), "next produce and trim", this::step);
    }

    private static CompletableFuture<Response> appendAndTrim(Partition log, ByteBuffer batch) {
        ByteBuffer copy =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        Appended appended = log.append(
                MemoryRecords.readableRecords(copy.duplicate()), SharedBytes.unpooled(copy), AppendParams.CLIENT);
        return appended.durable()
                .thenCompose(end -> log.trim(appended.endOffset()))
                .thenApply(trimmed -> new Response(appended.baseOffset(), log.leaderEpoch()));
    }

    private void check(Response response) {
        Response original = first == null ? response : first;
        world.ledger.check(
                response.baseOffset == original.baseOffset,
                () -> "A batch of " + PARTITION + " was appended again after all records were deleted: " + original
                        + " and " + response);
        if (response.leaderEpoch > original.leaderEpoch) {
            world.counts.add("batch is retried after a full trim and a move");
            first = null;
            batch = nextBatch();
        } else if (first == null && !isStopped) {
            first = response;
            int target = random.below(cluster.quorum().nodes.size());
            onAnyNode("move partition", run -> move(run, target));
        }
    }

    private void onAnyNode(String what, Consumer<NodeRun> command) {
        List<NodeRun> runs =
                cluster.quorum().runs().stream().filter(NodeRun::isReady).toList();
        if (!runs.isEmpty()) {
            NodeRun run = runs.get(random.below(runs.size()));
            run.process().after(0, what, () -> command.accept(run));
        }
    }

    private static void createTopic(NodeRun run) {
        CreatableTopic topic =
                new CreatableTopic().setName(TOPIC).setNumPartitions(1).setReplicationFactor((short) 1);
        run.quorum()
                .controller()
                .createTopics(
                        new CreateTopicsRequestData()
                                .setTopics(new CreatableTopicCollection(
                                        List.of(topic).iterator())),
                        Set.of());
    }

    private static void move(NodeRun run, int target) {
        ReassignablePartition partition =
                new ReassignablePartition().setPartitionIndex(0).setReplicas(List.of(target));
        run.quorum()
                .controller()
                .alterPartitionReassignments(new AlterPartitionReassignmentsRequestData()
                        .setTopics(
                                List.of(new ReassignableTopic().setName(TOPIC).setPartitions(List.of(partition)))));
    }
}
