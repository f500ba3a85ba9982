// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.WalRepair;
import io.freshet.recovery.backup.Backup;
import io.freshet.recovery.repair.Repair;
import io.freshet.server.inspect.StorageResponses;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet storage repair}: replaces the lost and damaged objects of a running cluster. */
@Command(
        name = "repair",
        description = {
            "Lists the lost and damaged objects and WAL slots of a running cluster, and the offsets that cannot be recovered from them.",
            "Without --from or --accept-loss, it repairs only the copies of the metadata. Exit codes: 0 no damage remains, 1 damage remains, 2 could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = RepairCommand.COULD_NOT_RUN)
final class RepairCommand implements Callable<Integer> {
    static final int COULD_NOT_RUN = 2;

    @Mixin
    CommandOutput print;

    @Mixin
    StoreOption storeOption;

    @Mixin
    NodeOption nodeOption;

    @Option(names = "--from", paramLabel = "URI", description = "Copy the objects back from this backup.")
    @Nullable
    String from;

    @Option(
            names = "--accept-loss",
            description =
                    "Keep what is intact of the other objects, and permanently leave a gap at the listed offsets. End a failed broker's WAL at its lost slot.")
    boolean acceptLoss;

    @Option(
            names = "--deep",
            description =
                    "Read all objects. By default, only the size is checked of those that no broker has reported.")
    boolean deep;

    @SuppressWarnings("NullAway.Init")
    RepairCommand() {}

    @Override
    public Integer call() {
        try {
            Repair.Report report = repair();
            describe(report); // before the next request, which may fail
            long waiting = nodeOption.client().overview().waitingObjects();
            conclude(report, waiting);
            print.json(waiting == 0 ? report : report.unrepaired());
            return report.repaired() && waiting == 0 ? 0 : 1;
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INTERNAL) {
                throw e;
            }
            print.progress("freshet: " + e.getMessage());
            return COULD_NOT_RUN;
        }
    }

    private Repair.Report repair() {
        NodeClient node = nodeOption.client();
        StorageResponses.Overview overview = node.overview();
        if (!node.hasStarted()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The broker at " + nodeOption.http
                            + " is still starting, so it cannot check objects. Specify a ready broker."
                            + " If there is none, list and resolve the WALs that block their start with:"
                            + " bin/freshet storage end-wal --http " + nodeOption.http);
        }
        if (overview.stagedObjects() > 0) {
            print.progress("WARNING: " + overview.stagedObjects()
                    + " objects have not reached the store, and are only on the disks of nodes."
                    + " Starting those nodes recovers their records, even if they were unregistered; freshet status lists them."
                    + " Use --accept-loss only if the disks are lost.");
        }
        try (OpenStore store = OpenStore.open(storeOption.uriOr(overview.storageUri()));
                OpenStore backup = from == null ? null : OpenStore.open(from);
                ScratchDirectory scratch = ScratchDirectory.create()) {
            if (backup != null) {
                Backup.requireOf(overview.clusterId(), backup);
            }
            return new Repair(
                            node,
                            store,
                            new Repair.Options(
                                    Optional.ofNullable(backup),
                                    backup == null ? Map.of() : Backup.tableFiles(backup),
                                    acceptLoss,
                                    deep,
                                    scratch.path()))
                    .run(overview.clusterId(), all -> all.forEach(lost -> print.progress("Discarding " + lost)));
        }
    }

    private void describe(Repair.Report report) {
        report.objects()
                .forEach(object -> print.text(
                        "%s: %s%s",
                        object.key(), object.damage(), object.copiedBack() ? "; copied back from the backup" : ""));
        report.lost().forEach(lost -> print.text("%s %s", acceptLoss ? "Lost" : "Unreadable", lost));
        if (report.lost().stream().anyMatch(lost -> lost.partition().startsWith("__"))) {
            print.text(
                    "Groups and transactional producers lose this state when their coordinator next moves or restarts."
                            + " Save the group offsets now with kafka-consumer-groups.sh --describe --all-groups."
                            + " After the repair, restart the brokers one by one, and then those clients.");
        }
        if (!report.lost().isEmpty()) {
            print.text(
                    "Save this list: tables do not report these offsets as lost, and a backfill of an upsert table can bring back rows that they deleted.");
        }
        report.wals().forEach(this::describe);
        if (!report.auditFailure().isEmpty()) {
            print.text("The copies of the metadata were not repaired: %s", report.auditFailure());
        }
    }

    /** @param waiting the staged objects, which a repair cannot check */
    private void conclude(Repair.Report report, long waiting) {
        // Without it, the next run could miss the damage that this one has found.
        String again = deep ? "--deep " : "";
        boolean isOnlyObjects = report.wals().isEmpty() && report.auditFailure().isEmpty();
        if (waiting > 0) {
            print.text(
                    "%d staged objects were not checked. Start their nodes, and wait until they are uploaded. If the disks are lost, unregister those"
                            + " brokers or start them with empty disks. Then run the repair again.",
                    waiting);
        } else if (!isOnlyObjects && (acceptLoss || report.lost().isEmpty())) {
            print.text(
                    report.repaired()
                            ? "Repaired. Brokers continue within 30 seconds; start any that have exited."
                            : "Damage remains.");
        } else if (report.objects().isEmpty()) {
            print.text(
                    deep
                            ? "All objects are intact."
                            : "No damage was found. --deep also verifies the contents of all objects.");
        } else if (report.repaired()) {
            print.text(
                    report.lost().isEmpty()
                            ? "Repaired. No record was lost."
                            : "Repaired. Readers skip the lost offsets.");
        } else if (!report.damagedTables().isEmpty()
                && (acceptLoss || report.lost().isEmpty())) {
            print.text(
                    "These tables remain damaged: %s. Copy their files back with %s--from BACKUP or from elsewhere, or follow \"Lost files\" in docs/operations/tables.md.",
                    String.join(", ", report.damagedTables()), again);
        } else if (report.lost().isEmpty()) {
            print.text("All their records are intact, so %s--accept-loss repairs them without a loss.", again);
        } else {
            print.text(
                    "%s, or leave a gap at these offsets with %s--accept-loss.",
                    from == null
                            ? "Copy the objects back with " + again + "--from BACKUP"
                            : "The backup has no intact copy. Restore one from elsewhere",
                    again);
        }
    }

    private void describe(WalRepair.BlockedWal wal) {
        print.text("%s: %s", wal.slot(), wal.damage());
        wal.lost().forEach(lost -> print.text("%s %s", acceptLoss ? "Lost" : "Unreadable", lost));
        if (!wal.remedy().isEmpty()) {
            print.text("%s", wal.remedy().replace("--http HOST:PORT", "--http " + nodeOption.http));
            return;
        }
        print.text(
                "%s the records of this slot and of all later slots, and new records reuse their offsets. The slot may have held records of other partitions too.",
                acceptLoss
                        ? "The repair discards"
                        : "Restore the object if you can. Otherwise, --accept-loss discards");
    }
}
