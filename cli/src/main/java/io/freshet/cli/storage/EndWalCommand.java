// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.cli.output.Printing;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.MissingSlot;
import io.freshet.recovery.OpenStore;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code freshet storage end-wal SLOT}: gives up the records of a slot that the bucket has lost, and all behind it. It lays a fence into
 * the hole, which every broker that takes the WAL over finds, so that none has to be told or started again.
 */
@Command(
        name = "end-wal",
        description = {
            "Ends the S3 WAL of a failed broker at a slot (a WAL object) that is missing from the bucket and cannot"
                    + " be restored.",
            "The records in that slot and in all later slots are discarded. Exits with code 1 if nothing was written."
        },
        mixinStandardHelpOptions = true)
final class EndWalCommand implements Callable<Integer> {
    @Mixin
    Printing print;

    @Mixin
    StoreOption storeOption;

    @Parameters(
            index = "0",
            paramLabel = "SLOT",
            description = "The key of the missing slot (wal/…), as shown in the broker log.")
    String slot;

    @Option(
            names = "--accept-loss",
            description =
                    "Confirm the data loss. Without this option, the command only reports what would be discarded.")
    boolean acceptLoss;

    @SuppressWarnings("NullAway.Init")
    EndWalCommand() {}

    /** For {@code --output json}. */
    private record Report(String slot, long slotsBehind, boolean isEnded) {}

    @Override
    public Integer call() {
        ObjectKeys.Slot key = ObjectKeys.slot(slot)
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INVALID,
                        "'" + slot + "' is not the key of a WAL slot; use the key from the broker log"
                                + " (wal/<broker>/<epoch>/<slot>)"));
        try (OpenStore store = OpenStore.open(storeOption.required())) {
            MissingSlot missing = MissingSlot.find(store, key);
            long behind = missing.laterSlots();
            boolean isEnded = acceptLoss && missing.endWal();
            if (isEnded) {
                print.text(
                        "%s: the WAL now ends at this slot, and %d later slots are discarded. Brokers resume recovery"
                                + " automatically",
                        slot, behind);
            } else {
                print.text(
                        "%s is missing, and %d later slots exist. Nothing was written: restore the object, or retry"
                                + " with --accept-loss to discard the records in this slot and in the later slots",
                        slot, behind);
            }
            print.json(new Report(slot, behind, isEnded));
            return isEnded ? 0 : 1;
        }
    }
}
