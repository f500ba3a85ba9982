// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cutover.CutoverRequest;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.cutover.Gate;
import io.freshet.link.cutover.GateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that move topics between the clusters. They exit with 0 only if they succeed for all of their topics. */
@SuppressWarnings("NullAway.Init")
abstract class MoveCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "LINK", description = "The name of the link.")
    String link;

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description = "Only the topics whose whole names match (default: all topics of the link). Can be repeated.")
    List<String> topics = new ArrayList<>();

    @Mixin
    AcceptedGates accepted;

    @Mixin
    LinkOptions cluster;

    @Mixin
    CommandOutput print;

    long quietMs() {
        return CutoverRequest.DEFAULT_QUIET_MS;
    }

    boolean isSourceLost() {
        return false;
    }

    boolean fences() {
        return false;
    }

    @Override
    public Integer call() {

        CutoverResult result = cluster.run(
                spec.name(),
                new LinkRequests.Move(link, topics, quietMs(), accepted.gates(), isSourceLost(), fences()),
                CutoverResult.class);
        showGates(print, result);
        result.warnings().forEach(warning -> print.text("Warning: " + warning));
        if (fences()
                && result.gates().size() > 1
                && result.gates().stream().noneMatch(gate -> gate.gate().equals(Gate.FENCE.label()))) {
            print.text("Warning: The broker has ignored --fence, because it runs an earlier release.");
        }
        print.text(result.message());
        print.json(result);
        return result.succeeded() ? 0 : 1;
    }

    static void showGates(CommandOutput print, CutoverResult result) {
        if (!result.gates().isEmpty()) {
            TextTable table = new TextTable(TextTable.left("GATE"), TextTable.left("RESULT"));
            for (GateResult gate : result.gates()) {
                table.row(gate.gate(), gate.status().name().toLowerCase(Locale.ROOT));
                gate.findings().forEach(table::note);
            }
            print.table(table);
        }
    }

    abstract static class Gated extends MoveCommand {
        @Option(
                names = "--quiet-period",
                paramLabel = "DURATION",
                converter = Amounts.Millis.class,
                description = "How long nobody must have written to the source directly (default: 60s).")
        long quietMs = CutoverRequest.DEFAULT_QUIET_MS;

        @Option(
                names = "--fence",
                description =
                        "Let switch deny the source's producers Write on the topics. The link's user needs Alter on the source cluster.")
        boolean fences;

        @Override
        long quietMs() {
            return quietMs;
        }

        @Override
        boolean fences() {
            return fences;
        }
    }

    @Command(
            name = "check",
            description =
                    "Checks whether topics can be switched. Exits with 0 only if every gate passes or is accepted.",
            mixinStandardHelpOptions = true)
    static final class Check extends Gated {}

    @Command(
            name = "switch",
            description = "Checks the gates, then makes this cluster the owner of all of the topics, or of none.",
            mixinStandardHelpOptions = true)
    static final class Switch extends Gated {
        @Option(
                names = "--source-is-lost",
                description =
                        "Switch without contacting the source. Records that were not copied are lost, and there is no way back.")
        boolean isSourceLost;

        @Override
        boolean isSourceLost() {
            return isSourceLost;
        }
    }

    @Command(
            name = "return",
            description =
                    "Makes the source the owner of switched topics again, and writes the offsets of moved groups to it.",
            mixinStandardHelpOptions = true)
    static final class Return extends MoveCommand {}

    @Command(
            name = "finish",
            description = "Stops updating the source for switched topics. They cannot be returned afterwards.",
            mixinStandardHelpOptions = true)
    static final class Finish extends MoveCommand {}
}
