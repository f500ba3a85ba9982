// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerWindowTest {
    private static final long MS = 1_000_000;

    /** Other traffic closes a slot of each broker every 250 ms, and a put takes 40 ms on average. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProducerThatWaitsForThreeBrokersInTurnIsDetected(boolean isRoundRobin) {
        List<ProducerWindow> brokers = List.of(new ProducerWindow(0), new ProducerWindow(0), new ProducerWindow(0));
        long[] slotAtMs = {0, 30, 170};
        Random random = new Random(1);
        int sent = 0;
        for (long nowMs = 1_000; nowMs < 121_000; nowMs += 2) {
            int id = isRoundRobin ? sent % 3 : random.nextInt(3);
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
