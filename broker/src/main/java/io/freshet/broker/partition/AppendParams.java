// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Who appends, and what entitles it to.
 *
 * @param guard what {@link PartitionLog#beginVerification} gave, once the transaction's coordinator has agreed; SENTINEL if
 *     nothing was asked
 * @param transactionVersion of a transaction's marker: decides which epochs end a transaction
 */
public record AppendParams(AppendOrigin origin, VerificationGuard guard, short transactionVersion) {
    /** For clients' records outside of transactions, and inside of one that the partition knows. */
    public static final AppendParams CLIENT = of(AppendOrigin.CLIENT);

    public static final AppendParams COORDINATOR = of(AppendOrigin.COORDINATOR);

    private static AppendParams of(AppendOrigin origin) {
        return new AppendParams(origin, VerificationGuard.SENTINEL, TransactionVersion.TV_UNKNOWN);
    }
}
