// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.client.StopSignal;
import io.freshet.command.output.CommandOutput;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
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
            "Republishes a range of the topic with the topic's current settings, and replaces the old rows in one"
                    + " commit. Publishing continues during the backfill, and readers see the old rows until the"
                    + " commit.",
            "If the command is stopped or killed, the table is unchanged. Run it again, or clean up with --abort."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BackfillCommand implements Callable<Integer> {
    private static final int STOPPED = 1;
    private static final int STEPS = 10;

    @Mixin
    CommandOutput print;

    @Mixin
    RepairOptions repair;

    @Option(
            names = "--from",
            paramLabel = "OFFSET|TIME",
            defaultValue = "earliest",
            description = "The start of the range: an offset (100), per-partition offsets (0:100,1:250), a time"
                    + " (2026-03-01T12:00:00Z) or earliest (default: ${DEFAULT-VALUE}). It is rounded down to"
                    + " a commit boundary.")
    String from;

    @Option(
            names = "--to",
            paramLabel = "OFFSET|TIME",
            defaultValue = "latest",
            description = "The end of the range, exclusive, in the same format (default: ${DEFAULT-VALUE}).")
    String to;

    @Option(
            names = "--accept-dead-letters",
            description = "Continue even if records that are currently rows would become dead letters.")
    boolean acceptsDeadLetters;

    @Option(
            names = "--restore-erased",
            description = "Also publish the records whose rows or dead letters were erased or have expired.")
    boolean restoresErased;

    @Option(names = "--abort", description = "Abort a running or killed backfill of this table, and delete its files.")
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
                                : "Aborted the backfill of " + table.name() + " and deleted " + files.get()
                                        + " files; the table is unchanged");
                print.json(Map.of("aborted", files.isPresent(), "files", files.orElse(0)));
                return 0;
            }
            Optional<Backfill.Done> done =
                    table.backfill(first, last, acceptsDeadLetters, restoresErased, stop::isGiven, this::report);
            if (done.isEmpty()) {
                print.progress("Stopped. The table is unchanged");
                return STOPPED;
            }
            print(table.name(), done.get());
        }
        return 0;
    }

    private void report(Backfill.Progress progress) {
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
                "%s: %d rows replaced %d old rows; %d dead letters, %d skipped",
                table, done.rows(), done.replaced(), done.deadLetters(), done.skipped());
        if (done.lost() > 0) {
            print.text(
                    "%d records are lost: they were published earlier, but are no longer in the table or the topic",
                    done.lost());
        }
        if (!done.stay().isEmpty()) {
            print.text("These records were not applied:");
            done.stay().forEach((reason, count) -> print.text("  %d  %s", count, reason));
        }
        print.json(done);
    }
}
