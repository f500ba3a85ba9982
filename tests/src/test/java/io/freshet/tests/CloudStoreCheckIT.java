// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.cli.check.CheckReport;
import io.freshet.cli.check.StoreCheck;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.testing.CloudServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of {@code freshet storage check}, through the drivers for Google Cloud and Azure. */
@Slow.Storage
@LongRun
class CloudStoreCheckIT {
    @ParameterizedTest
    @ValueSource(strings = {"gs", "abfss"})
    void theStoreIsSafeAndLeftEmpty(String scheme) throws Exception {
        StoreCheck.Limits limits = new StoreCheck.Limits(Duration.ZERO, Duration.ZERO, Duration.ofMinutes(3));
        try (CloudServer server = CloudServer.start(scheme);
                Threads.SchedulerThread scheduler = Threads.scheduler("check-test");
                ObjectStore store = ObjectStores.open(
                        server.uri("checked"),
                        server.credentials(),
                        new SimpleMeterRegistry(),
                        Clock.system(),
                        scheduler,
                        Randomness.secure())) {
            CheckReport report = new StoreCheck(List.of(store), limits, scheduler, () -> false, check -> {}).run(null);

            assertThat(report.checks()).allMatch(check -> check.result() == CheckReport.Result.PASSED);
            assertThat(store.list("", "", 1).join().objects()).isEmpty();
        }
    }
}
