// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.state.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Interrupts a switch and a return at each of their steps. */
class HandoverTest {
    private static final CutoverRequest ALL = CutoverRequest.of("old", List.of());

    enum Move {
        SWITCH(Phase.COPYING, Phase.SWITCHED, "swap,writes,source,copies,source,swap"),
        RETURN(Phase.SWITCHED, Phase.COPYING, "feeds,swap,writes,feeds,source,feeds,source,swap");

        final Phase from;
        final Phase to;
        final String steps;

        Move(Phase from, Phase to, String steps) {
            this.from = from;
            this.to = to;
            this.steps = steps;
        }

        List<String> steps() {
            return List.of(steps.split(","));
        }

        int hold() {
            return steps().indexOf("swap");
        }

        int commit() {
            return steps().lastIndexOf("swap");
        }

        CutoverResult run(FakeClusters fake) {
            return this == SWITCH ? fake.commands.switchOver(ALL) : fake.commands.returnToSource(ALL);
        }

        void assertOutcome(FakeClusters fake, boolean succeeds) {
            CutoverResult result = run(fake);
            assertThat(result.succeeded()).as("%s after %s", result, fake.steps).isEqualTo(succeeds);
            assertThat(fake.phases()).as("after %s", fake.steps).containsOnly(succeeds ? to : from);
        }

        /** From the step after the hold up to and including {@code last}. */
        void assertRevertedBy(int last, Consumer<FakeClusters> fault) {
            for (int step = hold() + 1; step <= last; step++) {
                FakeClusters fake = new FakeClusters(from);
                fake.before(step, () -> fault.accept(fake));
                assertOutcome(fake, false);
            }
        }
    }

    private static CompletableFuture<Boolean> lost() {
        return CompletableFuture.failedFuture(new FreshetException(ErrorKind.INDETERMINATE, "lost"));
    }

    private static void expire(FakeClusters fake) {
        Watchdog watchdog = new Watchdog(fake.changes, fake);
        watchdog.check();
        fake.advance(Watchdog.LIMIT_MS - 1);
        watchdog.check();
        assertThat(PhaseChanges.holdsWrites(fake.topic("a"))).isTrue();
        fake.advance(1);
        watchdog.check();
    }

    @Test
    void doesNotSwitchIfTheSourceEndsBeforeAnAcknowledgedWrite() {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        fake.reportOfB = (step, report) -> step.equals("writes")
                ? new Clusters.Report(
                        report.linkEpoch(), report.leaderEpoch(), true, report.endOffset(), report.endOffset() + 1, "")
                : report;
        Move.SWITCH.assertOutcome(fake, false);
    }

    @ParameterizedTest
    @EnumSource
    void takesItsStepsInOrderAndOnlyOnce(Move move) {
        FakeClusters fake = new FakeClusters(move.from);
        move.assertOutcome(fake, true);
        move.assertOutcome(fake, true);
        assertThat(fake.steps).isEqualTo(move.steps());
    }

    @ParameterizedTest
    @EnumSource
    void isRevertedByAnotherBrokerIfItsDriverDies(Move move) {
        for (int step = move.hold() + 1; step <= move.commit(); step++) {
            FakeClusters fake = new FakeClusters(move.from);
            fake.before(step, () -> {
                throw new InternalError("died");
            });
            assertThatThrownBy(() -> move.run(fake)).hasMessage("died");
            expire(fake);
            assertThat(fake.phases()).containsOnly(move.from);
            move.assertOutcome(fake, true);
        }
    }

    @ParameterizedTest
    @EnumSource
    void doesNotCommitAfterAStall(Move move) {
        move.assertRevertedBy(move.commit(), HandoverTest::expire);
        move.assertRevertedBy(move.commit() - 1, fake -> fake.advance(Handover.LIMIT_MS));
    }

    @ParameterizedTest
    @EnumSource
    void revertsIfAnythingChangesInEitherCluster(Move move) {
        List<Consumer<FakeClusters>> faults = List.of(
                fake -> fake.leaders.put(FakeClusters.B, 1),
                fake -> fake.sourceEnds.put(FakeClusters.B, 21L),
                fake -> fake.sourceEnds.put(FakeClusters.B, 19L),
                fake -> fake.sourceEnds.put(new TopicPartition("b", 1), 0L),
                fake -> fake.topicIds.put("b", "another"),
                fake -> fake.inTransaction.add(FakeClusters.B),
                fake -> {
                    throw new IllegalStateException("unreachable");
                });
        faults.forEach(fault -> move.assertRevertedBy(move.commit() - 1, fault));
    }

    @ParameterizedTest
    @EnumSource
    void commitsOnlyOnReportsOfItsOwnEpochs(Move move) {
        List<Function<Clusters.Report, Clusters.@Nullable Report>> faults = List.of(
                report -> null,
                report -> new Clusters.Report(report.linkEpoch() - 1, 0, true, 20, 20, ""),
                report -> new Clusters.Report(report.linkEpoch(), -1, true, 20, 20, ""),
                report -> new Clusters.Report(report.linkEpoch(), 0, false, 20, 20, ""),
                report -> new Clusters.Report(report.linkEpoch(), 0, true, 20, 20, "diverged"));
        for (var fault : faults) {
            for (String kind : List.of("writes", move == Move.SWITCH ? "copies" : "feeds")) {
                move.assertRevertedBy(
                        move.hold() + 1,
                        fake -> fake.reportOfB = (step, report) -> step.equals(kind) ? fault.apply(report) : report);
            }
        }
    }

    @Test
    void waitsForTheLastRecords() {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        fake.sourceEnds.put(FakeClusters.B, 25L);
        fake.before(5, () -> fake.localEnds.put(FakeClusters.B, 25L));
        Move.SWITCH.assertOutcome(fake, true);
        assertThat(fake.steps).containsSequence("copies", "copies", "copies", "source");
    }

    @ParameterizedTest
    @EnumSource
    void succeedsIfEveryResponseOfTheQuorumIsLost(Move move) {
        FakeClusters fake = new FakeClusters(move.from);
        fake.quorum = swap -> {
            assertThat(swap.get()).isTrue();
            return lost();
        };
        move.assertOutcome(fake, true);
    }

    @ParameterizedTest
    @EnumSource
    void reportsTheTruthAboutADelayedCommit(Move move) {
        for (boolean arrivesBeforeRevert : List.of(true, false)) {
            FakeClusters fake = new FakeClusters(move.from);
            List<Supplier<Boolean>> delayed = new ArrayList<>();
            fake.before(
                    move.commit(),
                    () -> fake.quorum = swap -> {
                        if (delayed.isEmpty()) {
                            delayed.add(swap);
                            fake.advance(Handover.LIMIT_MS);
                            return lost();
                        }
                        if (arrivesBeforeRevert) {
                            assertThat(delayed.get(0).get()).isTrue();
                        }
                        return FakeClusters.done(swap.get());
                    });
            move.assertOutcome(fake, arrivesBeforeRevert);
            assertThat(delayed.get(0).get()).isEqualTo(arrivesBeforeRevert);
        }
    }

    @ParameterizedTest
    @EnumSource
    void reportsAnUnknownOutcomeIfTheQuorumStaysAway(Move move) {
        FakeClusters fake = new FakeClusters(move.from);
        fake.before(
                move.commit(),
                () -> fake.quorum = swap -> {
                    fake.advance(10_000);
                    return lost();
                });
        assertThatThrownBy(() -> move.run(fake))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INDETERMINATE));
    }

    @ParameterizedTest
    @EnumSource
    void changesThePhaseOnceWithTwoDrivers(Move move) {
        for (int step = move.hold(); step <= move.commit(); step++) {
            FakeClusters fake = new FakeClusters(move.from);
            boolean isHeld = step > move.hold();
            fake.before(step, () -> {
                if (isHeld) {
                    expire(fake);
                }
                move.assertOutcome(fake, true);
            });
            move.assertOutcome(fake, true);
            assertThat(fake.topic("a").epoch()).isEqualTo(isHeld ? 5 : 3);
        }
    }

    @Test
    void leavesTheHoldOfAnotherDriverAlone() {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        fake.before(
                0,
                () -> fake.changes
                        .submit(fake.changes.prepare(fake.store.current(), List.of(fake.topic("b")), Phase.SWITCHING))
                        .join());
        assertThat(Move.SWITCH.run(fake).message()).contains("Nothing was switched", "Another command");
        assertThat(fake.phases()).containsExactly(Phase.COPYING, Phase.SWITCHING);
    }
}
