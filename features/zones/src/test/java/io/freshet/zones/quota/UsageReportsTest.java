// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.quota.Usage;
import io.freshet.zones.calls.BrokerCalls;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** The quota is 1,000 bytes per second. Owner 1 responds, and owner 2 hangs. */
class UsageReportsTest implements BrokerCalls {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Handler> handlers = new ArrayList<>();
    private final List<Usage> counted = new ArrayList<>();
    private int throttleMs;
    private final UsageReports reports = new UsageReports(
            this,
            scheduler,
            usage -> {
                counted.add(usage);
                return throttleMs;
            },
            usage -> (double) usage.producedBytes() / 1_000);

    @Test
    void collectsSmallUsageAndReportsAllOfIt() {
        for (int bytes : List.of(10, 60, 60, 5)) {
            assertThat(reports.record(1, usage(bytes))).isCompletedWithValue(0);
        }
        assertThat(counted).containsExactly(usage(10), usage(120));
        scheduler.advance(1_000);
        assertThat(counted).containsExactly(usage(10), usage(120), usage(5));
    }

    @Test
    void reportsEachRequestOfAThrottledClient() {
        throttleMs = 70;
        assertThat(reports.record(1, usage(1))).isCompletedWithValue(70);
        assertThat(reports.record(1, usage(1))).isCompletedWithValue(70);
    }

    @Test
    void doesNotWaitForAHungOwner() {
        CompletableFuture<Integer> result = reports.record(2, usage(1));
        scheduler.advance(500);
        assertThat(result).isCompletedWithValue(0);
    }

    private static Usage usage(long bytes) {
        return new Usage(KafkaPrincipal.ANONYMOUS, "app", bytes, 2 * bytes, 3 * bytes);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request) {
        return brokerId == 1 ? handlers.get(0).handle(request) : new CompletableFuture<>();
    }

    @Override
    public void serve(Subject subject, Handler handler) {
        handlers.add(handler);
    }
}
