// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.link.state.Link;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Producers that got their ID from this cluster before a link existed. The source may have assigned the same ID, and no error makes an
 * idempotent producer ask for another one. So their batches get a substitute, which is the same on all brokers and in all phases.
 */
final class EarlierProducers {
    private static final long FIRST_SUBSTITUTE = 1L << 61;
    private static final int PRODUCER_ID_POSITION = 43;
    private static final int ATTRIBUTES_POSITION = 21;

    private EarlierProducers() {}

    static boolean includes(Link link, RecordBatch batch) {
        return batch.hasProducerId() && batch.producerId() < link.localProducerIdsEnd();
    }

    /** Changes the first batch in place. One that is corrupt stays so, and a transaction's ID is known to its coordinator. */
    static void substitute(Link link, MemoryRecords records, RecordBatch first) {
        if (!includes(link, first) || first.isTransactional() || !first.isValid()) {
            return;
        }
        // The source's log may hold substitutes from a link of its own, so each source gets another range.
        long range = (link.sourceClusterId().hashCode() & 0xFFFFFL) << 40;
        ByteBuffer bytes = records.buffer().slice().limit(first.sizeInBytes());
        bytes.putLong(PRODUCER_ID_POSITION, FIRST_SUBSTITUTE + range + first.producerId());
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(ATTRIBUTES_POSITION));
        bytes.putInt(DefaultRecordBatch.CRC_OFFSET, (int) crc.getValue());
    }
}
