// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.common.runtime.Serializer;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionLog.TxnRecord;
import org.apache.kafka.coordinator.transaction.TransactionLog.TxnTombstone;
import org.apache.kafka.coordinator.transaction.TransactionLog.UnknownKeyVersion;
import org.apache.kafka.coordinator.transaction.TransactionLog.UnknownValueVersion;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * Serializes changes in Kafka's format. The previous producer epoch, which distinguishes a retried InitProducerId from another producer's,
 * is not stored. As in Kafka, it is lost when the coordinator changes.
 *
 * @param level the cluster's transaction version, which determines the record version
 */
record TransactionRecords(Supplier<TransactionVersion> level)
        implements Serializer<TransactionChange>, Deserializer<TransactionChange> {
    @Override
    public byte[] serializeKey(TransactionChange change) {
        return TransactionLog.keyToBytes(change.transactionalId());
    }

    @Override
    public byte @Nullable [] serializeValue(TransactionChange change) {
        TxnTransitMetadata state = change.state();
        if (state == null) {
            return null;
        }
        // After a downgrade to level 0, a state can still have a client version, which records of version 0 cannot
        // hold.
        TransactionVersion clientVersion = state.clientTransactionVersion();
        return TransactionLog.valueToBytes(
                state, clientVersion == TransactionVersion.TV_0 ? level.get() : clientVersion);
    }

    @Override
    public TransactionChange deserialize(ByteBuffer key, @Nullable ByteBuffer value) {
        TransactionLog.ReadResult read = TransactionLog.read(key, value);
        if (read instanceof TxnRecord known) {
            return new TransactionChange(known.transactionId(), known.metadata().prepareNoTransit());
        }
        if (read instanceof TxnTombstone forgotten) {
            return new TransactionChange(forgotten.transactionId(), null);
        }
        if (read instanceof UnknownKeyVersion unknown) {
            throw new UnknownRecordTypeException(unknown.version());
        }
        throw new FreshetException(
                ErrorKind.CORRUPT,
                "A transaction state record has version " + ((UnknownValueVersion) read).version()
                        + ", which this version of Freshet does not support. Restart with the newer version.");
    }
}
