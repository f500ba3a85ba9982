// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.tests.sim.ServedPartition.Reply;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An idempotent producer of one stream: one batch at a time, sent again until it is acknowledged. */
public final class SimProducer {
    private static final long TIMEOUT_MS = 1_500;

    /** Added to a producer's ID when it restarts. */
    private static final long NEXT_PRODUCER_ID = 10_000;

    private final World world;
    private final SimRandom random;
    private long producerId;
    private final long streamId;
    private final int maxPauseMs;
    private @Nullable ByteBuffer batch;
    private int sequence;
    private int attempt;
    private boolean isStopping;

    public SimProducer(World world, long producerId, long streamId) {
        this.world = world;
        this.random = world.random.fork();
        this.producerId = producerId;
        this.streamId = streamId;
        this.maxPauseMs = (int) random.between(5, 300);
    }

    public void start() {
        next();
    }

    /** Stops after the batch in flight. */
    public void stop() {
        isStopping = true;
    }

    public long streamId() {
        return streamId;
    }

    public boolean isDone() {
        return isStopping && batch == null;
    }

    /** Records that it sent are gone: it goes on as another producer, as an idempotent one must. */
    public void restart() {
        if (batch != null || !isStopping) {
            batch = null;
            attempt++;
            producerId += NEXT_PRODUCER_ID;
            sequence = 0;
            next();
        }
    }

    private void next() {
        if (isStopping || batch != null) {
            return;
        }
        int filler = random.chance(0.05) ? random.below(12_000) : random.below(1_000);
        batch = SimBatches.batch(producerId, sequence, 1 + random.below(5), filler, random);
        send();
    }

    private void send() {
        ByteBuffer sent = batch;
        if (sent == null) {
            return;
        }
        int thisAttempt = ++attempt;
        Swarm swarm = world.swarm;
        world.process.after(TIMEOUT_MS, "produce times out", () -> retry(thisAttempt));
        boolean isRequestLost = random.chance(swarm.now(swarm.clientMessageIsLost));
        boolean isResponseLost = random.chance(swarm.now(swarm.clientMessageIsLost));
        ServingProcess target = world.cluster().serverOf(streamId);
        if (target == null || isRequestLost) {
            return;
        }
        target.process().after(random.between(0, 5), "produce", () -> {
            ServedPartition partition = target.partition(streamId);
            if (partition == null) {
                respond(target, thisAttempt, Reply.of(Reply.Kind.NOT_LEADER), isResponseLost);
            } else {
                partition.produce(sent, reply -> respond(target, thisAttempt, reply, isResponseLost));
            }
        });
    }

    /** Sends the response unless the broker has died. */
    private void respond(ServingProcess from, int ofAttempt, Reply reply, boolean isLost) {
        if (!isLost && !from.process().isDead()) {
            world.process.after(random.between(0, 5), "produce answer", () -> onResponse(ofAttempt, reply));
        }
    }

    private void onResponse(int ofAttempt, Reply reply) {
        if (batch == null) {
            return;
        }
        if (reply.kind() == Reply.Kind.DONE && reply.batch() != null) {
            if (reply.batch().producerId() == producerId && reply.batch().sequence() == sequence) {
                world.ledger.acknowledged(streamId, reply.batch());
                batch = null;
                sequence = reply.batch().nextSequence();
                attempt++;
                world.process.after(random.between(0, maxPauseMs), "next batch", this::next);
            }
        } else {
            world.process.after(random.between(20, 300), "produce again", () -> retry(ofAttempt));
        }
    }

    private void retry(int ofAttempt) {
        if (ofAttempt == attempt) {
            send();
        }
    }

    @Override
    public String toString() {
        return "producer " + producerId + " of stream " + streamId + " with sequence " + sequence;
    }
}
