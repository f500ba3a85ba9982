// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.Restore;
import io.freshet.recovery.RestoreReport;
import io.freshet.recovery.StagedFiles;
import io.freshet.recovery.backup.BackupReport;
import io.freshet.recovery.backup.BackupRestore;
import io.freshet.server.admission.ClusterOrigin;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet storage restore}: creates a node's metadata directory from the metadata mirror. */
@Command(
        name = "restore",
        description = {
            "Restores a node's metadata directory from the metadata mirror in the object store, after the quorum was lost.",
            "Stop all controllers, run this command on each node in place of kafka-storage.sh format, and start the nodes.",
            "With --from, it first copies a backup to the object store, which must be new. The exit code is 3 if a damaged backup was restored with --accept-loss."
        },
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    private static final int MAX_LISTED = 20;
    private static final int RESTORED_WITH_LOSS = 3;

    @Mixin
    CommandOutput print;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The node's server.properties file.")
    Path config;

    @Option(
            names = "--from",
            paramLabel = "URI",
            description = "Restore a new cluster from this backup. storage.uri must be an empty store.")
    @Nullable
    String from;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description =
                    "With --from, restore the last point at or before this time, such as 2026-01-31T09:30:00Z (default: the newest).")
    @Nullable
    String at;

    @Option(
            names = "--initial-controllers",
            paramLabel = "ID@HOST:PORT,...",
            description =
                    "The voters of the restored quorum, the same on every node (default: controller.quorum.voters if it is set, otherwise the lost quorum's voters).")
    @Nullable
    String initialControllers;

    @Option(
            names = "--accept-loss",
            description =
                    "Restore even if the mirror lacks the metadata of stored records, which are then discarded, or if the backup is damaged.")
    boolean acceptLoss;

    @Option(
            names = "--assume-stopped",
            description =
                    "Skip the check that no controller accepts connections, for example behind a proxy. Restore all voters before you start any.")
    boolean assumeStopped;

    @Mixin
    WalStoreOption walStores;

    @SuppressWarnings("NullAway.Init")
    RestoreCommand() {}

    @Override
    public Integer call() {
        ServerConfig server = ServerConfig.load(config, Map.of());
        Restore.Options options = new Restore.Options(voters(), acceptLoss, assumeStopped, walStores.options());
        Restore.Result result;
        ClusterOrigin.selectRoutes(server.storageUri());
        BackupReport backup = copyBackup(server);
        try (OpenStore store = OpenStore.open(server.storageUri())) {
            if (backup == null) {
                StagedFiles.upload(server.stagingDirectory(), store, print::progress);
            }
            result = new Restore(server, store, options)
                    .ofBackup(
                            backup == null ? "" : backup.point().voters(),
                            backup == null ? -1 : backup.point().endOffset())
                    .run();
        }
        RestoreReport report = result.report();
        if (report == null) {
            print.text(
                    "Formatted %s for node %d of cluster %s. The node gets the metadata from the quorum.",
                    server.metadataDirectory(), result.nodeId(), result.clusterId());
        } else {
            print.text(
                    "Restored %s for node %d of cluster %s.",
                    server.metadataDirectory(), result.nodeId(), result.clusterId());
            print.text("Voters: %s", result.voters());
        }
        if (backup != null) {
            describe(backup);
        } else if (report != null) {
            describe(report);
        }
        print.text("Next: restore the other nodes, and start each with bin/freshet-server-start.sh.");
        print.json(
                backup == null ? result : new FromBackup(result.clusterId(), result.nodeId(), result.voters(), backup));
        return backup != null && backup.hasLoss() ? RESTORED_WITH_LOSS : 0;
    }

    /** The JSON output with {@code --from}. */
    record FromBackup(String clusterId, int nodeId, String voters, BackupReport backup) {}

    private @Nullable BackupReport copyBackup(ServerConfig server) {
        if (from == null) {
            if (at != null) {
                throw new FreshetException(ErrorKind.INVALID, "--at selects a point of a backup; add --from URI");
            }
            return null;
        }
        OptionalLong atMs = at == null ? OptionalLong.empty() : OptionalLong.of(timeMs(at));
        try (ScratchDirectory scratch = ScratchDirectory.create()) {
            return BackupRestore.run(server, from, atMs, acceptLoss, scratch.path(), print::progress);
        }
    }

    private static long timeMs(String time) {
        try {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid --at '" + time + "'; expected a time with a zone, such as 2026-01-31T09:30:00Z",
                    e);
        }
    }

    private void describe(BackupReport backup) {
        print.text(
                "This is the point %s of cluster %s, with %d topics, %d users and %d ACLs.",
                backup.point().time(), backup.point().clusterId(), backup.topics(), backup.users(), backup.acls());
        print.text("It has the records and group offsets that were uploaded by then. Missing: all later changes, and"
                + " those that were only in a WAL, normally of the preceding storage.upload.interval.ms."
                + " --output json lists the end offset of each partition.");
        print.text(
                "Transactions of that last interval may be committed in some partitions and missing in others.%s",
                backup.openTransactions().isEmpty()
                        ? ""
                        : " The brokers end those that are open in: " + some(backup.openTransactions()) + ".");
        if (!backup.clampedOffsets().isEmpty()) {
            print.text(
                    "Group offsets that were ahead of the restored log or of their transaction's output were moved back: %s.",
                    some(backup.clampedOffsets()));
            print.text(
                    "Groups that were moved: %s.",
                    backup.clampedOffsets().stream()
                            .map(BackupReport.ClampedOffset::group)
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(", ")));
        }
        backup.lost().forEach(lost -> print.text("Lost, because the backup is damaged: %s", lost));
        backup.damaged()
                .forEach(damage -> print.text(
                        damage.loss()
                                ? "Lost, because the backup is damaged: %s"
                                : "Missing or damaged in the backup, without loss: %s",
                        damage));
        backup.notes().forEach(note -> print.text("%s", note));
        print.text("Restart all clients, because offsets are reused.");
    }

    private static String some(List<?> all) {
        return all.stream().limit(MAX_LISTED).map(Object::toString).collect(Collectors.joining(", "))
                + (all.size() > MAX_LISTED ? " and " + (all.size() - MAX_LISTED) + " more" : "");
    }

    private List<Voter> voters() {
        try {
            return initialControllers == null ? List.of() : Voter.parseAddresses(initialControllers);
        } catch (IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid --initial-controllers '" + initialControllers
                            + "'; expected a comma-separated list of id@host:port",
                    e);
        }
    }

    private void describe(RestoreReport report) {
        print.text(
                "The mirror ends at %s, with %d topics, %d users, %d ACLs and %d quotas. It lacks any later metadata change.",
                Instant.ofEpochMilli(report.lastChangeMs()),
                report.topics(),
                report.users(),
                report.acls(),
                report.quotas());
        print.text(
                "The brokers recover %d objects of S3 WALs when they start. %d uploaded objects are newer than the mirror.",
                report.walSlots(), report.uncommittedObjects());
        if (report.losses().isEmpty() && report.risks().isEmpty()) {
            print.text("No record in the object store is lost.");
        }
        report.losses().forEach(loss -> print.text("Lost: %s", loss));
        report.risks().forEach(risk -> print.text("Lost unless the broker's block WAL still has them: %s", risk));
        report.missingSlots()
                .forEach(key -> print.text(
                        "Before you start the nodes, run once: bin/freshet storage end-wal %s --bucket URI --accept-loss",
                        key));
        report.blockWals()
                .forEach((brokerId, wal) -> print.text(
                        "Broker %d had a block WAL, which is not in the object store. If that is lost too, start the broker with wal.block.abandon=%s",
                        brokerId, wal));
    }
}
