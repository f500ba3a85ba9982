// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.tables.engine.repair.Replay;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code freshet table dlq replay}: dead letters that fit now become rows. */
@Command(
        name = "replay",
        description = {
            "Writes the dead letters that are now valid to the table, exactly once and in one commit. The others"
                    + " remain dead letters, and their reasons are listed.",
            "Run it after you fix the schema or the table. It is safe to kill the command and run it again."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class DlqReplayCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    RepairOptions repair;

    @Mixin
    DeadLetterOptions letters;

    @SuppressWarnings("NullAway.Init")
    DlqReplayCommand() {}

    @Override
    public Integer call() {
        try (TopicRepair table = repair.open()) {
            Replay.Done done = table.replay(letters.filter());
            long stay = done.stay().values().stream().mapToLong(Long::longValue).sum();
            print.text(
                    "Dead letters of %2$s: %1$d became rows, %3$d are still invalid", done.rows(), table.name(), stay);
            if (done.superseded() > 0) {
                print.text("%d more were removed, because later records have superseded them", done.superseded());
            }
            TextTable reasons = new TextTable(right(""), left(""));
            done.stay().forEach((reason, count) -> reasons.row(count, reason));
            reasons.takeLines().forEach(line -> print.text("  %s", line));
            print.json(done);
        }
        return 0;
    }
}
