// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WaitingWritersTest {
    private static final long MS = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final WaitingWriters writers = new WaitingWriters(S3WalConfig.Batching.DEFAULT);
    private long nowMs = 10_000;
    private int entryBytes = 100;

    /** Simulates a batch of the given age that becomes a slot and completes 40 ms later, while {@code newBytes} arrive. */
    private void slot(long ageMs, long sizeBytes, long newBytes) {
        nowMs += ageMs;
        writers.closed(nowMs * MS, (nowMs - ageMs) * MS, sizeBytes, entries(sizeBytes));
        nowMs += 40;
        writers.onResponse(nowMs * MS, newBytes, entries(newBytes));
    }

    private int entries(long sizeBytes) {
        return (int) ((sizeBytes + entryBytes - 1) / entryBytes);
    }

    private long delayMs(long sizeBytes, long quietMs) {
        long delayNs = writers.delayNs(nowMs * MS, (nowMs - quietMs) * MS, sizeBytes, entries(sizeBytes));
        return delayNs == NEVER ? -1 : delayNs / MS;
    }

    @Test
    void aBatchThatHasAllThatWaitingBringsIsDone() {
        slot(200, 1000, 0);
        assertThat(delayMs(1000, 0)).as("one slot tells too little").isEqualTo(-1);
        slot(200, 1000, 0);
        assertThat(delayMs(1000, 0)).isZero();
        assertThat(delayMs(990, 0)).as("requests differ by a few bytes").isZero();
        assertThat(delayMs(900, 0)).as("the rest may come at once").isEqualTo(8);
        assertThat(delayMs(900, 8)).isZero();
        assertThat(delayMs(800, 100)).as("waiting brings more").isEqualTo(-1);
    }

    @Test
    void aBatchWaitsForTheLastEntryOfALargeRequest() {
        entryBytes = 10;
        slot(200, 800, 0);
        slot(200, 800, 0);
        assertThat(delayMs(790, 0)).isEqualTo(8);
        assertThat(delayMs(800, 0)).isZero();
    }

    @Test
    void aSplitRequestDoesNotCauseTheNextSplit() {
        entryBytes = 10;
        slot(200, 800, 0);
        slot(200, 800, 0);
        slot(10, 790, 10);
        slot(200, 650, 0);
        assertThat(delayMs(730, 0)).isEqualTo(8);
        assertThat(delayMs(800, 0)).isZero();
    }

    @Test
    void bytesThatComeBeforeTheResponseShowThatNobodyWaitsForIt() {
        slot(200, 1000, 0);
        slot(200, 1000, 150);
        assertThat(delayMs(1000, 100)).isEqualTo(-1);
        slot(200, 1000, 0);
        assertThat(delayMs(1000, 100)).isZero();
    }

    @Test
    void slotsDoNotBecomeSmallerByAndBy() {
        slot(200, 1000, 0);
        slot(200, 1000, 0);
        slot(5, 900, 0);
        assertThat(delayMs(900, 100))
                .as("100 bytes were spared, and 125 may be")
                .isEqualTo(-1);
        assertThat(delayMs(980, 100)).isZero();
    }
}
