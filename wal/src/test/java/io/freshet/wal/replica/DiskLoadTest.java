// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLoadTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @CsvSource({"4096, 10, 500, false", "4096, 100, 40, true", "1048576, 1, 4000, true", "1048576, 1, 3000, false"})
    void onlyLargeOrSlowGroupsSaturateADiskForOneWindow(int sizeBytes, long tookMs, int groups, boolean isSaturated) {
        DiskLoad load = new DiskLoad(0);
        for (int i = 0; i < groups; i++) {
            load.written(sizeBytes, tookMs * MS);
        }
        assertThat(load.isSaturated(4_999 * MS)).isFalse();
        assertThat(load.isSaturated(5_000 * MS)).isEqualTo(isSaturated);
        assertThat(load.isSaturated(9_999 * MS)).isEqualTo(isSaturated);
        assertThat(load.isSaturated(10_000 * MS)).isFalse();
    }
}
