// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.Partition;
import io.freshet.tests.sim.ServingProcess;
import io.freshet.tests.sim.SimBatches;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** The requests of {@link UndoLoad} to partition leaders, which may have been replaced. */
final class UndoClients {
    private static final int FETCH_BYTES = 20_000;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final Map<Long, ByteBuffer> lastBatches = new HashMap<>();
    private long batchCount;

    UndoClients(WholeCluster cluster, SimRandom random) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = random;
    }

    /** Sends a new batch, or retries an acknowledged one, which must keep its offset. */
    void produce(UndoStream stream) {
        onLeader(stream, "produce", leader -> {
            ByteBuffer last = lastBatches.get(stream.id);
            long producerId = (stream.id + 1) * UndoLoad.PRODUCERS_PER_STREAM + batchCount++;
            ByteBuffer batch = last != null
                            && random.chance(0.2)
                            && stream.isAcknowledged(SimBatches.known(last).producerId())
                    ? last
                    : SimBatches.batch(producerId, 0, 1 + random.below(5), random.below(500), random);
            leader.produce(batch, reply -> {
                if (reply.batch() != null) {
                    lastBatches.put(stream.id, batch);
                    stream.acknowledged(reply.batch(), leader.partition().leaderEpoch());
                }
            });
        });
    }

    /** @param onRead receives the next offset */
    void fetch(UndoStream stream, long offset, LongConsumer onRead) {
        onLeader(stream, "fetch", leader -> {
            stream.serves(leader.partition());
            leader.fetch(
                    offset,
                    FETCH_BYTES,
                    reply -> onRead.accept(stream.read(
                            offset, reply.batches(), leader.partition().leaderEpoch())));
        });
    }

    /** @param isRequested whether it is DeleteRecords, instead of retention */
    void deleteRecords(UndoStream stream, boolean isRequested) {
        onLeader(stream, "delete records", leader -> {
            Partition log = leader.partition();
            long endOffset = log.highWatermark();
            long offset = random.chance(0.3)
                    ? endOffset
                    : random.between(Math.min(log.logStartOffset(), endOffset), endOffset);
            if (isRequested || (isLowered(leader) && !stream.wasPurged && offset <= stream.markedEndOffset)) {
                stream.deletionRequested(offset, isRequested ? world.time.nowMs() : stream.createdMs);
            } else {
                stream.expiryRequested(offset);
            }
            CompletableFuture<Void> deletion = isRequested ? log.deleteRecords(offset) : log.trim(offset);
            deletion.thenRun(() -> stream.deleted(offset, log.leaderEpoch()));
        });
    }

    private static boolean isLowered(RealPartition leader) {
        ConfigResource topic = new ConfigResource(
                ConfigResource.Type.TOPIC, leader.partition().id().topic());
        return leader.member()
                .run()
                .quorum()
                .image()
                .configs()
                .configMapForResource(topic)
                .containsKey(TopicConfig.RETENTION_MS_CONFIG);
    }

    private void onLeader(UndoStream stream, String what, Consumer<RealPartition> request) {
        ServingProcess server = cluster.serverOf(stream.id);
        if (server != null) {
            server.process().after(random.between(0, 5), what, () -> {
                if (server.partition(stream.id) instanceof RealPartition leader
                        && leader.member().mayServe(leader.partition())
                        && !leader.partition().isFailed()) {
                    request.accept(leader);
                }
            });
        }
    }
}
