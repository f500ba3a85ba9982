// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskReserveTest {
    private static final long GIB = 1L << 30;

    private final DiskReserve reserve = new DiskReserve(60_000);

    @Test
    void aLargeDiskThatIsMostlyFullReleasesNothing() {
        reserve.uploaded(0, 64 << 20);
        assertThat(reserve.missingBytes(0, 25 * GIB, 250 * GIB, () -> 200 * GIB))
                .isZero();
        assertThat(reserve.missingBytes(0, 3 * GIB, 250 * GIB, () -> GIB)).isZero();
    }

    @Test
    void releasedBytesCountAsFreeOnlyUntilTheirDeletionIsDue() {
        assertThat(reserve.missingBytes(0, 2 * GIB, 10 * GIB, () -> 8 * GIB)).isEqualTo(3 * GIB);
        reserve.released(0, 3 * GIB);
        assertThat(reserve.missingBytes(70_000, 2 * GIB, 10 * GIB, () -> 5 * GIB))
                .isZero();
        assertThat(reserve.missingBytes(90_000, 2 * GIB, 10 * GIB, () -> 5 * GIB))
                .isPositive();
    }

    /** Everything that is written is deleted and kept. Its space is free 72 seconds after its release. */
    @ParameterizedTest
    @ValueSource(longs = {10 << 20, 100 << 20, 500 << 20})
    void aSteadyLoadNeverFillsTheDisk(long bytesPerSecond) {
        long[] freed = new long[20_072];
        long usableBytes = 100 * GIB;
        long[] keptBytes = {0};
        for (int second = 0; second < 20_000; second++) {
            usableBytes += freed[second] - bytesPerSecond;
            keptBytes[0] += bytesPerSecond;
            assertThat(usableBytes).isPositive();
            reserve.uploaded(second * 1000L, bytesPerSecond);
            long bytes = Math.min(
                    keptBytes[0], reserve.missingBytes(second * 1000L, usableBytes, 100 * GIB, () -> keptBytes[0]));
            reserve.released(second * 1000L, bytes);
            keptBytes[0] -= bytes;
            freed[second + 72] = bytes;
        }
        assertThat(keptBytes[0]).isGreaterThan(30 * GIB);
    }
}
