// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MeterChecksTest {
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final MeterChecks checks = new MeterChecks(meters, 1);

    private static List<String> alerts() throws IOException {
        List<String> parts = List.of(
                Files.readString(Path.of("../../config/prometheus/alerts.yml")).split("- alert: ", -1));
        return parts.subList(1, parts.size());
    }

    @Test
    void everyAlertAboutTheClusterHasAHealthCheck() throws IOException {
        assertThat(alerts())
                .filteredOn(alert -> !alert.contains(", check: "))
                .map(alert -> alert.lines().findFirst().orElseThrow())
                .containsExactly(
                        "FreshetUnhealthy", "FreshetCrossZoneTraffic", "FreshetGroupOutsideLog", "FreshetGroupLate");
    }

    @Test
    void alertsAndChecksHaveTheSameLimits() throws IOException {
        for (MeterChecks.Limit limit : MeterChecks.LIMITS) {
            String max = BigDecimal.valueOf(limit.max()).stripTrailingZeros().toPlainString();
            assertThat(alerts())
                    .filteredOn(alert -> alert.contains("check: " + limit.check() + "}"))
                    .allSatisfy(alert -> assertThat(alert)
                            .containsPattern(limit.gauge().replace('.', '_') + "\\S* > " + max + "\\s"));
        }
    }

    @Test
    void aTableThatNoLongerGetsBadRecordsIsNotSkipping() {
        Counter skipped = meters.counter("freshet.table.skipped.records", "topic", "orders");
        skipped.increment();
        checks.sample(0);
        assertThat(checks.problems()).as("one bad record").isEmpty();
        skipped.increment();
        checks.sample(1);
        checks.sample(Duration.ofMinutes(14).toMillis());
        assertThat(checks.problems()).extracting(Problem::check).containsExactly("table_skipping");
        checks.sample(Duration.ofMinutes(16).toMillis());
        assertThat(checks.problems()).isEmpty();
    }

    @Test
    void oneSaturatedDiskDoesNotLimitTheReplicatedWal() {
        AtomicInteger saturated = new AtomicInteger(1);
        Gauge.builder("freshet.wal.replicas.saturated", saturated::get).register(meters);
        assertThat(checks.isLimitedByDisks()).isFalse();
        saturated.set(2);
        assertThat(checks.isLimitedByDisks()).isTrue();
    }
}
