// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.slot.StoreStatus;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreUsageTest {
    @Test
    void eachExpressStoreHasItsStateAndItsOwnRequests() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        meters.counter("freshet.wal.store.requests", "store", "s3://a", "op", "create", "outcome", "ok")
                .increment(7);
        meters.timer("freshet.wal.store.latency", "store", "s3://a", "op", "create")
                .record(Duration.ofMillis(6));
        List<StoreStatus> stores =
                List.of(new StoreStatus("s3://a?region=r", null), new StoreStatus("s3://b", "no response"));

        NodeReports.Store use = new StoreUsage(meters, stores).read();

        assertThat(use.expressStores())
                .containsExactly(
                        new NodeReports.WalStore("s3://a", null, 7, 6),
                        new NodeReports.WalStore("s3://b", "no response", 0, 0));
        assertThat(use.requests()).isEmpty();
    }
}
