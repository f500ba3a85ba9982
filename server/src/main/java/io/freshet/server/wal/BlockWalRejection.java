// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Past;
import io.freshet.wal.block.BlockWalVerdict;
import io.freshet.wal.block.FoundBlockWal;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/** Explains why a broker does not start with the block WAL that it found: the path, what was expected, the risk and the remedies. */
record BlockWalRejection(Path path, LastStart last, Known known, FoundBlockWal found) {
    FreshetException of(BlockWalVerdict verdict) {
        String text = "Broker " + last.brokerId() + " cannot start and has not changed any data: " + what(verdict)
                + (known.mayHoldRecords() ? atStake() : ".") + way(verdict);
        return new FreshetException(ErrorKind.INVALID, text);
    }

    private String what(BlockWalVerdict verdict) {
        return switch (verdict) {
            case MISSING -> "the block WAL that it last used, " + expected() + ", is missing at " + path;
            case OLDER -> "the block WAL at " + path + " is an older copy (" + foundWord() + ") of " + expected();
            case OTHER -> "the block WAL at " + path + " is " + foundWord() + ", not " + expected();
            case FOREIGN ->
                "the block WAL at " + path + " is " + foundWord() + " of broker " + found.brokerId()
                        + (found.clusterId().isEmpty() ? "" : " of cluster " + found.clusterId())
                        + " and does not belong to this broker of cluster "
                        + last.metadata().clusterId() + (known.word().isEmpty() ? "" : ", which used " + expected())
                        + (known.past() == Past.NONE ? ", which has never registered" : "");
            case CONTINUE, FORMAT -> throw new IllegalStateException(verdict + " is not a rejection");
        };
    }

    private String expected() {
        return known.mark() == null ? "the WAL of the previous run (" + known.word() + ")" : known.word();
    }

    private String foundWord() {
        BlockWalMark mark = found.mark();
        return mark == null ? "none" : mark.word();
    }

    private String atStake() {
        return ". " + expected() + " may contain acknowledged records that are not in the object store: "
                + last.atStake() + ". Their end offsets are recorded only in that WAL.";
    }

    private String way(BlockWalVerdict verdict) {
        Set<String> words = new LinkedHashSet<>();
        if (known.mayHoldRecords()) {
            words.add(known.word());
        }
        boolean isKept = verdict == BlockWalVerdict.OLDER && known.mayHoldRecords();
        if (found.mark() != null && !isKept) {
            words.add(foundWord());
        }
        return " Mount the volume, restore the file that this broker last used, or set "
                + FreshetKeys.WAL_PATH + " to its location, and then restart the broker. To permanently discard "
                + (isKept
                        ? "the records that are missing from the copy"
                        : "all records that are stored only in that WAL")
                + ", start the broker with "
                + WalKeys.WAL_BLOCK_ABANDON + "=" + String.join(",", words)
                + " (with freshet up, use --override). The setting has no effect on later restarts";
    }
}
