// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.broker.config.Secrets;
import io.freshet.cli.check.CheckReport;
import io.freshet.cli.check.CheckReport.Check;
import io.freshet.cli.check.CheckReport.Estimate;
import io.freshet.cli.check.CheckReport.Latency;
import io.freshet.cli.check.StoreCheck;
import io.freshet.command.client.StopSignal;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ListPrices;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.StoreAddress;
import io.freshet.server.admission.ClusterOrigin;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code freshet storage check}: reports whether an object store is safe for Freshet, and how fast it is. */
@Command(
        name = "check",
        description = {
            "Checks whether an object store is safe for Freshet, and measures its latency.",
            "Takes about a minute. Writes only under a new prefix in probe/, and deletes what it wrote.",
            "Exit codes: 0 safe, 1 unsafe, 2 inconclusive or could not run."
        },
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    private static final String FILE = "file://";
    private static final int UNSAFE = 1;
    private static final int INCONCLUSIVE = 2;

    @Mixin
    CommandOutput print;

    @Parameters(
            arity = "1..*",
            paramLabel = "URI",
            description = "The object store, as in storage.uri. Add a URI for each further endpoint of the same store.")
    List<String> uris;

    @SuppressWarnings("NullAway.Init")
    CheckCommand() {}

    @Override
    public Integer call() {
        List<ObjectStore> stores = new ArrayList<>();
        try (StopSignal stop = StopSignal.listen();
                Threads.SchedulerThread scheduler = Threads.scheduler("freshet-storage-check")) {
            try {
                for (String uri : uris) {
                    requireDirectory(ObjectStores.address(uri).location());
                    ClusterOrigin.selectRoutes(uri);
                    stores.add(ObjectStores.open(
                            uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure()));
                }
                StoreCheck check =
                        new StoreCheck(stores, StoreCheck.Limits.DEFAULT, scheduler, stop::isGiven, this::printCheck);
                print.progress("Checking " + stores.get(0).describe() + " under " + check.prefix());
                StoreAddress address = ObjectStores.address(uris.get(0));
                return printReport(
                        check.run(address.location().matches("(file|memory):.*") ? null : ListPrices.of(address)));
            } finally {
                stores.forEach(ObjectStore::close);
            }
        } catch (FreshetException e) {
            print.progress(Secrets.redact("freshet: " + e.getMessage()));
            return INCONCLUSIVE;
        }
    }

    /** The store would create a missing directory, and the check would then pass for the local disk. */
    private static void requireDirectory(String location) {
        if (location.startsWith(FILE) && !new File(location.substring(FILE.length())).isDirectory()) {
            throw new FreshetException(
                    ErrorKind.INVALID, location + " is not a directory; mount the volume, or create the directory");
        }
    }

    private void printCheck(Check check) {
        print.text(String.format("%-12s  %-16s  %s", check.result(), check.name(), check.detail())
                .stripTrailing());
    }

    private int printReport(CheckReport report) {
        if (!report.latencies().isEmpty()) {
            printLatencies(report.latencies());
            printEstimates(report);
        }
        print.text("");
        print.text(
                switch (report.verdict()) {
                    case SAFE -> "Safe: the store passed all checks.";
                    case UNSAFE ->
                        "Unsafe: the store does not meet the requirements of Freshet"
                                + (uris.size() == 1 ? "" : ", unless the URIs refer to different stores by mistake")
                                + ". See docs/operations/object-store.md#requirements.";
                    case INCONCLUSIVE -> "Inconclusive: fix the error above, and run the check again.";
                });
        print.json(report);
        return switch (report.verdict()) {
            case SAFE -> 0;
            case UNSAFE -> UNSAFE;
            case INCONCLUSIVE -> INCONCLUSIVE;
        };
    }

    private void printLatencies(List<Latency> latencies) {
        TextTable table = new TextTable(left("Latency in ms"), right("p50"), right("p90"), right("p99"));
        for (Latency row : latencies) {
            table.row(
                    row.operation() + (row.sizeBytes() == 0 ? "" : " " + (row.sizeBytes() >> 10) + " KiB"),
                    decimal(row.p50Ms(), 1),
                    decimal(row.p90Ms(), 1),
                    decimal(row.p99Ms(), 1));
        }
        print.text("");
        print.table(table);
    }

    private void printEstimates(CheckReport report) {
        TextTable table = new TextTable(
                left("Setting"), right("mean ms"), right("p99 ms"), right("PUTs/s"), right("USD per month"));
        for (Estimate row : report.estimates()) {
            Double cost = row.usdPerMonth();
            table.row(
                    row.setting(),
                    decimal(row.meanMs(), 0),
                    decimal(row.p99Ms(), 0),
                    decimal(row.putsPerSecond(), 0),
                    cost == null ? "-" : decimal(cost, 0));
        }
        print.text("");
        print.text("Expected produce latency and request cost of the S3 WAL, for each broker at 1 MiB/s:");
        print.table(table);
        if (report.pricesAsOf() != null) {
            print.text("The prices are those of " + report.pricesAsOf() + ".");
        }
    }

    private static String decimal(double value, int digits) {
        return String.format(Locale.ROOT, "%." + digits + "f", value);
    }
}
