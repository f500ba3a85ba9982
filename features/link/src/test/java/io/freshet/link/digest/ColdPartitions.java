// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

import io.freshet.broker.fake.BatchLog;
import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLog.Appended;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.link.digest.SourceBroker.Fetched;
import io.freshet.link.digest.SourceBroker.Offset;
import io.freshet.link.digest.SourceBroker.Position;
import io.freshet.link.digest.SourceBroker.Producers;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/** A source and local logs with the same one record in each partition. No local read completes until all of them have begun. */
public final class ColdPartitions implements SourceBroker {
    public final List<PartitionLog> logs = new ArrayList<>();

    private final MutableRecordBatch batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))
            .batches()
            .iterator()
            .next();
    private final CompletableFuture<Boolean> allBegun = new CompletableFuture<>();
    private int reads;

    public ColdPartitions(int count) {
        for (int i = 0; i < count; i++) {
            logs.add(new Log(i));
        }
    }

    void failReads(RuntimeException error) {
        allBegun.completeExceptionally(error);
    }

    @Override
    public Map<TopicPartition, Offset> offsets(Collection<TopicPartition> partitions, Position position) {
        Offset offset = new Offset(Errors.NONE, position == Position.START ? 0 : 1);
        return partitions.stream().collect(Collectors.toMap(id -> id, id -> offset));
    }

    @Override
    public Map<TopicPartition, Fetched> fetch(Map<TopicPartition, Long> offsets, int bytesPerPartition) {
        Fetched fetched = new Fetched(Errors.NONE, List.of(batch), 1);
        return offsets.keySet().stream().collect(Collectors.toMap(id -> id, id -> fetched));
    }

    @Override
    public Map<TopicPartition, Producers> producers(Collection<TopicPartition> partitions) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<TopicPartition, Offset> produce(
            @Nullable String transactionalId, Map<TopicPartition, MemoryRecords> batches) {
        throw new UnsupportedOperationException();
    }

    private final class Log extends BatchLog {
        Log(int partition) {
            super(new TopicIdPartition(Uuid.ONE_UUID, partition, "orders"));
            add(batch);
            advanceTo(1);
        }

        @Override
        public CompletableFuture<StreamRead> read(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
            if (++reads == logs.size()) {
                allBegun.complete(true);
            }
            return allBegun.thenApply(begun -> readNow(offset, maxBytes, maxOffset, minOneBatch));
        }

        @Override
        public Appended append(MemoryRecords records, SharedBytes memory, AppendParams params) {
            throw new UnsupportedOperationException();
        }

        @Override
        public VerificationGuard beginVerification(long id, short epoch, int sequence, boolean addsPartitions) {
            throw new UnsupportedOperationException();
        }
    }
}
