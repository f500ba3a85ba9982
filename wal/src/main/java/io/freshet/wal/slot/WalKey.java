// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;

/** Which WAL: one registration of one broker. */
public record WalKey(int brokerId, long brokerEpoch) {
    public static WalKey of(WalState wal) {
        return new WalKey(wal.brokerId(), wal.brokerEpoch());
    }

    /** For messages, with the kind of the WAL. */
    public static String nameOf(WalState wal) {
        return "the " + wal.describe();
    }

    public long registration() {
        return WalEpochs.registration(brokerEpoch);
    }

    @Override
    public String toString() {
        return "the WAL of broker " + brokerId + " epoch " + registration();
    }
}
