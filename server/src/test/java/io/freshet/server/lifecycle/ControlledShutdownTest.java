// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.membership.Lease;
import io.freshet.common.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ControlledShutdownTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Void> handover = new CompletableFuture<>();

    @Test
    void aHandoverOutlastsAControllerElection() {
        Clock clock = completingHandoverAfter(Duration.ofSeconds(3));

        ControlledShutdown.awaitHandover(TIMEOUT, handover, new Lease(clock), clock);

        assertThat(handover).isDone();
    }

    @Test
    void aHandoverIsAbandonedWithoutAQuorum() {
        Clock clock = completingHandoverAfter(ControlledShutdown.ELECTION_GRACE.multipliedBy(2));

        assertThatThrownBy(() -> ControlledShutdown.awaitHandover(TIMEOUT, handover, new Lease(clock), clock))
                .hasMessageContaining("the cluster is not responding");
    }

    @Test
    void aTimeoutReportsTheWholeWait() {
        Clock clock = completingHandoverAfter(TIMEOUT);

        assertThatThrownBy(() ->
                        ControlledShutdown.await("the upload", Duration.ofSeconds(2), handover, () -> false, clock))
                .hasMessageContaining("the upload timed out after 2 s");
    }

    /** Advances by half a second each time it is read. */
    private Clock completingHandoverAfter(Duration delay) {
        return new Clock() {
            private long nowNs;

            @Override
            public long nanoTime() {
                nowNs += Duration.ofMillis(500).toNanos();
                if (nowNs > delay.toNanos()) {
                    handover.complete(null);
                }
                return nowNs;
            }

            @Override
            public long wallMs() {
                return 0;
            }
        };
    }
}
