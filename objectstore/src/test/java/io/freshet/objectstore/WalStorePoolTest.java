// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.memory.MemoryDriver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalStorePoolTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Threads.SchedulerThread scheduler = Threads.scheduler("test");

    @AfterEach
    void stop() {
        scheduler.close();
    }

    private WalStorePool pool(String... configured) {
        return new WalStorePool(List.of(configured), 1, meters, Clock.system(), scheduler, new Random(1)::nextLong);
    }

    @Test
    void recognizesAConfiguredStoreUnlessItsNameIsAmbiguous() {
        String a = "s3://a?endpoint=http://127.0.0.1:1";
        String b1 = "s3://b?endpoint=http://127.0.0.1:1";
        String b2 = "s3://b?endpoint=http://127.0.0.1:2";
        List<String> configured = List.of(a, b1, b2);

        assertThat(WalStorePool.match(configured, "s3://a?endpoint=http://127.0.0.1:3"))
                .isEqualTo(a);
        assertThat(WalStorePool.match(configured, b2 + "&maxAttempts=1")).isEqualTo(b2);
        for (String other : List.of(a + "&prefix=p", "s3://b?endpoint=http://127.0.0.1:3")) {
            assertThat(WalStorePool.match(configured, other)).isEqualTo(other);
        }
    }

    @Test
    void opensOtherStoresOnceAndCountsTheirRequestsSeparately(@TempDir Path directory) {
        try (WalStorePool pool = pool()) {
            ObjectStore store = pool.open("file://" + directory);
            assertThat(store.put("wal/x", List.of(ByteBuffer.allocate(1)))).succeedsWithin(TIMEOUT);

            assertThat(pool.open("file://" + directory)).isSameAs(store);
            assertThat(meters.get("freshet.wal.store.requests")
                            .tag("store", "file://" + directory)
                            .counter()
                            .count())
                    .isEqualTo(1);
            assertThat(meters.find("freshet.objectstore.requests").counters()).isEmpty();
        }
    }

    @Test
    void aDirectoryThatCannotBeOpenedIsUnavailable(@TempDir Path directory) throws IOException {
        String uri = "file://" + Files.createFile(directory.resolve("file"));
        try (WalStorePool pool = pool(uri)) {
            assertThat(pool.open(uri)
                            .stat("a")
                            .handle((stat, error) -> FreshetException.of(error).kind()))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(ErrorKind.UNAVAILABLE);
        }
    }

    @Test
    void aStoreThatBlocksAndFailsWhileOpeningIsOpenedAgain() {
        CompletableFuture<Void> isReleased = new CompletableFuture<>();
        AtomicInteger openings = new AtomicInteger();
        try (StoreDriver driver = new DetachedDriver("slow", false, () -> {
            isReleased.join();
            if (openings.incrementAndGet() <= 2) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "Not mounted");
            }
            return new MemoryDriver("slow", Clock.system());
        })) {
            CompletableFuture<?> first = driver.stat("a");
            assertThat(first).isNotDone();
            isReleased.complete(null);

            assertThat(first).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("Not mounted");
            assertThat(driver.stat("a")).succeedsWithin(TIMEOUT);
        }
    }
}
