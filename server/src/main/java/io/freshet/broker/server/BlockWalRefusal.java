// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalVerdict;
import io.freshet.wal.block.FoundBlockWal;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/** Says why a broker does not start with the block WAL that it found: where, what was expected, what is at stake, and the ways out. */
record BlockWalRefusal(Path path, LastStart last, Known known, FoundBlockWal found) {
    FreshetException of(BlockWalVerdict verdict) {
        String text = "Broker " + last.brokerId() + " does not start, and has changed nothing: " + what(verdict)
                + (known.mayHoldRecords() ? atStake() : ".") + way(verdict);
        return new FreshetException(ErrorKind.INVALID, text);
    }

    private String what(BlockWalVerdict verdict) {
        return switch (verdict) {
            case MISSING -> "the block WAL that it used last, " + expected() + ", is missing: there is none at " + path;
            case OLDER -> "the block WAL at " + path + " is an older copy (" + foundWord() + ") of " + expected();
            case OTHER -> "the block WAL at " + path + " is " + foundWord() + ", not " + expected();
            case FOREIGN ->
                "the block WAL at " + path + " is " + foundWord() + " of broker " + found.brokerId()
                        + (found.clusterId().isEmpty() ? "" : " of cluster " + found.clusterId())
                        + ", not this broker's of cluster "
                        + last.metadata().clusterId() + (known.word().isEmpty() ? "" : ", which used " + expected());
            case CONTINUE, FORMAT -> throw new IllegalStateException(verdict + " is no refusal");
        };
    }

    private String expected() {
        return known.mark() == null ? "that of the last start (" + known.word() + ")" : known.word();
    }

    private String foundWord() {
        BlockWalMark mark = found.mark();
        return mark == null ? "none" : mark.word();
    }

    private String atStake() {
        return ". " + expected() + " may hold acknowledged records that no object has: " + last.atStake()
                + "; how far they went only that WAL knows.";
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
        return " Mount the volume or put back the file that this broker used last, or name its place by "
                + FreshetKeys.WAL_PATH + ", and start again. To give up "
                + (isKept ? "what the copy does not have" : "all that is only there") + ", for good, start with "
                + WalKeys.WAL_BLOCK_ABANDON + "=" + String.join(",", words)
                + " (with freshet up: --override); it has no effect later";
    }
}
