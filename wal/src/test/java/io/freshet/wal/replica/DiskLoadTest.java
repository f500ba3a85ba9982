// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.wal.replica.DiskShortage.Resource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLoadTest {
    private static final long MS = 1_000_000;

    private long nowNs;
    private long cpuWaitNs;
    private final DiskLoad load = new DiskLoad(new Clock() {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nowNs;
        }

        @Override
        public long threadCpuWaitNs() {
            return cpuWaitNs;
        }
    });

    private void sync(int count, long sizeBytes, long tookMs) {
        for (int i = 0; i < count; i++) {
            nowNs += tookMs * MS;
            load.synced(sizeBytes, tookMs * MS);
        }
    }

    private void repeat(int seconds, Runnable round) {
        long endNs = nowNs + seconds * 1_000 * MS;
        while (nowNs < endNs) {
            round.run();
        }
    }

    private Optional<Resource> lacks() {
        return load.shortage().map(DiskShortage::lacks);
    }

    @ParameterizedTest
    @CsvSource({
        "4096, 2, 0,", // always busy under group commit
        "524288, 3, 0,", // also with large groups
        "4096, 10, 90,", // slow, but no write waits for another
        "4096, 10, 0, IOPS",
        "4096, 200, 300, IOPS", // so slow that the load does not matter
        "4096, 3000, 0, IOPS",
        "1048576, 8, 0, THROUGHPUT",
        "4194304, 2, 0, THROUGHPUT"
    })
    void onlySlowOrFullGroupsThatQueueUpShowAShortage(
            int sizeBytes, long tookMs, long pauseMs, @Nullable Resource expected) {
        repeat(21, () -> {
            sync(1, sizeBytes, tookMs);
            nowNs += pauseMs * MS;
        });
        assertThat(lacks()).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aShortageNeedsTwoWindowsAndEndsWithAGoodOne() {
        sync(999, 4096, 10);
        assertThat(lacks()).isEmpty();
        sync(1, 4096, 10);
        assertThat(load.shortage().map(DiskShortage::describe))
                .contains("lacks IOPS: a sync takes 10 ms, so it completes at most 100 per second");
        sync(5_000, 4096, 1);
        assertThat(lacks()).isEmpty();
        assertThat(load.syncs()).isEqualTo(6_000);
        assertThat(load.syncNs()).isEqualTo(15_000 * MS);
    }

    @Test
    void aShortageExpiresWithoutWrites() {
        sync(1_250, 1 << 20, 8);
        nowNs += 119_000 * MS;
        assertThat(load.shortage().map(DiskShortage::describe))
                .contains("lacks throughput: it writes at most 125.0 MiB/s, and a sync takes 8 ms");
        nowNs += 1_000 * MS;
        assertThat(lacks()).isEmpty();
        sync(1, 4096, 1);
        assertThat(lacks()).isEmpty();
    }

    @Test
    void aDiskThatOwnersAvoidMostOfTheTimeStaysReported() {
        Runnable trial = () -> {
            nowNs += 60_000 * MS;
            sync(1, 4096, 1);
            sync(2, 4096, 10);
        };
        repeat(900, trial);
        repeat(3_000, () -> {
            trial.run();
            assertThat(lacks()).contains(Resource.IOPS);
        });
    }

    @Test
    void aLimitThatStallsEveryTenthSyncIsAShortage() {
        repeat(12, () -> {
            sync(9, 4096, 1);
            sync(1, 4096, 91);
        });
        assertThat(lacks()).contains(Resource.IOPS);
    }

    @Test
    void pausesOfTheProcessAreNoShortage() {
        repeat(30, () -> {
            sync(200, 4096, 1);
            sync(1, 4096, 200);
            assertThat(lacks()).isEmpty();
        });
    }

    @Test
    void waitingForACoreIsNoShortage() {
        repeat(30, () -> {
            cpuWaitNs += 9 * MS;
            sync(1, 4096, 10);
            assertThat(lacks()).isEmpty();
        });
    }
}
