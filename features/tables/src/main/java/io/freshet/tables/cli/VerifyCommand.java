// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.command.client.ClientConfig;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.engine.TableRange;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.verify.DeadLetterCheck;
import io.freshet.tables.engine.verify.IndexCheck;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.IndexReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table verify}: proves that a table has each record once. */
@Command(
        name = "verify",
        description = {
            "Reads every row of a table and verifies that each offset is accounted for exactly once: as a row, a"
                    + " replaced row, a dead letter, a skipped record, a gap or a lost record.",
            "With --bootstrap-server, also compares the table with each record that is still in the topic.",
            "For an upsert table, also compares the publisher's key index with the table, and reports dead letters"
                    + " as a problem.",
            "Exit codes: 0 the table is valid, 1 problems were found, 2 could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = VerifyCommand.COULD_NOT_RUN)
final class VerifyCommand implements Callable<Integer> {
    static final int COULD_NOT_RUN = 2;

    @Mixin
    CommandOutput print;

    @ArgGroup
    @Nullable
    TableLocationOptions location;

    @ArgGroup(multiplicity = "1")
    TableSelection selection;

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            description = "The broker to connect to, for the comparison with the topic.")
    @Nullable
    String bootstrap;

    @Option(
            names = "--from",
            paramLabel = "OFFSET|TIME",
            defaultValue = "earliest",
            description = "The start of the range: an offset (100), per-partition offsets (0:100,1:250) or a time"
                    + " (2026-03-01T12:00:00Z) (default: ${DEFAULT-VALUE}). The range is extended to commit"
                    + " boundaries.")
    String from;

    @Option(
            names = "--to",
            paramLabel = "OFFSET|TIME",
            defaultValue = "latest",
            description = "The end of the range, exclusive, in the same format (default: ${DEFAULT-VALUE}).")
    String to;

    @Mixin
    ClientConfig client;

    @Mixin
    RegistryOptions registry;

    @SuppressWarnings("NullAway.Init")
    VerifyCommand() {}

    @Override
    public Integer call() {
        try {
            TableReport report = verify(Optional.ofNullable(bootstrap).map(client::settings));
            print(report);
            return report.findings().isEmpty() ? 0 : 1;
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INTERNAL) {
                throw e;
            }
            print.progress("freshet: " + e.getMessage());
            return COULD_NOT_RUN;
        }
    }

    private TableReport verify(Optional<Map<String, ?>> cluster) {
        TableRange range = new TableRange(LogPoint.parse(from), LogPoint.parse(to));
        HttpAuthenticationOptions authentication = HttpAuthenticationOptions.of(client.file);
        ClusterRegistry builtIn = new ClusterRegistry(TableLocationOptions.address(location), authentication);
        boolean isLocal = location != null && location.warehouse != null;
        try (Warehouse warehouse = TableLocationOptions.open(location, authentication)) {
            TableName name = selection.name(warehouse, location, authentication);
            TableReport report = Tables.verify(
                    warehouse,
                    name,
                    range,
                    cluster,
                    registry.settings(),
                    rows -> isLocal
                            ? rows
                            : rows.withBuiltIn(topic -> builtIn.requireUsedBy(topic, cluster.orElseThrow())));
            return IndexCheck.addTo(
                    DeadLetterCheck.addTo(report, warehouse, name),
                    warehouse,
                    name,
                    topic -> isLocal
                            ? IndexStatus.unavailable("only the indexes of brokers can be compared")
                            : new ClusterIndexes(
                                            TableLocationOptions.address(location), authentication, print::progress)
                                    .scan(topic));
        }
    }

    private void print(TableReport report) {
        print.text("Table %s, topic %s, snapshot %d", report.table(), report.topic(), report.snapshotId());
        TextTable partitions = new TextTable(
                left("PARTITION"),
                right("FROM"),
                right("TO"),
                right("ROWS"),
                right("REPLACED"),
                right("DEAD"),
                right("SKIPPED"),
                right("GAPS"),
                right("LOST"),
                right("COMPARED"));
        long rows = 0;
        long replaced = 0;
        long dead = 0;
        long skipped = 0;
        long gaps = 0;
        long lost = 0;
        for (PartitionReport one : report.partitions()) {
            rows += one.rows();
            replaced += one.replaced();
            dead += one.deadLetters();
            skipped += one.skipped();
            gaps += one.gaps();
            lost += one.lost();
            partitions.row(
                    one.partition(),
                    one.startOffset(),
                    one.endOffset(),
                    one.rows(),
                    one.replaced(),
                    one.deadLetters(),
                    one.skipped(),
                    one.gaps(),
                    one.lost(),
                    bootstrap == null ? "-" : one.compared());
        }
        print.table(partitions);
        IndexReport index = report.index();
        if (index != null) {
            print.text("Key index %s: %s", index.result(), index.detail());
        }
        report.findings().forEach(finding -> print.text("%s", finding));
        if (report.findings().isEmpty()) {
            print.text(
                    "Sound: %d rows + %d replaced + %d dead letters + %d skipped + %d gaps + %d lost = %d offsets,"
                            + " each once",
                    rows, replaced, dead, skipped, gaps, lost, rows + replaced + dead + skipped + gaps + lost);
        }
        print.json(report);
    }
}
