// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.console.health.StoreErrors.Rate;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class StoreErrorsTest {
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final StoreErrors errors = new StoreErrors(meters);

    @Test
    void errorsEndSoonAfterRequestsSucceedAgain() {
        interval("put", "unavailable", 10);
        interval("put", "ok", 10);
        assertThat(errors.worst()).contains(new Rate(0.5, false));
        errors.sample();
        assertThat(errors.worst()).isEmpty();
    }

    @Test
    void neitherABackoffNorAnotherTypeOfRequestEndsThem() {
        interval("put", "denied", 5);
        for (int i = 0; i < 7; i++) {
            interval("read", "ok", 100);
            assertThat(errors.worst()).contains(new Rate(1, true));
        }
        errors.sample();
        assertThat(errors.worst()).isEmpty();
    }

    @Test
    void aFewFailuresAreNormal() {
        interval("list", "unavailable", 4);
        interval("put", "ok", 100);
        interval("put", "throttled", 10);
        assertThat(errors.worst()).isEmpty();
    }

    private void interval(String op, String outcome, int count) {
        meters.counter("freshet.objectstore.requests", "op", op, "outcome", outcome)
                .increment(count);
        errors.sample();
    }
}
