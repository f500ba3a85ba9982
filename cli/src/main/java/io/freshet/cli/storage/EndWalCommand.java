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
            "Ends the S3 WAL of a dead broker at a slot that the bucket has lost and nobody can restore.",
            "The records of that slot and of all slots behind it are given up. Exit code 1 if nothing was written."
        },
        mixinStandardHelpOptions = true)
final class EndWalCommand implements Callable<Integer> {
    @Mixin
    Printing print;

    @Mixin
    StoreOption storeOption;

    @Parameters(index = "0", paramLabel = "SLOT", description = "Key of the lost slot (wal/…), as the log names it.")
    String slot;

    @Option(names = "--accept-loss", description = "Does it. Without it, the command tells what would be given up.")
    boolean acceptLoss;

    @SuppressWarnings("NullAway.Init")
    EndWalCommand() {}

    /** For {@code --output json}. */
    private record Report(String slot, long slotsBehind, boolean isEnded) {}

    @Override
    public Integer call() {
        ObjectKeys.Slot key = ObjectKeys.slot(slot)
                .orElseThrow(
                        () -> new FreshetException(
                                ErrorKind.INVALID,
                                "'" + slot
                                        + "' is no key of a WAL slot; take it from the broker's log (wal/<broker>/<epoch>/<slot>)"));
        try (OpenStore store = OpenStore.open(storeOption.required())) {
            MissingSlot missing = MissingSlot.find(store, key);
            long behind = missing.laterSlots();
            boolean isEnded = acceptLoss && missing.endWal();
            if (isEnded) {
                print.text(
                        "%s: the WAL ends here; %d slots behind it are given up. Brokers go on by themselves",
                        slot, behind);
            } else {
                print.text(
                        "%s is missing, and %d slots lie behind it. Nothing was written: restore the object, or repeat"
                                + " with --accept-loss to give up its records and theirs",
                        slot, behind);
            }
            print.json(new Report(slot, behind, isEnded));
            return isEnded ? 0 : 1;
        }
    }
}
