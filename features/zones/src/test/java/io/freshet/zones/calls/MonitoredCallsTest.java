// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ManualScheduler;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The broker responds to pings at most. */
class MonitoredCallsTest implements BrokerCalls {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final MonitoredCalls calls = new MonitoredCalls(this, scheduler);
    private boolean isHung;

    @Test
    void callsToAHungBrokerFailAtOnceUntilItResponds() {
        isHung = true;
        CompletableFuture<ByteBuffer> first = forward(1);
        scheduler.advance(5_000);
        assertThat(first).isCompletedExceptionally();
        assertThat(forward(1)).isCompletedExceptionally();
        assertThat(forward(2)).isNotDone();

        isHung = false;
        scheduler.advance(500);
        assertThat(forward(1)).isNotDone();
    }

    @Test
    void aSlowCallToALiveBrokerDoesNotFail() {
        CompletableFuture<ByteBuffer> slow = forward(1);
        scheduler.advance(9_000);
        assertThat(slow).isNotDone();
    }

    private CompletableFuture<ByteBuffer> forward(int brokerId) {
        return calls.call(brokerId, Subject.FORWARD, ByteBuffer.allocate(0));
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request) {
        return subject == Subject.PING && !isHung
                ? CompletableFuture.completedFuture(request)
                : new CompletableFuture<>();
    }

    @Override
    public void serve(Subject subject, Handler handler) {}
}
