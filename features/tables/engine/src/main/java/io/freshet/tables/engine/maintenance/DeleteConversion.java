// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.Rewrites;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.KeyColumns;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/** Changes how an upsert table removes replaced rows. Its publisher keeps running, and the conversion can be killed and run again. */
public final class DeleteConversion {
    private static final int MAX_PASSES = 5;

    private final Table table;
    private final Randomness randomness;

    /**
     * @param before how the table removed rows
     * @param equalityFilesAfter more than 0 after a conversion to positions if a writer still adds such files
     */
    public record Done(DeleteMode before, DeleteMode after, long equalityFilesBefore, long equalityFilesAfter) {}

    public DeleteConversion(Table table, Randomness randomness) {
        this.table = table;
        this.randomness = randomness;
    }

    /** INVALID if it is not an upsert table; UNAVAILABLE if other commits have prevented the conversion. */
    public Done run(DeleteMode wanted) {
        table.refresh();
        if (!KeyColumns.of(table).isPresent()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + table.name() + " is append-only; only upsert tables have deletes to convert");
        }
        Rewrites.align(table);
        LiveFiles live = new LiveFiles(table);
        DeleteMode before = DeleteMode.of(table);
        long filesBefore = equalityFiles(live);
        // The first pass leaves the equality deletes that were committed while it ran. The publisher adds none after
        // it.
        boolean isOvertaken = false;
        for (int pass = 0; wanted == DeleteMode.positions && pass < MAX_PASSES && equalityFiles(live) > 0; pass++) {
            isOvertaken = new DeleteRewrite(table, randomness, wanted, Map.of(DeleteMode.PROPERTY, wanted.name())).run()
                    == DeleteRewrite.Outcome.OVERTAKEN;
        }
        if (isOvertaken && equalityFiles(live) > 0) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The conversion of " + table.name()
                            + " conflicted with other commits, such as a compaction. No rows"
                            + " were changed; run the command again, if necessary while the table is paused");
        }
        if (DeleteMode.of(table) != wanted) {
            table.updateProperties().set(DeleteMode.PROPERTY, wanted.name()).commit();
        }
        return new Done(before, wanted, filesBefore, equalityFiles(live));
    }

    private long equalityFiles(LiveFiles live) {
        table.refresh();
        Snapshot current = table.currentSnapshot();
        return current == null
                ? 0
                : live.deletes(current).stream().filter(LiveFiles::isByKey).count();
    }
}
