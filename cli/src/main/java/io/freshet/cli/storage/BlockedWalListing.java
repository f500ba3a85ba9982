// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.WalRepair;
import io.freshet.recovery.WalRepair.BlockedWal;
import io.freshet.recovery.repair.Repair;
import io.freshet.server.inspect.StorageResponses;
import java.util.List;
import java.util.Map;

/** {@code freshet storage end-wal} without a slot: lists all blocked WALs, and ends them. The broker may still be starting. */
record BlockedWalListing(NodeClient node, StoreOption storeOption, CommandOutput print) {
    /**
     * The fields of the JSON output.
     *
     * @param resolved whether brokers need nothing more from an operator
     */
    record Report(List<BlockedWal> wals, boolean resolved) {}

    Report run(boolean acceptsLoss) {
        StorageResponses.Overview overview = node.overview();
        try (OpenStore store = OpenStore.open(storeOption.uriOr(overview.storageUri()))) {
            Repair.requireStoreOf(overview.clusterId(), store);
            WalRepair repair = new WalRepair(node, store, () -> node.hasStarted() ? node.partitionNames() : Map.of());
            List<BlockedWal> wals = repair.find();
            long remaining = 0;
            for (BlockedWal wal : wals) {
                print.text("%s: %s", wal.slot(), wal.damage());
                remaining += resolve(repair, wal, acceptsLoss) ? 0 : 1;
            }
            summarize(wals, remaining, acceptsLoss);
            return new Report(wals, remaining == 0);
        }
    }

    /** Returns whether brokers now end the WAL without further help. */
    private boolean resolve(WalRepair repair, BlockedWal wal, boolean acceptsLoss) {
        if (!wal.needsConsent() && wal.replicas() == null) {
            print.text("  %s.", wal.remedy());
            return false;
        }
        WalRepair.Replicas replicas = wal.replicas();
        String loss = acceptsLoss || !wal.needsConsent() ? "Accepted loss" : "Would be lost";
        print.text(
                "  %s: %s.",
                loss, replicas == null ? "the records in this slot and in all later slots" : replicas.loss());
        wal.lost().forEach(lost -> print.text("  %s: %s", loss, lost));
        boolean isAccepted = !wal.needsConsent() || (acceptsLoss && accept(repair, wal));
        if (replicas != null && !replicas.awaited().isEmpty()) {
            print.text("  Brokers wait even if the loss is accepted. %s.", replicas.awaited());
            return false;
        }
        return isAccepted;
    }

    /** A failure must not keep the other WALs blocked. */
    private boolean accept(WalRepair repair, BlockedWal wal) {
        try {
            if (repair.acceptLoss(wal)) {
                return true;
            }
            print.text("  The WAL was not ended, because the slot has reappeared.");
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INTERNAL) {
                throw e;
            }
            print.text("  The WAL was not ended: %s.", String.valueOf(e.getMessage()));
        }
        return false;
    }

    private void summarize(List<BlockedWal> wals, long remaining, boolean acceptsLoss) {
        if (wals.isEmpty()) {
            print.text("No WAL is blocked. The WAL of a failed broker is checked only after its session has expired.");
        } else if (remaining == 0) {
            print.text(
                    "Brokers now end these WALs automatically, which can take a minute. Check with bin/freshet status.");
        } else if (!acceptsLoss && wals.stream().anyMatch(BlockedWal::needsConsent)) {
            print.text(
                    "Blocked WALs: %d. Nothing was written. Bring back the disks or objects if you can. Otherwise, retry with --accept-loss.",
                    remaining);
        } else {
            print.text(
                    "Blocked WALs: %d. Follow the steps above. Brokers then end each WAL whose loss is accepted, without another command.",
                    remaining);
        }
    }
}
