// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CommandsTest {
    private static final CutoverRequest ALL = CutoverRequest.of("old", List.of());

    private static CutoverRequest accepting(Gate gate) {
        return new CutoverRequest("old", List.of(), 0, Set.of(gate), false);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HISTORY")
    void aGateThatCannotBeEvaluatedPreventsTheSwitch(Gate gate) {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        fake.findings.put(gate, CompletableFuture.failedFuture(new IllegalStateException("no route")));

        assertThat(fake.commands.check(ALL).succeeded()).isFalse();
        assertThat(fake.commands.switchOver(ALL).message())
                .startsWith("Nothing was switched. These gates failed: " + gate.label() + ".");
        assertThat(fake.steps).isEmpty();

        if (Set.of(Gate.SOURCE, Gate.TRANSACTIONS, Gate.DIRECT_WRITERS, Gate.CONTENT)
                .contains(gate)) {
            assertThatThrownBy(() -> fake.commands.switchOver(accepting(gate)))
                    .hasMessageContaining("cannot be accepted");
        } else {
            assertThat(fake.commands
                            .switchOver(accepting(gate))
                            .gates()
                            .get(gate.ordinal())
                            .status())
                    .isEqualTo(GateResult.Status.ACCEPTED);
            assertThat(fake.phases()).containsOnly(Phase.SWITCHED);
        }
    }

    @Test
    void aReturnSucceedsWithAWarningIfTheFenceCannotBeLifted() {
        FakeClusters fake = new FakeClusters(Phase.SWITCHED);
        var withAcls = new Link.Selection(List.of(), List.of(), true, false);
        fake.store
                .change(fake.store.current())
                .put(new Link("old", "", "", "", withAcls, 0, 0))
                .commit()
                .join();

        CutoverResult result = fake.commands.returnToSource(ALL);
        assertThat(result.succeeded()).isTrue();
        assertThat(result.warnings()).singleElement().asString().contains("no route", "may still be fenced");
    }

    @Test
    void aLinkWithoutAclsDoesNotWarnAboutThem() {
        assertThat(new FakeClusters(Phase.SWITCHED).commands.returnToSource(ALL).warnings())
                .isEmpty();
        assertThat(new FakeClusters(Phase.SWITCHED).commands.finish(ALL).warnings())
                .isEmpty();
    }

    @Test
    void parsesGatesAsPeopleWriteThem() {
        assertThat(Gate.parse(" 'Way Back' ")).isEqualTo(Gate.WAY_BACK);
        assertThatThrownBy(() -> Gate.parse("all")).hasMessageContaining("direct-writers");
    }

    @Test
    void changesOnlyTheSelectedTopics() {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        assertThatThrownBy(() -> fake.commands.switchOver(CutoverRequest.of("old", List.of("a", "c"))))
                .hasMessageContaining("has no topics c");
        assertThat(fake.commands
                        .switchOver(CutoverRequest.of("old", List.of("a")))
                        .succeeded())
                .isTrue();
        assertThat(fake.commands.finish(ALL).message()).contains("not switched: b");
        assertThat(fake.phases()).containsExactly(Phase.SWITCHED, Phase.COPYING);
    }

    @Test
    void switchesWithoutALostSourceAndCannotReturn() {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        fake.findings.put(Gate.SOURCE, FakeClusters.done(List.of("unreachable")));
        fake.reportOfB = (step, report) -> null;

        CutoverResult result = fake.commands.switchOver(new CutoverRequest("old", List.of(), 0, Set.of(), true));

        assertThat(result.warnings())
                .hasSize(3)
                .contains("Some are missing.")
                .anyMatch(warning -> warning.contains("The end of b-0 is unknown"));
        assertThat(fake.steps).containsOnly("copies", "swap", "writes", "losses", "limit groups");
        assertThat(fake.commands.returnToSource(ALL).message()).contains("no way back");
        assertThat(fake.phases()).containsOnly(Phase.SWITCHED);
        assertThat(fake.commands.finish(ALL).succeeded()).isTrue();
    }

    @Test
    void finishesAfterTheFeedHasCaughtUpWithTheStartOfTheCommand() {
        FakeClusters fake = new FakeClusters(Phase.SWITCHED);
        fake.localEnds.put(FakeClusters.B, 30L);
        fake.before(2, () -> {
            fake.localEnds.put(FakeClusters.B, 40L);
            fake.sourceEnds.put(FakeClusters.B, 30L);
        });
        assertThat(fake.commands.finish(ALL).succeeded()).isTrue();
        assertThat(fake.commands.finish(ALL).succeeded()).isTrue();
        assertThat(fake.steps).containsExactly("feeds", "feeds", "feeds", "swap");
        assertThat(fake.commands.returnToSource(ALL).message()).contains("no way back");
    }

    @Test
    void aReturnHoldsWritesOnlyAfterTheBacklogHasShrunk() {
        FakeClusters fake = new FakeClusters(Phase.SWITCHED);
        fake.localEnds.put(FakeClusters.B, 30L);
        fake.beforeStep = step -> {
            if (fake.steps.size() == 3) {
                fake.localEnds.put(FakeClusters.B, 35L);
                fake.sourceEnds.put(FakeClusters.B, 30L);
            } else if (fake.steps.size() == 5) {
                fake.sourceEnds.put(FakeClusters.B, 35L);
            }
        };
        assertThat(fake.commands.returnToSource(ALL).succeeded()).isTrue();
        assertThat(fake.steps).startsWith("feeds", "feeds", "feeds", "feeds", "feeds", "swap");
    }

    @Test
    void missingSchemasMustBeAcceptedToFinish() {
        FakeClusters fake = new FakeClusters(Phase.SWITCHED);
        fake.findings.put(Gate.SCHEMAS, FakeClusters.done(List.of("The registry is down.")));
        assertThat(fake.commands.finish(ALL).message()).contains("--accept schemas");
        assertThat(fake.phases()).containsOnly(Phase.SWITCHED);
        assertThat(fake.commands.finish(accepting(Gate.SCHEMAS)).succeeded()).isTrue();
    }

    @Test
    void aStoppedFeedPreventsAReturnAndMustBeAcceptedToFinish() {
        FakeClusters fake = new FakeClusters(Phase.SWITCHED);
        fake.reportOfB = (step, report) -> new Clusters.Report(1, 0, false, 20, 10, "Somebody wrote to the source");
        assertThat(fake.commands.returnToSource(ALL).message()).contains("Nothing was returned", "b-0: Somebody wrote");
        assertThat(fake.commands.finish(ALL).message()).contains("--accept way-back");
        assertThat(fake.steps).doesNotContain("swap");
        assertThat(fake.commands.finish(accepting(Gate.WAY_BACK)).succeeded()).isTrue();
        assertThat(fake.phases()).containsOnly(Phase.FINISHED);
    }

    @Test
    void aReturnFailsUntilTheSourceHasThePositionsOfTheGroups() {
        FakeClusters fake = new FakeClusters(Phase.SWITCHED);
        fake.findings.put(Gate.GROUPS, FakeClusters.done(List.of("Not written.")));
        assertThat(fake.commands.returnToSource(ALL).message()).contains("The topics are returned", "--accept groups");
        assertThat(fake.commands.returnToSource(ALL).succeeded()).isFalse();
        fake.findings.clear();
        assertThat(fake.commands.returnToSource(ALL).succeeded()).isTrue();
    }

    @Test
    void aTopicThatIsLinkedDuringTheGatesFailsTheCheck() {
        FakeClusters fake = new FakeClusters(Phase.COPYING);
        Gates linking = new Gates(
                (step, gate, link, topics, quietMs) -> fake.store
                        .change(fake.store.current())
                        .put(LinkedTopic.copying("c", "old", "id", 0))
                        .commit()
                        .thenApply(done -> List.of()),
                fake);
        Commands commands = new Commands(fake.changes, fake, linking, fake);
        assertThat(commands.check(ALL).succeeded()).isFalse();
        assertThat(commands.check(ALL).succeeded()).isTrue();
    }
}
