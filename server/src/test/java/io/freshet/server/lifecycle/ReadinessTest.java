// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import io.freshet.common.runtime.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private final HealthChecks checks = new HealthChecks(3, true);
    private final Readiness readiness = new Readiness(Clock.system(), checks);

    @Test
    void eachProblemHasItsOwnKeyAndEffect() {
        checks.add(() -> List.of(Problem.warning("certificate", "it expires", "Renew it")));
        readiness.ready();
        assertThat(readiness.notReadyReasons()).isEmpty();

        checks.add(() -> List.of(Problem.unready("wal", "the WAL waits", "Check the store")));
        assertThat(readiness.notReadyReasons()).containsExactly("the WAL waits");
        assertThat(checks.problemsOfNode())
                .extracting(problem -> problem.key() + " " + problem.level() + " " + problem.what())
                .containsExactly(
                        "broker/3/certificate note Broker 3: it expires", "broker/3/wal bad Broker 3: the WAL waits");
    }

    @Test
    void aRejoiningNodeReportsItsPhaseAndTheCause() {
        readiness.rejoining("The session expired");
        readiness.phase("registering the broker");
        assertThat(readiness.notReadyReasons())
                .singleElement()
                .asString()
                .contains("registering the broker", "rejoining", "The session expired");

        readiness.ready();
        readiness.phase("stopping");
        assertThat(readiness.notReadyReasons()).containsExactly("stopping");
    }

    @Test
    void aFailingCheckIsReportedAndDoesNotRunWhileTheNodeStops() {
        checks.add(() -> {
            throw new IllegalStateException("closed");
        });
        readiness.ready();
        assertThat(checks.problemsOfNode()).extracting(Problem::cause).containsExactly("check");

        readiness.phase("stopping");
        assertThat(checks.problemsOfNode()).extracting(Problem::cause).containsExactly("phase");
    }
}
