// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.WalEntry;
import io.freshet.wal.WriteAheadLog.RecoveryVisitor;
import io.freshet.wal.s3.SimEntry;
import io.freshet.wal.slot.SlotFormat.EncodedSlot;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interleavings of a lane with the threads that encode and submit a large slot. */
@Tag("slow")
@Tag("storage")
class SlotWriteLincheckTest {
    private static final int INVOCATIONS = 60;

    @Test
    void anAbandonedSlotReleasesItsPayloadAfterTheLastRead() {
        ObjectStore bucket = (ObjectStore) Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
        MeterRegistry meters = new SimpleMeterRegistry();
        meters.config().meterFilter(MeterFilter.deny()); // every invocation must start from the same state
        S3WalMetrics metrics = new S3WalMetrics(meters, "s3");
        // Loads the locale data for formatted keys, which the model checker would report as a hang.
        ObjectKeys.slotKey(1, 1, 0);
        Lincheck.runConcurrentTest(INVOCATIONS, () -> new Scenario(bucket).run(meters, metrics));
    }

    /** The store, format and lane of one slot. */
    private static final class Scenario extends ForwardingStore implements SlotFormat, SlotWrite.Listener {
        private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
        private final SimEntry entry = new SimEntry(1, 0, 0, "a");
        private volatile String violation = "";
        private int completions;

        Scenario(ObjectStore bucket) {
            super(bucket);
        }

        void run(MeterRegistry meters, S3WalMetrics metrics) {
            SerialTasks lane = new SerialTasks(Runnable::run);
            Scheduler never = (delayMs, task) -> () -> {};
            LaneRetries retries = new LaneRetries(lane, never, () -> 0);
            SlotTargets targets = new SlotTargets(List.of(new BucketStore(this, lane, retries)), WalPlacement.MAIN);
            S3WalServices services = new S3WalServices(Clock.system(), never, this::fork, () -> 0, meters);
            SlotWrite.Context context =
                    new SlotWrite.Context("WAL", targets, this, lane, retries, services, metrics, 1);
            SlotName name = new SlotName(new SlotKey(1, 1, 0), 1, 1);
            SlotWrite slot = new SlotWrite(context, name, true, List.of(entry), 0, this);
            lane.execute(() -> slot.start(0));
            lane.execute(() -> {
                if (completions == 0) {
                    slot.abandon();
                    complete();
                }
            });
            joinAll();
            if (completions != 1 || !entry.isReleased() || !violation.isEmpty()) {
                throw new AssertionError(completions + " completions, released: " + entry.isReleased() + violation);
            }
        }

        private void complete() {
            completions++;
            entry.releasePayload();
        }

        private void readPayload() {
            if (entry.isReleased()) {
                violation = ", read after its release";
            }
        }

        private void fork(Runnable task) {
            Thread thread = new Thread(task);
            thread.start();
            threads.add(thread);
        }

        private void joinAll() {
            try {
                for (Thread thread = threads.poll(); thread != null; thread = threads.poll()) {
                    thread.join();
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public EncodedSlot encode(SlotName name, long acknowledgedSlots, List<WalEntry> entries) {
            readPayload();
            return new EncodedSlot(List.of(), 1);
        }

        @Override
        public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
            readPayload();
            return CompletableFuture.completedFuture(PutOutcome.CREATED);
        }

        @Override
        public void written(SlotWrite slot) {
            slot.finish();
            complete();
        }

        @Override
        public void failed(SlotWrite slot, FreshetException cause) {
            violation = ", failed: " + cause;
        }

        @Override
        public void stalled(SlotWrite slot, FreshetException cause, int failures) {
            violation = ", stalled: " + cause;
        }

        @Override
        public EncodedSlot fence(SlotName name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SlotContent read(SlotKey key, ByteBuffer bytes, long lsn, RecoveryVisitor visitor) {
            throw new UnsupportedOperationException();
        }
    }
}
