// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimBatches;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** An idempotent producer that writes bursts to all partitions of a topic. It often restarts with a new ID, which no partition knows. */
final class ZoneProducer {
    private static final int MAX_UNACKNOWLEDGED = 15;
    private static final double RESTARTS = 0.3;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final List<TopicPartition> partitions;
    private final ZoneClient client;
    private final ZoneSender sender;
    private final long maxPauseMs;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private long producerId;
    private boolean isStopping;

    ZoneProducer(WholeCluster cluster, List<TopicPartition> partitions, long firstProducerId) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.partitions = partitions;
        this.client = new ZoneClient(cluster, random.fork());
        this.sender = new ZoneSender(world, client, null, (short) random.between(9, 13));
        this.maxPauseMs = random.between(300, 1_500);
        this.producerId = firstProducerId;
    }

    void start() {
        if (!isStopping) {
            if (sender.unacknowledged() < MAX_UNACKNOWLEDGED) {
                sendBurst();
            }
            world.process.after(random.between(1, maxPauseMs), "next burst", this::start);
        }
    }

    void sendBurst() {
        if (isDone() && random.chance(RESTARTS)) {
            producerId++;
            sequences.clear();
            client.move(isStopping || random.chance(0.9));
        }
        if (isStopping || random.chance(0.1)) {
            client.refresh();
        }
        TopicPartition favorite = partitions.get(random.below(partitions.size()));
        for (int i = 1 + random.below(6); i > 0; i--) {
            send(random.chance(0.5) ? favorite : partitions.get(random.below(partitions.size())));
        }
    }

    private void send(TopicPartition partition) {
        int records = 1 + random.below(5);
        int sequence = sequences.merge(partition, records, Integer::sum) - records;
        int filler = random.below(random.chance(0.05) ? 25_000 : 1_000);
        ByteBuffer batch = SimBatches.batch(producerId, sequence, records, filler, random);
        long streamId = cluster.streamId(partition);
        sender.send(partition, batch)
                .thenAccept(offset ->
                        world.ledger.acknowledged(streamId, SimBatches.known(SimBatches.placed(batch, offset, 0))));
    }

    void stop() {
        isStopping = true;
    }

    boolean isDone() {
        return sender.unacknowledged() == 0;
    }

    @Override
    public String toString() {
        return "producer " + producerId + " in zone '" + client.zone() + "' with " + sender.unacknowledged()
                + " unacknowledged batches";
    }
}
