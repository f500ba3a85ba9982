// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.http.NodeHttp;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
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
            "Compacts the small data files of a table and removes deleted rows from them, merges manifests, expires"
                    + " old snapshots (history.expire.* in the table properties), and deletes orphan files.",
            "Also removes the rows and dead letters that are older than the topic's table.row.retention.ms.",
            "Publishing continues during maintenance. Run it about once an hour."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class MaintainCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Mixin
    CommandOutput print;

    @ArgGroup
    @Nullable
    TableLocationOptions location;

    @Mixin
    HttpAuthenticationOptions authentication;

    @ArgGroup(multiplicity = "1")
    TableSelection selection;

    @Option(
            names = "--file-mb",
            paramLabel = "MB",
            defaultValue = "128",
            description = "The target file size (default: ${DEFAULT-VALUE}).")
    int fileMb;

    @Option(
            names = "--orphan-hours",
            paramLabel = "HOURS",
            defaultValue = "72",
            description = "Delete files that no snapshot references once they are older than this (default:"
                    + " ${DEFAULT-VALUE}). Newer files may belong to a commit in progress.")
    int orphanHours;

    @SuppressWarnings("NullAway.Init")
    MaintainCommand() {}

    @Override
    public Integer call() {
        if (fileMb < 1 || orphanHours < 1) {
            throw new FreshetException(ErrorKind.INVALID, "--file-mb and --orphan-hours must be at least 1");
        }
        Map<String, TableMaintenance.Done> done;
        try (Warehouse warehouse = TableLocationOptions.open(location, authentication)) {
            TableName name = selection.name(warehouse, location, authentication);
            done = Tables.maintain(
                    warehouse,
                    name,
                    new TableMaintenance.Limits(
                            (long) fileMb << 20,
                            Duration.ofHours(orphanHours),
                            warehouse.erasureDeadline().orElse(TableMaintenance.Limits.DEFAULT_ERASURE_DEADLINE)),
                    () -> mayExpire(name));
        }
        done.forEach((table, what) -> print.text(
                "%s: rewrote %d files into %d and %d manifests into %d; %d snapshots expired, %d orphan files deleted",
                table,
                what.filesBefore(),
                what.filesAfter(),
                what.manifestsBefore(),
                what.manifestsAfter(),
                what.snapshotsExpired(),
                what.orphans()));
        done.forEach((table, what) -> {
            if (what.rowsExpired() > 0) {
                print.text(
                        "%s: removed %d rows that were older than table.row.retention.ms", table, what.rowsExpired());
            }
            if (!what.erasureObstacle().isEmpty()) {
                print.text("%s: %s", table, what.erasureObstacle());
            }
        });
        print.json(done);
        return 0;
    }

    /** Only while a broker publishes the table does it have the topic's current retention. */
    private boolean mayExpire(TableName name) {
        if (location != null && location.warehouse != null) {
            return true;
        }
        String status = status(name);
        boolean isCurrent = Set.of("published", "incomplete").contains(status);
        if (!isCurrent) {
            print.progress("No rows expire, because the table is " + status
                    + " and its table.row.retention.ms may be outdated");
        }
        return isCurrent;
    }

    private String status(TableName name) {
        try {
            NodeHttp.Response response = new NodeHttp(TableLocationOptions.address(location), authentication, TIMEOUT)
                    .get("/api/tables", TIMEOUT);
            if (response.status() != 200) {
                throw new IOException("status " + response.status());
            }
            return response.as(new TypeReference<JsonNode>() {}).findParents("table").stream()
                    .filter(row -> row.path("table").asText().equals(name.toString()))
                    .map(row -> row.path("status").asText())
                    .findAny()
                    .orElse("not published by a broker");
        } catch (IOException e) {
            return "in an unknown state (" + e.getMessage() + ")";
        }
    }
}
