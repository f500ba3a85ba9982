// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.health.HealthChecks;
import io.freshet.common.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final SteppedTime time = new SteppedTime();
    private final Readiness health = new Readiness(time, new HealthChecks(1, true));

    @Test
    void waitingForTheQuorumIsNoFault() {
        health.liveness().watchThread("a thread", LIMIT, () -> 0, () -> CompletableFuture.completedFuture(null));
        health.phase("waiting for the metadata quorum's leader");
        assertThat(health.isLive()).isTrue();
        time.advance(3_600_000);

        assertThat(health.isLive()).isTrue();
    }

    @Test
    void aStuckThreadFailsBothProbes() {
        health.ready();
        health.liveness().watchThread("a thread", LIMIT, () -> 0, CompletableFuture::new);
        assertThat(health.isLive()).isTrue();
        time.advance(11_000);

        assertThat(health.isLive()).isFalse();
        assertThat(health.notReadyReasons()).containsExactly("a thread has not responded within 10 s");
    }

    @Test
    void aStartupStepThatHangsIsAFaultUntilItEnds() {
        Optional<String> meanwhile = health.liveness().whileProgressing("loading", LIMIT, () -> 0, () -> {
            assertThat(health.isLive()).isTrue();
            time.advance(11_000);
            return health.notLiveReason();
        });

        assertThat(meanwhile).contains("loading has made no progress within 10 s");
        assertThat(health.isLive()).isTrue();
    }

    @Test
    void aBusyThreadIsLiveForAsLongAsItProgresses() {
        AtomicLong batches = new AtomicLong();
        health.liveness().watchThread("a thread", LIMIT, batches::get, CompletableFuture::new);
        for (int i = 0; i < 3; i++) {
            batches.incrementAndGet();
            assertThat(health.isLive()).isTrue();
            time.advance(11_000);
        }

        assertThat(health.isLive()).isFalse();
    }

    @Test
    void aStartupStepIsLiveForAsLongAsItComputes() {
        LongSupplier cpuTime = Liveness.cpuTimeOfThisThread();
        boolean isLive = health.liveness().whileProgressing("loading", LIMIT, cpuTime, () -> {
            assertThat(health.isLive()).isTrue();
            long before = cpuTime.getAsLong();
            await().pollInSameThread().until(() -> cpuTime.getAsLong() > before);
            time.advance(11_000);
            return health.isLive();
        });

        assertThat(isLive).isTrue();
    }

    @Test
    void anErrorInAScheduledTaskIsAFault() {
        try (Threads.SchedulerThread scheduler = Threads.scheduler("liveness-test")) {
            health.liveness().watchScheduler(scheduler);
            scheduler.scheduleRepeatedly(1, () -> {
                throw new NoClassDefFoundError("Heartbeat");
            });

            await().until(() -> !health.isLive());
            assertThat(health.notLiveReason().orElseThrow()).contains("NoClassDefFoundError: Heartbeat");
        }
    }

    @Test
    void aFailedMetadataEngineIsAFault() {
        EndOfService end = new EndOfService(reason -> {});
        end.reportTo(health.liveness());
        assertThat(health.isLive()).isTrue();

        end.watchMetadata(CompletableFuture.completedFuture(new IllegalStateException("disk")));

        assertThat(health.notLiveReason().orElseThrow()).contains("The metadata engine failed");
    }

    @Test
    void aFailedMetadataEngineNamesTheErrorOfItsDisk() {
        EndOfService end = new EndOfService(reason -> {});
        end.reportTo(health.liveness());

        end.watchMetadata(CompletableFuture.completedFuture(
                new IllegalStateException("Error while appending", new IOException("No space left on device"))));

        assertThat(health.notLiveReason().orElseThrow()).contains("Error while appending", "No space left on device");
    }
}
