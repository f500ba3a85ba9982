// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;

/** Which WAL: one registration of one broker. */
record WalKey(int brokerId, long brokerEpoch) {
    static WalKey of(WalState wal) {
        return new WalKey(wal.brokerId(), wal.brokerEpoch());
    }

    long registration() {
        return WalEpochs.registration(brokerEpoch);
    }

    @Override
    public String toString() {
        return "the " + WalEpochs.describe(brokerId, brokerEpoch);
    }
}
