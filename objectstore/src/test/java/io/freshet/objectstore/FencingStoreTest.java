// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.memory.MemoryDriver;
import io.freshet.objectstore.retry.RetryPolicy;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FencingStoreTest {
    private final MemoryDriver memory = new MemoryDriver("test", Clock.system());
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Scheduler scheduler = (delayMs, task) -> {
        timers.add(task);
        return () -> timers.remove(task);
    };
    private boolean ignoresCondition;
    private boolean throttles;

    private final FencingStore store = FencingStore.over(
            ObjectStores.over(
                    new StoreProbeTest.Broken(memory) {
                        @Override
                        public CompletableFuture<PutOutcome> create(String key, Body body, String nonce) {
                            if (throttles && key.startsWith("probe/")) {
                                return CompletableFuture.failedFuture(new FreshetException(ErrorKind.THROTTLED, "429"));
                            }
                            return ignoresCondition
                                    ? memory.put(key, body, nonce).thenApply(done -> PutOutcome.CREATED)
                                    : memory.create(key, body, nonce);
                        }
                    },
                    RetryPolicy.NONE,
                    meters,
                    Clock.system(),
                    scheduler,
                    Randomness.secure()),
            1,
            scheduler,
            meters);

    private PutOutcome create(String key) {
        return store.putIfAbsent(key, List.of(ByteBuffer.allocate(1))).join();
    }

    private void runChecks(int count) {
        for (int i = 0; i < count; i++) {
            timers.remove().run();
        }
    }

    private double gauge() {
        return meters.get("freshet.objectstore.fencing.failed").gauge().value();
    }

    @Test
    void suspendsConditionalWritesWhileTheStoreIgnoresTheCondition() {
        create("fence");
        runChecks(2);
        ignoresCondition = true;
        runChecks(3);
        assertThatThrownBy(() -> create("slot")).hasMessageContainingAll("memory:test", "no longer enforces");
        assertThat(store.stat("slot").join()).isEmpty();
        assertThat(store.put("data", List.of())).isCompleted();
        assertThat(gauge()).isEqualTo(1);

        ignoresCondition = false;
        runChecks(1);
        assertThat(create("fence")).isEqualTo(PutOutcome.ALREADY_EXISTS);
        assertThat(gauge()).isZero();
    }

    @Test
    void throttlingIsNeitherAPassNorAFailure() {
        create("fence");
        throttles = true;
        runChecks(5);
        assertThat(store.problem()).isEmpty();

        ignoresCondition = true;
        for (int i = 0; i < 6; i++) {
            throttles = !throttles;
            runChecks(1);
        }
        runChecks(5);
        assertThat(store.problem()).isPresent();
    }

    @Test
    void anEmptiedStoreDoesNotFail() {
        create("fence");
        runChecks(1);
        store.delete(List.of("probe/fencing-1")).join();
        runChecks(1);
        assertThat(store.problem()).isEmpty();
    }

    @Test
    void checksOnlyBetweenTheFirstConditionalWriteAndTheClose() {
        store.stat("fence").join();
        assertThat(timers).isEmpty();
        create("fence");
        create("slot");
        assertThat(timers).hasSize(1);
        store.close();
        assertThat(timers).isEmpty();
    }
}
