// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.schemas.SchemaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet link status}. */
@Command(
        name = "status",
        description =
                "Shows the phase, progress and problems of linked topics. Exits with 0 even if it lists problems; freshet status exits with 1 then.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init")
final class StatusCommand implements Callable<Integer> {
    @Parameters(paramLabel = "LINK", arity = "0..1", description = "The name of the link (default: all links).")
    @Nullable
    String link;

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description = "Only the topics whose whole names match. Can be repeated.")
    List<String> topics = new ArrayList<>();

    @Mixin
    LinkOptions cluster;

    @Mixin
    CommandOutput print;

    @Override
    public Integer call() {
        LinkReport.All all = cluster.run("status", new LinkRequests.Status(link, topics), LinkReport.All.class);
        if (all.links().isEmpty()) {
            print.text("There are no links. Create one with freshet link create.");
        }
        all.links().forEach(this::show);
        print.json(link == null ? all : all.links().get(0));
        return 0;
    }

    private void show(LinkReport report) {
        print.text(
                "Link %s from %s (cluster %s), %s",
                report.name(),
                report.source(),
                report.sourceClusterId(),
                report.maxBytesPerSecond() == 0
                        ? "no throughput limit"
                        : "limited to " + Amounts.rate(report.maxBytesPerSecond()));
        print.text("Selected: " + report.selection().describe());
        SchemaStatus schemas = report.schemas();
        if (schemas != null) {
            print.text(
                    "Schemas from %s: %s%s",
                    schemas.url(),
                    schemas.state().name().toLowerCase(Locale.ROOT),
                    schemas.versions() < 0
                            ? ""
                            : ", " + schemas.verified() + " of " + schemas.versions() + " versions copied");
        }
        TextTable table = new TextTable(
                left("TOPIC"), left("PHASE"), right("PARTITIONS"), right("COPIED"), right("LAG"), right("THROUGHPUT"));
        for (LinkReport.Topic topic : report.topics()) {
            table.row(
                    topic.name(),
                    topic.phase().name().toLowerCase(Locale.ROOT)
                            + (topic.phase().isFed() && !topic.hasWayBack() ? " (no way back)" : ""),
                    topic.partitions(),
                    topic.copiedPercent() < 0 ? "-" : topic.copiedPercent() + "%",
                    topic.lag() < 0 ? "-" : topic.lag(),
                    Amounts.rate(topic.bytesPerSecond()));
            topic.problems().forEach(table::note);
        }
        if (report.topics().isEmpty()) {
            print.text("There are no matching linked topics.");
        } else {
            print.table(table);
        }
        if (report.topics().stream().anyMatch(topic -> topic.phase().isCopied())) {
            print.text(timeLeft(report));
        }
        TextTable findings = new TextTable(left(""), left(""));
        report.problems().forEach(problem -> findings.row("Problem:", problem));
        report.notes().forEach(note -> findings.row("Note:", note));
        print.table(findings);
    }

    private static String timeLeft(LinkReport report) {
        if (report.secondsLeft() >= 0) {
            return report.secondsLeft() == 0
                    ? "The copy has caught up."
                    : "Estimated time left: " + Amounts.duration(report.secondsLeft());
        }
        List<LinkReport.Topic> copied = report.topics().stream()
                .filter(topic -> topic.phase().isCopied())
                .toList();
        if (copied.stream().anyMatch(topic -> topic.lag() < 0)) {
            return "The time left is unknown.";
        }
        long lagMs = copied.stream().mapToLong(LinkReport.Topic::lagMs).max().orElse(0);
        return lagMs < 1_000
                ? "The copy is less than a second behind."
                : "The time left is unknown, because the lag is not shrinking.";
    }
}
