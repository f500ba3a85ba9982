// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailedAuthenticationsTest {
    private static final long MIN_MS = 100;
    private static final InetAddress LOCAL_CLUSTER = InetAddress.getLoopbackAddress();

    private final FailedAuthentications failures = new FailedAuthentications();

    private List<Long> failOften(long minMs) {
        return IntStream.range(0, 100)
                .mapToObj(i -> failures.delayMs(LOCAL_CLUSTER, minMs, 0))
                .toList();
    }

    @Test
    void responsesComeLaterAndLaterUpToALimit() {
        List<Long> delays = failOften(MIN_MS);

        assertThat(delays.subList(0, FailedAuthentications.FREE_FAILURES)).containsOnly(MIN_MS);
        assertThat(delays.get(FailedAuthentications.FREE_FAILURES)).isEqualTo(2 * MIN_MS);
        assertThat(delays).isSorted().endsWith(FailedAuthentications.MAX_DELAY_MS);
    }

    @Test
    void noDelayAndALongOneStayAsConfigured() {
        assertThat(failOften(0)).containsOnly(0L);
        assertThat(failOften(5_000)).containsOnly(5_000L);
    }

    @Test
    void failuresAreForgottenAfterAPause() {
        failOften(MIN_MS);

        assertThat(failures.delayMs(LOCAL_CLUSTER, MIN_MS, FailedAuthentications.FORGOTTEN_AFTER.toNanos() + 1))
                .isEqualTo(MIN_MS);
    }

    @Test
    void eachAddressHasItsOwnCountAndTheOldestMakesRoom() throws Exception {
        failOften(MIN_MS);

        for (int i = 0; i < FailedAuthentications.MAX_ADDRESSES; i++) {
            InetAddress other = InetAddress.getByAddress(new byte[] {127, 1, (byte) (i >> 8), (byte) i});
            assertThat(failures.delayMs(other, MIN_MS, 0)).isEqualTo(MIN_MS);
        }
        assertThat(failures.delayMs(LOCAL_CLUSTER, MIN_MS, 0)).isEqualTo(MIN_MS);
    }
}
