// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SlowMetadataDiskTest {
    @Test
    void aSlowDiskIsReportedWithoutTakingTheVoterOutOfService() {
        AtomicLong syncMs = new AtomicLong(700);
        HealthChecks health = new HealthChecks(2, false);
        health.add(new SlowMetadataDisk(Path.of("metadata"), syncMs::get));

        assertThat(health.problemsOfNode())
                .extracting(Problem::what)
                .containsExactly("Controller 2: a sync of the metadata log in metadata takes 700 ms");
        assertThat(health.notReadyReasons()).isEmpty();

        syncMs.set(0);
        assertThat(health.problemsOfNode()).isEmpty();
    }
}
