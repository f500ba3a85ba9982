// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The first request of a producer that keeps up has what accumulated while it waited. */
    @ParameterizedTest
    @CsvSource({
        "5, 64, 64, true",
        "5, 640, 16, false",
        "4, 64, 64, false",
        "9, 64, 64, false",
        "5, 2, 2, false",
        "1, 100, 100, true",
        "1, 3, 3, false"
    })
    void batchesAreFullIfAProducerHasItsMaximumInFlight(
            int inFlight, int firstRecords, int otherRecords, boolean isFull) {
        for (int lingerMs : new int[] {0, 250}) {
            ProducerWindow window = new ProducerWindow(0);
            int full = 0;
            for (long round = 0; round < 100; round++) {
                for (int i = 0; i < inFlight; i++) {
                    int records = i == 0 ? firstRecords : otherRecords;
                    window.sent(round * 250 * MS, records, records * 1_000L, lingerMs);
                    full += window.hasFullBatches() ? 1 : 0;
                }
                for (int i = 0; i < inFlight; i++) {
                    int records = i == 0 ? firstRecords : otherRecords;
                    window.responded((round + 1) * 250 * MS, records, records * 1_000L);
                }
            }
            assertThat(full > 80 * inFlight)
                    .as("with a linger of %d ms", lingerMs)
                    .isEqualTo(isFull);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 250})
    void oneFullBatchAtATimeIsDetectedAfterRequestsHaveOverlapped(int lingerMs) {
        ProducerWindow window = new ProducerWindow(0);
        window.sent(0, 1, 100, lingerMs);
        window.sent(0, 1, 100, lingerMs);
        window.responded(MS, 1, 100);
        window.responded(MS, 1, 100);
        Random random = new Random(1);
        int full = 0;
        for (long round = 1; round <= 100; round++) {
            int records = 50 + random.nextInt(50);
            int bytes = 16_384 - random.nextInt(400);
            window.sent(round * 250 * MS, records, bytes, lingerMs);
            full += window.hasFullBatches() ? 1 : 0;
            window.responded((round + 1) * 250 * MS, records, bytes);
        }
        assertThat(full).isGreaterThan(90);
    }
}
