// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.client.ClientErrors;
import io.freshet.command.client.StopSignal;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.command.rehearsal.ClusterAdmin;
import io.freshet.command.rehearsal.KillCommand;
import io.freshet.command.rehearsal.Outcome;
import io.freshet.command.rehearsal.Waiter;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cutover.CutoverRequest;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.source.SourceSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet link rehearse}. */
@Command(
        name = "rehearse",
        description = {
            "Migrates a temporary topic from the link's source under load, with leader changes, a switch, a return and a second switch, and prints a scorecard. It also reports the gates of the link's topics, which it does not change.",
            "What it creates in the two clusters is deleted at the end, and on Ctrl-C. It exits with 0 if the temporary topic was migrated without a fault, whatever the gates report."
        },
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init")
final class RehearseCommand implements Callable<Integer> {
    @Parameters(paramLabel = "LINK", description = "The name of the link.")
    String link;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description =
                    "The settings for the source, as for create. The user must be allowed to create and delete topics and groups whose names begin with "
                            + io.freshet.link.state.Link.REHEARSAL_PREFIX + ".")
    @Nullable
    Path file;

    @Option(
            names = "--kill-with",
            paramLabel = "COMMAND",
            description =
                    KillCommand.HELP + " With the block WAL, the command or a supervisor must also restart the broker.")
    @Nullable
    String killWith;

    @Mixin
    LinkOptions cluster;

    @Mixin
    CommandOutput print;

    /** Each row is printed when its step ends, so the columns reserve room for the longest values. */
    private final TextTable table = new TextTable(
            TextTable.left("STEP").withMinWidth(28),
            TextTable.left("RESULT").withMinWidth(7),
            TextTable.right("TOOK").withMinWidth(7),
            TextTable.left("DETAILS"));

    private final List<Step> steps = new ArrayList<>();
    private @Nullable Scorecard score;

    /** @param result {@code passed}, {@code failed} or {@code skipped} */
    record Step(String step, String result, double seconds, String details) {}

    /**
     * The JSON output.
     *
     * @param records null if a step failed before the comparison
     * @param check of the link's own topics; null if it has none to switch
     * @param leftovers what could not be deleted
     */
    record Result(
            boolean passed,
            List<Step> steps,
            @Nullable Scorecard records,
            @Nullable CutoverResult check,
            List<String> leftovers) {}

    @Override
    public Integer call() {
        SourceSettings settings = file == null ? SourceSettings.NONE : new SourceFile(file).settings();
        LinkReport report = cluster.run("status", new LinkRequests.Status(link, List.of()), LinkReport.All.class)
                .links()
                .get(0);
        if (report.hasCredentials() && file == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The rehearsal connects to the source from this machine, and the cluster does not reveal the link's credentials; add --source-config");
        }
        // First, because killing a broker would restart the quiet period of the link's topics.
        CutoverResult check = report.topics().stream()
                        .anyMatch(topic -> topic.phase().isCopied())
                ? cluster.run(
                        "check",
                        new LinkRequests.Move(link, List.of(), CutoverRequest.DEFAULT_QUIET_MS, Set.of(), false),
                        CutoverResult.class)
                : null;
        try (StopSignal stop = StopSignal.listen()) {
            List<String> leftovers = rehearse(report.source(), settings, new Waiter(stop::isGiven));
            Result result = new Result(score != null && score.passed(), steps, score, check, leftovers);
            show(result, stop.isGiven());
            return result.passed() ? 0 : 1;
        }
    }

    /** Returns what it could not delete. */
    private List<String> rehearse(String source, SourceSettings settings, Waiter waiter) {
        Map<String, Object> freshet = cluster.settings();
        try (ClusterAdmin admin = new ClusterAdmin(freshet)) {
            if (killWith != null) {
                // The bootstrap server may be the broker that is killed.
                freshet.put("bootstrap.servers", admin.addresses());
            }
            CanaryResources resources = new CanaryResources(freshet, source, settings, print::progress);
            print.progress("Rehearsing with the link, topic and group " + resources.name);
            print.table(table);
            try (resources;
                    LinkRehearsal rehearsal = new LinkRehearsal(resources, admin, waiter)) {
                for (Map.Entry<String, Supplier<String>> step : plan(rehearsal)) {
                    if (!perform(step.getKey(), step.getValue(), waiter)) {
                        break;
                    }
                }
            }
            return resources.leftovers();
        }
    }

    private List<Map.Entry<String, Supplier<String>>> plan(LinkRehearsal rehearsal) {
        return List.of(
                Map.entry("copy", rehearsal::copy),
                Map.entry("move the clients", rehearsal::moveClients),
                Map.entry("move the leader (copying)", rehearsal::moveLeader),
                Map.entry("switch", rehearsal::switchOver),
                Map.entry("move the leader (switched)", rehearsal::moveLeader),
                Map.entry("return", rehearsal::returnToSource),
                Map.entry("switch again", rehearsal::switchAgain),
                Map.entry("kill the leader", () -> rehearsal.killLeader(killWith)),
                Map.entry("finish", rehearsal::finish),
                Map.entry("compare", () -> {
                    score = rehearsal.compare();
                    if (!score.passed()) {
                        throw Outcome.failed("see the counts below");
                    }
                    return "both logs, the acknowledgements and what the group read";
                }));
    }

    /** False if the step failed. */
    private boolean perform(String name, Supplier<String> work, Waiter waiter) {
        long beganNs = System.nanoTime();
        String result = "passed";
        String details;
        try {
            waiter.sleep(0);
            details = work.get();
        } catch (Outcome e) {
            result = e.isFailure() ? "failed" : "skipped";
            details = String.valueOf(e.getMessage());
        } catch (FreshetException | KafkaException e) {
            result = "failed";
            details = e instanceof FreshetException ? String.valueOf(e.getMessage()) : ClientErrors.describe(e);
        }
        Step step = new Step(name, result, Waiter.since(beganNs), details);
        steps.add(step);
        table.row(name, result, Waiter.seconds(step.seconds()), details);
        print.table(table);
        return !result.equals("failed");
    }

    private void show(Result result, boolean wasStopped) {
        if (result.records() != null) {
            print.text("\n" + result.records().text());
        }
        if (result.check() == null) {
            print.text("\nLink %s has no topics to switch, so no gates were evaluated.", link);
        } else {
            print.text("\nThe topics of link %s, before the rehearsal:", link);
            MoveCommand.showGates(print, result.check());
            print.text(result.check().message());
        }
        print.text("");
        print.text(
                result.passed()
                        ? "The rehearsal passed."
                        : wasStopped
                                ? "The rehearsal was stopped."
                                : "The rehearsal failed. Do not switch your topics.");
        print.json(result);
    }
}
