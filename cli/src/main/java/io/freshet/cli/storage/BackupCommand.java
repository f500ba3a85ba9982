// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.Secrets;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.http.ConsoleServer;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.backup.Backup;
import io.freshet.recovery.backup.BackupInspection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet storage backup}: copies a cluster's object store to a second one. */
@Command(
        name = "backup",
        description = {
            "Copies the cluster's object store to a backup, and lists the points that can be restored.",
            "It copies only new objects, only reads the cluster's store, and can be interrupted at any time.",
            "--list and --verify do not need the cluster's store, and delete nothing."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final Duration WARNING_AGE = Duration.ofMinutes(10);
    private static final Pattern DURATION = Pattern.compile("(\\d{1,6})([smhd])");
    private static final String METRICS_OPTION = "--metrics-listener";
    private static final int MAX_LISTED = 10;

    @Mixin
    CommandOutput print;

    @Mixin
    StoreOption store;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "URI",
            description = "The store of the backup. It must be empty, or hold a backup of this cluster.")
    String to;

    @Option(names = "--follow", description = "Keep running, and add a point every minute.")
    boolean follows;

    @Option(names = "--list", description = "Only list the points.")
    boolean lists;

    @Option(
            names = "--verify",
            description = "Only read all objects of the backup, and exit with code 1 if one is missing or damaged."
                    + " With --bucket or --config, copy such objects again.")
    boolean verifies;

    @Option(
            names = "--keep",
            paramLabel = "DURATION",
            defaultValue = "7d",
            description =
                    "How far the points reach back from the newest one, such as 90m, 12h or 30d (default: 7d). Older points are deleted."
                            + " After an hour, one point per hour is kept, and after a day, one per day.")
    String keep;

    @Option(
            names = METRICS_OPTION,
            paramLabel = "HOST:PORT",
            description = "With --follow, serve the backup's metrics at /metrics on this address.")
    @Nullable
    String metricsListener;

    /** The JSON output of a round. */
    record Result(List<String> points, long copiedObjects, long copiedBytes) {}

    @SuppressWarnings("NullAway.Init")
    BackupCommand() {}

    @Override
    public Integer call() {
        Duration kept = kept();
        if (metricsListener != null && !follows) {
            throw new FreshetException(ErrorKind.INVALID, METRICS_OPTION + " needs --follow");
        }
        if ((lists && verifies) || (follows && (lists || verifies))) {
            throw new FreshetException(ErrorKind.INVALID, "Use only one of --follow, --list and --verify");
        }
        if (lists) {
            return list();
        }
        if (verifies) {
            return verify();
        }
        try (ScratchDirectory scratch = ScratchDirectory.create();
                Backup backup = Backup.open(store.required(), to, scratch.path(), Clock.system())) {
            if (follows) {
                follow(backup, kept);
            } else {
                describe(backup.run(kept), true);
                warn(backup);
            }
        }
        return 0;
    }

    private int list() {
        try (OpenStore backup = OpenStore.open(to)) {
            List<String> times = BackupInspection.points(backup).stream()
                    .map(point -> point.time().toString())
                    .toList();
            print.text("Points that can be restored: %d", times.size());
            times.forEach(time -> print.text("  %s", time));
            print.json(Map.of("points", times));
        }
        return 0;
    }

    private int verify() {
        try (ScratchDirectory scratch = ScratchDirectory.create();
                OpenStore source = store.uri().map(OpenStore::open).orElse(null);
                OpenStore backup = OpenStore.open(to)) {
            BackupInspection.Report report = BackupInspection.verify(backup, source, scratch.path());
            report.damaged()
                    .forEach(damage -> print.text(
                            "%s is %s%s",
                            damage.key(),
                            damage.problem(),
                            damage.inNewestPoint() ? ", and the newest point needs it" : ""));
            print.text(
                    "Checked %d objects of %d points: %d were repaired, and %d are damaged.",
                    report.checkedObjects(), report.points(), report.repairedObjects(), report.damagedObjects());
            if (report.damagedObjects() > 0) {
                print.text(
                        source == null
                                ? "Add --bucket to copy them again from the cluster's store."
                                : "The cluster's store has no intact copy. If the newest point is affected, run bin/freshet storage repair --deep."
                                        + " Older points remain incomplete until they expire.");
            }
            print.json(report);
            return report.damagedObjects() == 0 ? 0 : 1;
        }
    }

    private void warn(Backup backup) {
        long asOfMs = backup.currentAsOfMs();
        if (asOfMs > 0 && Clock.system().wallMs() - asOfMs > WARNING_AGE.toMillis()) {
            print.progress("WARNING: the backup may lack changes since " + Instant.ofEpochMilli(asOfMs)
                    + ". If the cluster is running, check its metadata mirror and its uploads with bin/freshet status");
        }
        long damaged = backup.status().damagedInOlderPoints();
        if (damaged > 0) {
            print.progress(
                    "WARNING: " + damaged + " objects of older points are missing or damaged; list them with --verify");
        }
    }

    /** A wrong URI ends the command in its first round. Later failures are retried, and show in the backup's age. */
    private void follow(Backup backup, Duration kept) {
        ConsoleServer metrics = metricsListener == null ? null : serve(metricsListener, backup);
        try {
            for (boolean isFirst = true; !Thread.currentThread().isInterrupted(); isFirst = false) {
                long startNs = System.nanoTime();
                try {
                    describe(backup.run(kept), isFirst);
                    warn(backup);
                } catch (FreshetException e) {
                    if (e.kind() == ErrorKind.INTERNAL
                            || (isFirst && (e.kind() == ErrorKind.INVALID || e.kind() == ErrorKind.DENIED))) {
                        throw e;
                    }
                    print.progress(Secrets.redact("ERROR: the backup failed and will be retried: " + e.getMessage()));
                }
                Threads.pause(Duration.ofNanos(Math.max(0, PERIOD.toNanos() - (System.nanoTime() - startNs))));
            }
        } finally {
            if (metrics != null) {
                metrics.close();
            }
        }
    }

    private ConsoleServer serve(String address, Backup backup) {
        Matcher parts = Pattern.compile("\\[?(.+?)]?:(\\d{1,5})").matcher(address);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Invalid " + METRICS_OPTION + " '" + address + "'; expected HOST:PORT");
        }
        ConsoleServer server = ConsoleServer.startMetrics(
                METRICS_OPTION, parts.group(1), Integer.parseInt(parts.group(2)), () -> metrics(backup));
        print.progress("Serving /metrics on port " + server.boundPort());
        return server;
    }

    private static String metrics(Backup backup) {
        long asOfMs = backup.currentAsOfMs();
        Backup.Status status = backup.status();
        return "# HELP freshet_backup_size_bytes The size of all objects in the backup.\n"
                + "# TYPE freshet_backup_size_bytes gauge\n"
                + ("freshet_backup_size_bytes " + status.sizeBytes() + "\n")
                + "# HELP freshet_backup_damaged_objects The objects that are known to be missing or damaged.\n"
                + "# TYPE freshet_backup_damaged_objects gauge\n"
                + damaged("source", status.damagedInSource())
                + damaged("newest_point", status.damagedInNewestPoint())
                + damaged("older_points", status.damagedInOlderPoints())
                + "# HELP freshet_backup_age_seconds The time since the backup was last known to be current.\n"
                + "# TYPE freshet_backup_age_seconds gauge\n"
                + "freshet_backup_age_seconds "
                + (asOfMs == 0
                        ? "+Inf"
                        : String.valueOf(Math.max(0, Clock.system().wallMs() - asOfMs) / 1000))
                + "\n";
    }

    private static String damaged(String scope, long count) {
        return "freshet_backup_damaged_objects{scope=\"" + scope + "\"} " + count + "\n";
    }

    private Duration kept() {
        Matcher parts = DURATION.matcher(keep);
        if (!parts.matches()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid --keep '" + keep + "'; expected a number followed by s, m, h or d, such as 7d");
        }
        return Duration.parse((parts.group(2).equals("d") ? "P" : "PT") + keep);
    }

    private void describe(Backup.Round round, boolean listsPoints) {
        List<String> times =
                round.points().stream().map(point -> point.time().toString()).toList();
        if (!round.isNew() && !listsPoints) {
            return;
        }
        print.text(
                "%s %s. Copied %d objects, %d bytes.",
                round.isNew() ? "Wrote the point" : "The cluster's store has not changed since the point",
                times.get(times.size() - 1),
                round.copiedObjects(),
                round.copiedBytes());
        if (listsPoints) {
            print.text("Points that can be restored: %d", times.size());
            print.text("  %s", times.get(0));
            if (times.size() > MAX_LISTED + 1) {
                print.text("  ... (--output json lists all)");
            }
            times.subList(Math.max(1, times.size() - MAX_LISTED), times.size())
                    .forEach(time -> print.text("  %s", time));
        }
        print.json(new Result(times, round.copiedObjects(), round.copiedBytes()));
    }
}
