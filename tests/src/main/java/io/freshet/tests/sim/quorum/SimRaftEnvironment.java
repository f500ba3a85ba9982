// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.metadata.log.RaftEnvironment;
import io.freshet.metadata.log.RaftLogSettings;
import io.freshet.metadata.log.SnapshotSource;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.SimTime;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.raft.ExpirationService;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.SimulatedRaft;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.jspecify.annotations.Nullable;

/** Raft's client in one simulated process: it is polled when its wait would end, or when something comes. */
final class SimRaftEnvironment implements RaftEnvironment, ExpirationService {
    private static final long LONGEST_WAIT_MS = 5_000;
    private static final long SYNC_STEP_MS = 5;

    private final SimProcess process;
    private final SimRandom random;
    private final SimNode node;
    private final NodeDisk disk;
    private final double cleaning;
    private final Runnable onPolled;
    private final SimMessageQueue queue = new SimMessageQueue(this::wake);
    private @Nullable KafkaRaftClient<ApiMessageAndVersion> client;
    private @Nullable FaultHandler onFault;
    private @Nullable Cancellable next;
    private long nextAtNanos;
    private boolean isPolling;
    private boolean isOver;

    /**
     * @param cleaning how often the log deletes the records that its latest snapshot covers
     * @param onPolled called after each poll
     */
    SimRaftEnvironment(SimProcess process, SimRandom random, SimNode node, double cleaning, Runnable onPolled) {
        this.process = process;
        this.random = random;
        this.node = node;
        this.disk = node.disk();
        this.cleaning = cleaning;
        this.onPolled = onPolled;
    }

    KafkaRaftClient<ApiMessageAndVersion> client() {
        return Objects.requireNonNull(client);
    }

    @Override
    public RaftLog open(RaftLogSettings settings, Time time) {
        disk.log().open(this::awaitSync);
        return disk.log();
    }

    @Override
    public KafkaRaftClient<ApiMessageAndVersion> client(ClientParts parts) {
        KafkaRaftClient<ApiMessageAndVersion> created = SimulatedRaft.client(
                parts, new SimulatedRaft.Means(queue, this, new SmallBuffers(), new Random(random.nextLong())));
        client = created;
        return created;
    }

    @Override
    public QuorumStateStore votes() {
        return disk.votes().open(this::awaitSync);
    }

    @Override
    public void start(FaultHandler faults) {
        onFault = faults;
        wake();
    }

    /**
     * Blocks the poll, while everything else runs inside this call. If another node begins a sync meanwhile, this one cannot end before it.
     */
    private void awaitSync() {
        if (!isPolling || node.syncMs() == 0) {
            return;
        }
        SimTime time = process.time();
        long beganMs = time.nowMs();
        while (!process.isDead() && (process.isPaused() || time.nowMs() - beganMs < node.syncMs())) {
            time.runUntilMs(time.nowMs() + SYNC_STEP_MS);
        }
        if (process.isDead()) {
            throw new KafkaException("The process ended during a sync");
        }
    }

    private void wake() {
        if (onFault != null) {
            pollWithin(random.between(5_000, 200_000));
        }
    }

    private void pollWithin(long nanos) {
        long atNanos = process.time().nowNanos() + nanos;
        Cancellable planned = next;
        if (planned != null) {
            if (nextAtNanos <= atNanos) {
                return;
            }
            planned.cancel();
        }
        nextAtNanos = atNanos;
        next = process.time().schedule(process, nanos, "raft", this::poll);
    }

    private void poll() {
        next = null;
        if (isOver || isPolling) {
            return;
        }
        isPolling = true;
        long beganNanos = process.time().nowNanos();
        try {
            if (random.chance(cleaning)) {
                disk.log().maybeClean();
            }
            client().poll();
        } catch (RuntimeException | AssertionError e) {
            isOver = true;
            if (!process.isDead()) {
                Objects.requireNonNull(onFault).handleFault("a simulated poll failed", e);
            }
            return;
        } finally {
            isPolling = false;
        }
        onPolled.run();
        if (queue.tookMessage() || !queue.isEmpty() || process.time().nowNanos() != beganNanos) {
            pollWithin(random.between(5_000, 50_000));
        } else {
            long waitMs = Math.max(1, Math.min(LONGEST_WAIT_MS, queue.lastTimeoutMs()));
            pollWithin(waitMs * 1_000_000 + random.nextLong(100_000));
        }
    }

    @Override
    public <T> CompletableFuture<T> failAfter(long timeoutMs) {
        CompletableFuture<T> future = new CompletableFuture<>();
        Cancellable timer = process.schedule(
                timeoutMs,
                () -> future.completeExceptionally(new TimeoutException("Not completed within " + timeoutMs + " ms")));
        future.whenComplete((value, error) -> timer.cancel());
        return future;
    }

    @Override
    public SnapshotWriter<ApiMessageAndVersion> steady(SnapshotWriter<ApiMessageAndVersion> writer) {
        return writer;
    }

    @Override
    public Optional<SnapshotSource> openSnapshot(OffsetAndEpoch id) {
        return disk.log().readSnapshot(id).map(MemorySnapshot.Reader.class::cast);
    }

    @Override
    public void stopTimers() {}

    @Override
    public void stopClient() {
        isOver = true;
        client().close();
    }

    @Override
    public void stopScheduler() {}

    /** The client requests space for its largest batch, but its output buffer grows automatically. */
    private static final class SmallBuffers implements MemoryPool {
        private static final int BYTES = 32 << 10;
        private static final long PRETENDED_BYTES = 40L << 20;

        @Override
        public ByteBuffer tryAllocate(int sizeBytes) {
            return ByteBuffer.allocate(Math.min(sizeBytes, BYTES));
        }

        @Override
        public void release(ByteBuffer previouslyAllocated) {}

        @Override
        public long size() {
            return PRETENDED_BYTES;
        }

        @Override
        public long availableMemory() {
            return PRETENDED_BYTES;
        }

        @Override
        public boolean isOutOfMemory() {
            return false;
        }
    }
}
