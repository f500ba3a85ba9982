// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectInspector;
import io.freshet.storage.inspect.ObjectName;
import io.freshet.storage.rebuild.RebuiltLog;
import io.freshet.storage.rebuild.RebuiltLog.Chunk;
import java.util.ArrayList;
import java.util.List;

/** Converts the chunks of a log into rows of its manifest. A chunk that is part of a segment is measured batch by batch. */
final class ChunkRows {
    private final OpenStore store;
    private final BucketContent bucket;
    private final RebuiltLog log;

    ChunkRows(OpenStore store, BucketContent bucket, RebuiltLog log) {
        this.store = store;
        this.bucket = bucket;
        this.log = log;
    }

    List<StreamSegment> rows() {
        List<StreamSegment> rows = new ArrayList<>();
        for (Chunk chunk : log.chunks()) {
            rows.add(chunk.isWhole() ? chunk.source().segment() : measured(chunk));
        }
        return rows;
    }

    private StreamSegment measured(Chunk chunk) {
        long objectId = chunk.source().segment().objectId();
        ObjectBytes bytes = store.bytes(ObjectKeys.dataKey(objectId), bucket.sizeBytes(objectId));
        ObjectInspector inspector = new ObjectInspector(bytes, new ObjectName.OfData(objectId));
        long[] measures = {0, Long.MAX_VALUE, -1};
        List<BlockEntry> blocks = inspector.layout().blocks();
        for (int i = 0; i < blocks.size(); i++) {
            BlockEntry block = blocks.get(i);
            boolean isTouched = block.streamId() == log.streamId()
                    && block.endOffset() > chunk.startOffset()
                    && block.baseOffset() < chunk.endOffset();
            if (isTouched) {
                inspector.checkBlock(objectId, i, block, (number, batch) -> {
                    if (batch.endOffset() > chunk.startOffset() && batch.baseOffset() < chunk.endOffset()) {
                        measures[0] += batch.sizeBytes();
                        measures[1] = Math.min(measures[1], batch.baseTimestampMs());
                        measures[2] = Math.max(measures[2], batch.maxTimestampMs());
                    }
                });
            }
        }
        long minTimestampMs = measures[1] == Long.MAX_VALUE ? -1 : measures[1];
        return new StreamSegment(
                log.streamId(),
                chunk.startOffset(),
                chunk.endOffset(),
                objectId,
                measures[0],
                minTimestampMs,
                measures[2]);
    }
}
