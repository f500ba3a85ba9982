// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** What one produce request has for one partition. */
public record ProducePart(TopicProduceData topic, PartitionProduceData partition) {
    private record Key(String topic, Uuid topicId, int partition) {}

    /**
     * Splits a request into parts. As in Kafka, only the last entry of a duplicate partition is used, because the response has one entry
     * per partition.
     */
    public static Collection<ProducePart> of(ProduceRequestData data) {
        List<ProducePart> all = new ArrayList<>();
        for (TopicProduceData topic : data.topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                all.add(new ProducePart(topic, partition));
            }
        }
        if (all.size() <= 1) {
            return all;
        }
        Map<Key, ProducePart> last = new LinkedHashMap<>();
        for (ProducePart part : all) {
            last.put(new Key(part.topic.name(), part.topic.topicId(), part.partition.index()), part);
        }
        return last.values();
    }

    /** Whether the batch is from an idempotent or transactional producer. */
    public boolean hasProducerId() {
        RecordBatch batch = firstBatch();
        return batch != null && batch.hasProducerId();
    }

    /** Returns null if there is no valid batch header; the append reports that. It also rejects any further batch. */
    @Nullable
    RecordBatch firstBatch() {
        if (!(partition.records() instanceof MemoryRecords records)) {
            return null;
        }
        try {
            Iterator<MutableRecordBatch> batches = records.batches().iterator();
            RecordBatch batch = batches.hasNext() ? batches.next() : null;
            return batch != null && batch.sizeInBytes() >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD ? batch : null;
        } catch (RuntimeException e) {
            return null;
        }
    }
}
