// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreOutageTest {
    private static final Problem MIRROR = Problem.bad("mirror", "", "The mirror is late", "Check the leader");
    private static final Problem BACKLOG = Problem.note("staged", "", "Writes can continue for 2 hours", "Wait");

    @Test
    void anOutageIsOneProblemWithTheTimeThatIsLeft() {
        Problem uploads = Problem.bad(Problem.NODE, 3, "Broker 3: uploads are staged", "Check the store")
                .withCause("store");
        assertThat(summary(MIRROR, uploads, silent(1), silent(2), BACKLOG))
                .singleElement()
                .satisfies(outage -> {
                    assertThat(outage.what())
                            .isEqualTo("The object store fails for brokers 1, 2, 3. Broker 1 gets no response."
                                    + " Writes can continue for 2 hours. The mirror is late");
                    assertThat(outage.advice()).isEqualTo(silent(1).advice());
                });
    }

    @Test
    void theBrokerThatMustKeepRunningProvidesTheCauseAndTheAdvice() {
        assertThat(summary(silent(1), StoreAdvice.problem(2, "is denied", false), BACKLOG))
                .singleElement()
                .satisfies(outage -> {
                    assertThat(outage.what()).contains("Broker 2 is denied");
                    assertThat(outage.advice())
                            .contains("Do not stop a broker", "Keep all disks")
                            .doesNotContain("still start");
                });
    }

    @Test
    void otherProblemsStaySeparate() {
        Problem lost = Problem.bad("staged", "", "No intact copy", "Repair").withCause("lost");
        assertThat(summary(lost, silent(1), silent(2), ClusterChecks.noLeader()))
                .hasSize(3)
                .endsWith(lost, ClusterChecks.noLeader());
        assertThat(summary(MIRROR, BACKLOG)).containsExactly(MIRROR, BACKLOG);
        assertThat(summary(silent(1))).containsExactly(silent(1));
    }

    private static Problem silent(int brokerId) {
        return StoreAdvice.problem(brokerId, "gets no response", true);
    }

    private static List<Problem> summary(Problem... all) {
        return StoreOutage.summarize(StoreAdvice.reconcile(List.of(all)));
    }
}
