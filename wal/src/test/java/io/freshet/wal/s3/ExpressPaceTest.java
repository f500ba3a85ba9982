// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.s3.SimBucket.Fate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Latency and slots per second of an express WAL in virtual time. A put takes 5 ms, 10 ms per MiB and an exponential part of 2 ms on
 * average, 1 ms more to another zone, and one in a hundred takes 100 ms more.
 */
class ExpressPaceTest {
    private static final int SECONDS = 20;
    private static final int ENTRY_BYTES = 16 << 10;

    private record Pace(double slotsPerSecond, double putsPerSecond, long p50Ms, long p99Ms) {}

    private static Pace measure(double mibPerSecond, boolean isOneGone) {
        ExpressCluster cluster = new ExpressCluster();
        S3Wal wal = cluster.open();
        Random random = new Random(7);
        for (SimBucket store : cluster.stores) {
            int crossingMs = store == cluster.stores.get(0) ? 0 : 1;
            store.keepsBytes = false;
            store.requests.clear();
            store.network = (op, key) -> {
                double ms =
                        5 + crossingMs + 10.0 * store.lastBodyBytes / (1 << 20) - 2 * Math.log(1 - random.nextDouble());
                return Fate.after(Math.round(ms) + (random.nextInt(100) == 0 ? 100 : 0), 0);
            };
        }
        if (isOneGone) {
            cluster.stores.get(0).network = (op, key) -> new Fate(-1, 10_000, false, -1);
        }
        List<Long> latencies = new ArrayList<>();
        byte[] payload = new byte[ENTRY_BYTES];
        long sent = 0;
        for (int ms = 1; ms <= SECONDS * 1000; ms++) {
            long atMs = cluster.runtime.wallMs();
            for (; sent * ENTRY_BYTES < mibPerSecond * (1 << 20) * ms / 1000; sent++) {
                SimEntry entry = new SimEntry(sent % 20, 1, sent / 20, "", payload);
                entry.onDurable = durable -> latencies.add(cluster.runtime.wallMs() - atMs);
                wal.append(entry);
            }
            cluster.runtime.advance(1);
        }
        cluster.runtime.advance(1_000);
        assertThat(latencies).hasSize((int) sent);
        Collections.sort(latencies);
        Pace pace = new Pace(
                wal.endLsn() / (double) SECONDS,
                cluster.stores.stream()
                                .mapToInt(store -> store.requests("create"))
                                .sum()
                        / (double) SECONDS,
                latencies.get(latencies.size() / 2),
                latencies.get(latencies.size() * 99 / 100));
        System.out.println(mibPerSecond + " MiB/s" + (isOneGone ? ", one store gone: " : ": ") + pace);
        return pace;
    }

    @Test
    void meetsItsTargetsUpTo10MibPerSecond() {
        for (double rate : new double[] {1, 10}) {
            Pace pace = measure(rate, false);
            assertThat(pace.p50Ms).isLessThanOrEqualTo(20);
            assertThat(pace.p99Ms).isLessThanOrEqualTo(40);
            assertThat(pace.slotsPerSecond).isBetween(45.0, 55.0);
        }
    }

    @Test
    void hedgingHidesSlowPutsWhileOneStoreIsGone() {
        assertThat(measure(10, true).p99Ms).isLessThan(100);
    }

    @Test
    void largerSlotsTakeLongerButAreNotMoreFrequent() {
        Pace pace = measure(50, false);
        assertThat(pace.p99Ms).isLessThanOrEqualTo(60);
        assertThat(pace.slotsPerSecond).isLessThan(55);
    }
}
