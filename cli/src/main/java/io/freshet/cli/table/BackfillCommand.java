// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import io.freshet.cli.output.Printing;
import io.freshet.table.repair.Backfill;
import io.freshet.table.repair.LogPoint;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table backfill}: a range of the topic becomes rows again. */
@Command(
        name = "backfill",
        description = {
            "Writes a range of the topic into its table again, as the topic's settings say now, and replaces the old"
                    + " rows in one commit. Publishing goes on meanwhile, and readers see the old rows until the commit.",
            "If it is stopped or killed, the table is as it was: run it again, or clear away with --abort."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BackfillCommand implements Callable<Integer> {
    private static final int STOPPED = 1;
    private static final int STEPS = 10;

    @Mixin
    Printing print;

    @Mixin
    RepairOptions repair;

    @Option(
            names = "--from",
            paramLabel = "PLACE",
            defaultValue = "earliest",
            description =
                    "An offset (100), offsets of partitions (0:100,1:250), a time (2026-03-01T12:00:00Z) or earliest"
                            + " (default: ${DEFAULT-VALUE}). It begins where a commit has ended, there or before.")
    String from;

    @Option(
            names = "--to",
            paramLabel = "PLACE",
            defaultValue = "latest",
            description = "The same for the end, which is not written itself (default: ${DEFAULT-VALUE}).")
    String to;

    @Option(
            names = "--accept-dead-letters",
            description = "Goes on although records that are rows now do not fit any more.")
    boolean acceptsDeadLetters;

    @Option(
            names = "--abort",
            description = "Ends a backfill of this table, also one that was killed, and deletes its files.")
    boolean isAbort;

    private long shown;

    @SuppressWarnings("NullAway.Init")
    BackfillCommand() {}

    @Override
    public Integer call() {
        LogPoint first = LogPoint.parse(from);
        LogPoint last = LogPoint.parse(to);
        try (StopSignal stop = StopSignal.listen();
                TopicRepair table = repair.open()) {
            if (isAbort) {
                Optional<Integer> files = table.abortBackfill();
                print.text(
                        files.isEmpty()
                                ? "There is no backfill of " + table.name()
                                : "The backfill of " + table.name() + " is aborted, " + files.get()
                                        + " files are deleted; the table is as it was");
                print.json(Map.of("aborted", files.isPresent(), "files", files.orElse(0)));
                return 0;
            }
            Optional<Backfill.Done> done = table.backfill(first, last, acceptsDeadLetters, stop::isGiven, this::tell);
            if (done.isEmpty()) {
                print.progress("Stopped. The table is as it was");
                return STOPPED;
            }
            print(table.name(), done.get());
        }
        return 0;
    }

    private void tell(Backfill.Progress progress) {
        long step = progress.all() == 0 ? STEPS : progress.done() * STEPS / progress.all();
        if (step > shown) {
            shown = step;
            print.progress("Read " + progress.done() + " of " + progress.all() + " offsets");
        }
    }

    private void print(String table, Backfill.Done done) {
        done.ranges()
                .forEach((partition, range) ->
                        print.text("Partition %d: offsets %d to %d", partition, range.start(), range.end()));
        print.text(
                "%s: %d rows in the place of %d; %d dead letters, %d skipped",
                table, done.rows(), done.replaced(), done.deadLetters(), done.skipped());
        if (done.lost() > 0) {
            print.text(
                    "%d records are lost: the table had counted them, and neither it nor the topic has them any more",
                    done.lost());
        }
        print.json(done);
    }
}
