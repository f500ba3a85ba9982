// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import io.freshet.cli.output.Printing;
import io.freshet.table.repair.LogPoint;
import io.freshet.table.repair.Seek;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table seek}: from where publishing goes on. */
@Command(
        name = "seek",
        description = {
            "Says from where publishing goes on. Ahead: what lies between does not become rows. Back: rows and dead"
                    + " letters from there on go, and come again from the topic.",
            "See what it means with --dry-run first. To write rows again without a moment in which they are missing,"
                    + " use freshet table backfill."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class SeekCommand implements Callable<Integer> {
    @Mixin
    Printing print;

    @Mixin
    RepairOptions repair;

    @Option(
            names = "--to",
            paramLabel = "PLACE",
            required = true,
            description =
                    "An offset (100), offsets of partitions (0:100,1:250), a time (2026-03-01T12:00:00Z), earliest or"
                            + " latest.")
    String to;

    @Option(names = "--dry-run", description = "Only says what it would do.")
    boolean isDryRun;

    @SuppressWarnings("NullAway.Init")
    SeekCommand() {}

    @Override
    public Integer call() {
        LogPoint point = LogPoint.parse(to);
        try (TopicRepair table = repair.open()) {
            Map<Integer, Seek.Step> steps = table.seek(point, isDryRun);
            if (steps.isEmpty()) {
                print.text("%s is there already", table.name());
            }
            steps.forEach((partition, step) -> print.text(
                    step.to() > step.from()
                            ? "Partition %d: from offset %d ahead to %d; %d offsets do not become rows"
                            : "Partition %d: from offset %d back to %d; %d rows and dead letters go, and come again",
                    partition,
                    step.from(),
                    step.to(),
                    step.to() > step.from() ? step.skipped() : step.again()));
            if (isDryRun && !steps.isEmpty()) {
                print.text("Nothing was changed. Leave out --dry-run to do it");
            }
            print.json(steps);
        }
        return 0;
    }
}
