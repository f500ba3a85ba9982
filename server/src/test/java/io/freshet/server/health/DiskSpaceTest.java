// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSpaceTest {
    @ParameterizedTest
    @CsvSource({
        "10000, 1000000, false",
        "2000, 1000000, true",
        "1100, 10000, false",
        "900, 10000, true",
        "400, 2000, true",
        "200, 256, false",
        "0, 0, false"
    })
    void theLimitDependsOnTheSizeOfTheDisk(long freeMiB, long totalMiB, boolean isLow) {
        assertThat(new DiskSpace.Space(freeMiB << 20, totalMiB << 20).isLow()).isEqualTo(isLow);
    }
}
