// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Seek;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table seek}: from where publishing goes on. */
@Command(
        name = "seek",
        description = {
            "Sets the offsets from which publishing continues. Seeking forward skips the records in between. Seeking"
                    + " backward deletes the rows and dead letters from that offset on, and publishes the records"
                    + " again.",
            "Preview the effect with --dry-run first. To republish rows without a period in which they are missing,"
                    + " use freshet table backfill."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class SeekCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    RepairOptions repair;

    @Option(
            names = "--to",
            paramLabel = "OFFSET|TIME",
            required = true,
            description =
                    "The target: an offset (100), per-partition offsets (0:100,1:250), a time (2026-03-01T12:00:00Z),"
                            + " earliest or latest.")
    String to;

    @Option(
            names = "--discard-rows",
            description =
                    "Delete all rows and dead letters, and start over at the target, as after a change of the source table's key.")
    boolean discardsRows;

    @Option(names = "--dry-run", description = "Show the effect without changing anything.")
    boolean isDryRun;

    @SuppressWarnings("NullAway.Init")
    SeekCommand() {}

    @Override
    public Integer call() {
        LogPoint point = LogPoint.parse(to);
        try (TopicRepair table = repair.open()) {
            Map<Integer, Seek.Step> steps =
                    discardsRows ? table.startOver(point, isDryRun) : table.seek(point, isDryRun);
            if (discardsRows) {
                print.text(
                        "All rows and dead letters of %s are deleted; freshet table rollback restores them",
                        table.name());
                steps.forEach((partition, step) ->
                        print.text("Partition %d: starts over at offset %d", partition, step.to()));
            } else if (steps.isEmpty()) {
                print.text("%s is already at these offsets", table.name());
            } else {
                steps.forEach(this::describe);
            }
            if (isDryRun && !steps.isEmpty()) {
                print.text("Nothing was changed. Omit --dry-run to apply the change");
            }
            print.json(steps);
        }
        return 0;
    }

    private void describe(int partition, Seek.Step step) {
        print.text(
                step.to() > step.from()
                        ? "Partition %d: from offset %d forward to %d; %d offsets are skipped"
                        : "Partition %d: from offset %d back to %d; %d rows and dead letters are deleted and"
                                + " published again",
                partition,
                step.from(),
                step.to(),
                step.to() > step.from() ? step.skipped() : step.again());
    }
}
