// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import static io.freshet.recovery.backup.GeneratedCluster.WEEK;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The cost of a round, in virtual time. {@code -Dfreshet.backup.objects} changes the size of the long run. */
class BackupScaleIT {
    private static final int ROUNDS = 18;
    private static final int MEASURED_ROUNDS = 5;

    @TempDir
    Path scratch;

    @Test
    void requestsFollowTheChanges() {
        measure(100_000, 10);
    }

    @Test
    @Slow.Storage
    @LongRun
    @Timeout(900)
    void twentyMillionObjectsFitInTheChartsHeap() {
        // The chart's heap has 1 GiB, of which copies need 250 MiB.
        assertThat(measure(Integer.getInteger("freshet.backup.objects", 20_000_000), 1000))
                .isLessThan(400);
    }

    /** Measures rounds after the first hour, which also thin points and list the source. Returns the growth of the heap in MiB. */
    private long measure(int objects, int changes) {
        GeneratedCluster cluster = new GeneratedCluster(objects);
        GeneratedStore target = new GeneratedStore();
        cluster.advance(0, 2 * changes, 0);
        // As after a first copy that was interrupted just before its point.
        target.set(BackupPoints.OWNER_KEY, Documents.encode(new BackupPoints.Owner(1, "generated", "")));
        target.ids.or(cluster.store.ids);
        long heapMiB = heapMiB();
        try (Backup backup = cluster.backupTo(target, scratch)) {
            long startMs = cpuMs();
            backup.run(WEEK);
            System.out.printf(
                    "%d objects: start with %d requests, %d ms of CPU%n",
                    objects, cluster.store.requests + target.requests, cpuMs() - startMs);
            for (int round = 1; round <= ROUNDS; round++) {
                cluster.advance(5, changes, changes);
                cluster.store.requests = 0;
                target.requests = 0;
                startMs = cpuMs();
                backup.run(WEEK);
                long requests = cluster.store.requests + target.requests;
                assertThat(requests).isLessThan(3L * changes + 200);
                if (round > ROUNDS - MEASURED_ROUNDS) {
                    System.out.printf(
                            "Round with %d new and deleted objects: %d requests, %d ms of CPU%n",
                            changes, requests, cpuMs() - startMs);
                }
            }
            heapMiB = heapMiB() - heapMiB;
            System.out.printf("Heap: %d MiB%n", heapMiB);
            // The first point, and the 13 that were current in the last hour.
            assertThat(target.ids.cardinality()).isEqualTo(objects + (2 + 14) * changes);
        }
        return heapMiB;
    }

    private static long cpuMs() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static long heapMiB() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed() >> 20;
    }
}
