// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.WalEnding;
import io.freshet.recovery.WalStoreOptions;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code freshet storage end-wal [SLOT]}: discards the records of a slot (a WAL object) that the bucket has lost, and all later records. It
 * writes a fence or an end marker that any broker finds when it takes over the WAL, so no broker needs to be notified or restarted.
 */
@Command(
        name = "end-wal",
        description = {
            "Ends the replicated, S3 or express WAL of a failed broker at a slot (a WAL object) that is lost or damaged, or whose stores cannot be restored.",
            "The records in that slot and in all later slots are discarded. Exits with code 1 if nothing was written.",
            "Without SLOT, it applies to all blocked WALs, also while no broker is ready. That needs --http, and exits with code 1 while a WAL needs an operator."
        },
        mixinStandardHelpOptions = true)
final class EndWalCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    StoreOption storeOption;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SLOT",
            description = "The key of the missing slot (wal/…), as shown in the broker log.")
    @Nullable
    String slot;

    @Option(
            names = "--accept-loss",
            description =
                    "Confirm the data loss. Without this option, the command only reports what would be discarded.")
    boolean acceptLoss;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description =
                    "The HTTP listener of a running or starting broker, which confirms that the WAL's owner has failed and that the WAL is not sealed.")
    @Nullable
    String http;

    @Mixin
    HttpAuthenticationOptions authentication;

    @Option(
            names = "--assume-stopped",
            description =
                    "End a replicated or express WAL even if its stores show no reason why brokers cannot take it over.")
    boolean assumeStopped;

    @Mixin
    WalStoreOption walStores;

    @SuppressWarnings("NullAway.Init")
    EndWalCommand() {}

    @Override
    public Integer call() {
        return slot == null ? endAll() : end(slot);
    }

    private int endAll() {
        if (http == null || assumeStopped || !walStores.options().equals(WalStoreOptions.RECORDED)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    http == null
                            ? "Specify --http HOST:PORT of a running or starting broker to list all blocked WALs, or the key of a slot"
                            : "--assume-stopped, --wal-store and --take-over-wal-stores apply to one WAL; specify the key of its slot");
        }
        BlockedWalListing.Report report =
                new BlockedWalListing(new NodeClient(http, authentication), storeOption, print).run(acceptLoss);
        print.json(report);
        return report.resolved() ? 0 : 1;
    }

    private int end(String slot) {
        ObjectKeys.Slot key = ObjectKeys.slot(slot)
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INVALID,
                        "'" + slot + "' is not the key of a WAL slot; use the key from the broker log"
                                + " (wal/<broker>/<epoch>/<slot>)"));
        WalEnding.Options options = new WalEnding.Options(
                acceptLoss,
                assumeStopped,
                walStores.options(),
                Optional.ofNullable(http).map(address -> new NodeClient(address, authentication)),
                () -> Threads.pause(WalEnding.WATCH));
        try (OpenStore store = OpenStore.open(storeOption.required())) {
            WalEnding.Report report = WalEnding.run(store, key, options);
            describe(report);
            print.json(report);
            return report.isEnded() ? 0 : 1;
        }
    }

    private void describe(WalEnding.Report report) {
        if (report.slotsKept() > 0) {
            print.text(
                    "%d slots are readable, and %s in the cluster's object store",
                    report.slotsKept(), report.isEnded() ? "are now kept" : "would be kept");
        }
        report.losses().forEach(loss -> print.text("%s: %s", report.isEnded() ? "Lost" : "Would be lost", loss));
        if (report.isReplicated()) {
            print.text(
                    report.isEnded()
                            ? "%s: the loss is accepted. Brokers end the WAL when two intact replicas have responded, or when the node of each replica has responded"
                                    + " or was removed from the cluster. To see what they wait for, run bin/freshet storage end-wal --http %s"
                            : "%s: nothing was written. Retry with --accept-loss, or list all blocked WALs with bin/freshet storage end-wal --http %s",
                    report.slot(),
                    http == null ? "HOST:PORT" : http);
            return;
        }
        if (!report.isEnded()) {
            print.text(
                    "%s is missing or damaged, and %d later slots exist. Nothing was written: restore the object, or retry"
                            + " with --accept-loss to discard the records in this slot and in the later slots",
                    report.slot(), report.slotsBehind());
            return;
        }
        print.text(
                "%s: the WAL now ends at this slot, and %d later slots are discarded. Brokers resume recovery automatically, which can take a minute",
                report.slot(), report.slotsBehind());
        if (http == null && !report.losses().isEmpty()) {
            print.text(
                    "If brokers keep reporting a missing slot, the WAL was already sealed. Then restore the slot, delete the topics"
                            + " that stay offline, or run bin/freshet storage fsck --rebuild --accept-loss");
        }
    }
}
