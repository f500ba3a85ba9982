// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.metadata.record.FreshetRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Groups the records of a snapshot into batches that stay below Raft's limit of 8 MiB. Used by one thread. */
public final class SnapshotBatches implements Consumer<ApiMessageAndVersion> {
    private static final int MAX_RECORDS = 64;

    /** Counts only Freshet's records, because Kafka's are small. A larger record gets its own batch. */
    private static final int MAX_BYTES = 2 << 20;

    private final Consumer<List<ApiMessageAndVersion>> sink;
    private final ObjectSerializationCache cache = new ObjectSerializationCache();
    private List<ApiMessageAndVersion> batch = new ArrayList<>();
    private long batchBytes;

    public SnapshotBatches(Consumer<List<ApiMessageAndVersion>> sink) {
        this.sink = sink;
    }

    @Override
    public void accept(ApiMessageAndVersion entry) {
        int sizeBytes = entry.message() instanceof FreshetRecord own ? own.size(cache, entry.version()) : 0;
        if (batchBytes + sizeBytes > MAX_BYTES) {
            flush();
        }
        batch.add(entry);
        batchBytes += sizeBytes;
        if (batch.size() == MAX_RECORDS) {
            flush();
        }
    }

    /** Ends the current batch. Call it after the last record. */
    public void flush() {
        if (!batch.isEmpty()) {
            sink.accept(batch);
            batch = new ArrayList<>();
            batchBytes = 0;
        }
    }
}
