// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import static io.freshet.cli.output.TextTable.left;
import static io.freshet.cli.output.TextTable.right;

import io.freshet.cli.http.HttpLogin;
import io.freshet.cli.output.Printing;
import io.freshet.cli.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.TableRange;
import io.freshet.table.TableReport;
import io.freshet.table.TableReport.PartitionReport;
import io.freshet.table.Tables;
import io.freshet.table.catalog.Warehouse;
import io.freshet.table.repair.LogPoint;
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
            "Reads every row of a table and proves that rows, dead letters, gaps and lost records make up all offsets,"
                    + " each of them once.",
            "With --bootstrap-server it also looks up each record that the topic still has.",
            "Exit code 0: sound, 1: findings, 2: could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class VerifyCommand implements Callable<Integer> {
    private static final int COULD_NOT_RUN = 2;

    @Mixin
    Printing print;

    @ArgGroup
    @Nullable
    Where where;

    @ArgGroup(multiplicity = "1")
    WhichTable which;

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            description = "Any broker of the cluster, to compare with the topic.")
    @Nullable
    String bootstrap;

    @Option(
            names = "--from",
            paramLabel = "PLACE",
            defaultValue = "earliest",
            description =
                    "Verifies from an offset (100), offsets of partitions (0:100,1:250) or a time (2026-03-01T12:00:00Z) on (default: ${DEFAULT-VALUE}). The range grows to where commits have ended.")
    String from;

    @Option(
            names = "--to",
            paramLabel = "PLACE",
            defaultValue = "latest",
            description = "The same for the end, which is not verified itself (default: ${DEFAULT-VALUE}).")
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
        try (Warehouse warehouse = Where.open(where, HttpLogin.of(client.file))) {
            return Tables.verify(warehouse, which.name(), range, cluster, registry.settings());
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
