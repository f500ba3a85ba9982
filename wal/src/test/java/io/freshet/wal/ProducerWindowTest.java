// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProducerWindowTest {
    private static final long MS = 1_000_000;

    /** Other traffic closes a slot of each broker every 250 ms, and a put takes 40 ms on average. */
    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "6, true", "6, false", "12, true", "12, false"})
    void aProducerThatWaitsForBrokersInTurnIsDetected(int count, boolean isRoundRobin) {
        List<ProducerWindow> brokers =
                Stream.generate(() -> new ProducerWindow(0, count)).limit(count).toList();
        long[] slotAtMs = new Random(2).longs(count, 0, 250).toArray();
        Random random = new Random(1);
        int sent = 0;
        for (long nowMs = 1_000; nowMs < 121_000; nowMs += 2) {
            int id = isRoundRobin ? sent % count : random.nextInt(count);
            int bytes = 1 + random.nextInt(1_000);
            if (brokers.get(id).sent(nowMs * MS, 1, bytes, 250) == Urgency.NONE) {
                nowMs += Math.floorMod(slotAtMs[id] - nowMs, 250);
            }
            slotAtMs[id] = nowMs;
            nowMs += 25 + random.nextInt(30);
            brokers.get(id).responded(nowMs * MS, 1, bytes);
            sent++;
        }
        assertThat(sent / 120).isGreaterThanOrEqualTo(15);
    }
}
