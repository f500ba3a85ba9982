// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.protocol.ConnectedClient.Waits;
import io.freshet.protocol.WriteKind;
import java.util.Objects;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class WaitTotalsTest {
    private final WaitTotals totals = new WaitTotals();
    private long nowMs;

    @Test
    void fullBatchesCountAtTheClientsMaximumIfTheyCanGrow() {
        assertThat(window(500, 5, i -> WriteKind.ofRecords(16, 16_000, 1, true)).fullBatches())
                .isEqualTo(1);
        assertThat(window(500, 5, i -> WriteKind.ofRecords(1, 20_000, 1, true)).fullBatches())
                .isEqualTo(1);
        assertThat(window(500, 5, i -> WriteKind.ofRecords(999, 999_000, 2, true))
                        .fullBatches())
                .isZero();
        assertThat(window(900, 9, i -> WriteKind.FULL_BATCH).fullBatches()).isZero();
        assertThat(window(250, 5, i -> WriteKind.FULL_BATCH).fullBatches()).isEqualTo(0.5);
    }

    @Test
    void aSynchronousProducerNeverHasSeveralRecordsInFlight() {
        WriteKind one = WriteKind.ONE_RECORD;
        assertThat(window(90, 1, i -> one)).isEqualTo(new Waits(0, 0.9, 0, 0, 0, false, 200, 0, ""));
        assertThat(window(90, 2, i -> one).sendsSeveralRecords()).isTrue();
        assertThat(window(90, 1, i -> i == 7 ? one.and(one) : one).sendsSeveralRecords())
                .isTrue();
    }

    @Test
    void stallsAndOldWindowsDoNotCount() {
        assertThat(window(3_000, 1, i -> WriteKind.ONE_RECORD).singleRecords()).isZero();
        assertThat(totals.lastWindow(nowMs + WaitTotals.WINDOW_MS)).isNull();
    }

    /** Completes a request every 100 ms. */
    private Waits window(long waitMs, int inFlight, IntFunction<WriteKind> kinds) {
        for (int i = 0; i < WaitTotals.WINDOW_MS / 100; i++, nowMs += 100) {
            totals.add(kinds.apply(i), waitMs * 1_000_000, inFlight, nowMs);
        }
        return Objects.requireNonNull(totals.lastWindow(nowMs));
    }
}
