// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {
    private static final long LEAST_MS = 100;
    private static final InetAddress FLEET = InetAddress.getLoopbackAddress();

    private final FailedLogins logins = new FailedLogins();

    private List<Long> failOften(long leastMs) {
        return IntStream.range(0, 100)
                .mapToObj(i -> logins.delayMs(FLEET, leastMs, 0))
                .toList();
    }

    @Test
    void answersComeLaterAndLaterUpToALimit() {
        List<Long> delays = failOften(LEAST_MS);

        assertThat(delays.subList(0, FailedLogins.FREE_FAILURES)).containsOnly(LEAST_MS);
        assertThat(delays.get(FailedLogins.FREE_FAILURES)).isEqualTo(2 * LEAST_MS);
        assertThat(delays).isSorted().endsWith(FailedLogins.MAX_DELAY_MS);
    }

    @Test
    void noDelayAndALongOneStayAsConfigured() {
        assertThat(failOften(0)).containsOnly(0L);
        assertThat(failOften(5_000)).containsOnly(5_000L);
    }

    @Test
    void failuresAreForgottenAfterAPause() {
        failOften(LEAST_MS);

        assertThat(logins.delayMs(FLEET, LEAST_MS, FailedLogins.FORGOTTEN_AFTER.toNanos() + 1))
                .isEqualTo(LEAST_MS);
    }

    @Test
    void eachAddressHasItsOwnCountAndTheOldestMakesRoom() throws Exception {
        failOften(LEAST_MS);

        for (int i = 0; i < FailedLogins.MAX_ADDRESSES; i++) {
            InetAddress other = InetAddress.getByAddress(new byte[] {127, 1, (byte) (i >> 8), (byte) i});
            assertThat(logins.delayMs(other, LEAST_MS, 0)).isEqualTo(LEAST_MS);
        }
        assertThat(logins.delayMs(FLEET, LEAST_MS, 0)).isEqualTo(LEAST_MS);
    }
}
