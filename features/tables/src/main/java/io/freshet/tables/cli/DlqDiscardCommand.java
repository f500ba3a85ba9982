// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code freshet table dlq discard}: removes dead letters that should never become rows. */
@Command(
        name = "discard",
        description = "Removes the selected dead letters and counts their records as skipped. Preview the selection"
                + " with dlq list.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class DlqDiscardCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    RepairOptions repair;

    @Mixin
    DeadLetterOptions letters;

    @SuppressWarnings("NullAway.Init")
    DlqDiscardCommand() {}

    @Override
    public Integer call() {
        DeadLetterFilter filter = letters.filter();
        if (filter.equals(DeadLetterFilter.ALL)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Select the dead letters to discard, for example with --reason, or all with --from-offset 0");
        }
        try (TopicRepair table = repair.open()) {
            long count = table.discard(filter);
            print.text("Discarded %d dead letters of %s", count, table.name());
            print.json(Map.of("discarded", count));
        }
        return 0;
    }
}
