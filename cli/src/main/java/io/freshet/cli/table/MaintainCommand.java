// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import io.freshet.cli.http.HttpLogin;
import io.freshet.cli.output.Printing;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.Tables;
import io.freshet.table.catalog.Warehouse;
import io.freshet.table.upkeep.Upkeep;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table maintain}: larger files, a shorter history, nothing left over. */
@Command(
        name = "maintain",
        description = {
            "Writes small files of a table into larger ones without deleted rows, then fewer manifests, expires old"
                    + " snapshots (history.expire.* in the table's properties) and deletes files that no snapshot knows.",
            "Publishers go on meanwhile. Run it every hour or so."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class MaintainCommand implements Callable<Integer> {
    @Mixin
    Printing print;

    @ArgGroup
    @Nullable
    Where where;

    @Mixin
    HttpLogin login;

    @ArgGroup(multiplicity = "1")
    WhichTable which;

    @Option(
            names = "--file-mb",
            paramLabel = "MB",
            defaultValue = "128",
            description = "What files should have (default: ${DEFAULT-VALUE}).")
    int fileMb;

    @Option(
            names = "--orphan-hours",
            paramLabel = "HOURS",
            defaultValue = "72",
            description =
                    "Files that no snapshot knows are deleted when they are older (default: ${DEFAULT-VALUE}). Younger"
                            + " ones may belong to a commit that is on its way.")
    int orphanHours;

    @SuppressWarnings("NullAway.Init")
    MaintainCommand() {}

    @Override
    public Integer call() {
        if (fileMb < 1 || orphanHours < 1) {
            throw new FreshetException(ErrorKind.INVALID, "--file-mb and --orphan-hours must be 1 or more");
        }
        Map<String, Upkeep.Done> done;
        try (Warehouse warehouse = Where.open(where, login)) {
            done = Tables.maintain(
                    warehouse, which.name(), new Upkeep.Limits((long) fileMb << 20, Duration.ofHours(orphanHours)));
        }
        done.forEach((table, what) -> print.text(
                "%s: %d files became %d, %d manifests %d; %d snapshots expired, %d unknown files deleted",
                table,
                what.filesBefore(),
                what.filesAfter(),
                what.manifestsBefore(),
                what.manifestsAfter(),
                what.snapshotsExpired(),
                what.orphans()));
        print.json(done);
        return 0;
    }
}
