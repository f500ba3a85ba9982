// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.common.stream.LeaderEras;

/**
 * The time during which this broker coordinates one partition of {@code __transaction_state} without interruption. A partition that
 * fails and reopens keeps its leader epoch but starts a new term, so terms are compared by identity.
 */
final class TransactionTerm {
    private final int leaderEpoch;

    TransactionTerm(int leaderEpoch) {
        this.leaderEpoch = leaderEpoch;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Whether an unclean election or a metadata rebuild occurred between two leader epochs of a partition. */
    static boolean isLossBetween(int earlierLeaderEpoch, int laterLeaderEpoch) {
        return LeaderEras.hasNext(earlierLeaderEpoch) && LeaderEras.next(earlierLeaderEpoch) <= laterLeaderEpoch;
    }
}
