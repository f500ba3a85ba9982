// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.NodeReport;
import io.freshet.broker.health.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreAdviceTest {
    private static final Problem TOLERATED = StoreAdvice.problem(1, "gets no response", true);
    private static final Problem NEEDS_RESTART = NodeReport.fault(2, "a typo");

    @Test
    void nodesOfTheReplicatedWalMayRestartButMustKeepTheirDisks() {
        assertThat(StoreAdvice.reconcile(List.of(TOLERATED, NEEDS_RESTART))).containsExactly(TOLERATED, NEEDS_RESTART);
        assertThat(TOLERATED.advice()).contains("Keep all disks").doesNotContain("Do not stop");
    }

    @Test
    void aFailedFencingCheckPostponesRestartsToo() {
        Problem fencing = Problem.error("fencing", "the store ignores conditions", "Do not stop a broker");
        assertThat(StoreAdvice.reconcile(List.of(fencing, NEEDS_RESTART)).get(1).advice())
                .startsWith("Fix the object store first");
    }

    @Test
    void oneBrokerThatMustKeepRunningPostponesAllRestarts() {
        List<Problem> all = StoreAdvice.reconcile(List.of(
                TOLERATED, StoreAdvice.problem(3, "gets no response", false), NEEDS_RESTART, ClusterChecks.noLeader()));
        assertThat(all).allSatisfy(problem -> assertThat(problem.advice()).doesNotContainIgnoringCase("restart"));
        assertThat(all.get(0).advice()).contains("Do not stop a broker", "start it with a valid key");
        assertThat(all).as("a stopped voter should be started").contains(ClusterChecks.noLeader());
    }
}
