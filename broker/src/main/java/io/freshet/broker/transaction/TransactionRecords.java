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
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * Changes as Kafka writes them. The last epoch before the present one is not among the bytes: it tells a producer's repeated
 * InitProducerId from another's, and is lost when the coordinator changes, as on Kafka.
 *
 * @param level of the cluster's transactions, which decides the version of the records
 */
record TransactionRecords(Supplier<TransactionVersion> level)
        implements Serializer<TransactionChange>, Deserializer<TransactionChange> {
    @Override
    public byte[] serializeKey(TransactionChange change) {
        return TransactionLog.keyToBytes(change.transactionalId());
    }

    @Override
    public byte @Nullable [] serializeValue(TransactionChange change) {
        return change.state() == null ? null : TransactionLog.valueToBytes(change.state(), level.get());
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
