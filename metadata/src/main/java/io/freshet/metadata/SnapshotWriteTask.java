// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.log.SnapshotBatches;
import io.freshet.metadata.state.ClusterState.FrozenState;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.SnapshotWriter;

/** Writes one frozen state as a snapshot. On the snapshot thread. */
final class SnapshotWriteTask {
    /** Of a record in its batch, generously. */
    private static final int FRAME_BYTES = 32;

    private SnapshotWriteTask() {}

    /** Returns whether there was something to write. The snapshot counts once it is complete on the disk. */
    static boolean write(MetadataLog log, FrozenState state) {
        MetadataProvenance provenance = state.image().provenance();
        Optional<SnapshotWriter<ApiMessageAndVersion>> writer =
                log.createSnapshot(provenance.snapshotId(), provenance.lastContainedLogTimeMs());
        if (writer.isEmpty()) {
            return false;
        }
        try (SnapshotWriter<ApiMessageAndVersion> out = writer.get()) {
            SnapshotBatches batches = new SnapshotBatches(out::append);
            boolean isLimited = FreshetVersion.of(state.image()) < FreshetVersion.SCALE;
            SnapshotRecords.forEach(
                    state, isLimited ? new Limit(MetadataLog.KAFKA_MAX_SNAPSHOT_BYTES, batches) : batches);
            batches.flush();
            state.syncTables(); // before the snapshot lets the log forget what led to it
            out.freeze();
        }
        return true;
    }

    /** Abandons a snapshot that earlier releases could not read; the one before it stays, with the log since then. */
    static final class Limit implements Consumer<ApiMessageAndVersion> {
        private final long maxBytes;
        private final Consumer<ApiMessageAndVersion> sink;
        private long sizeBytes;

        Limit(long maxBytes, Consumer<ApiMessageAndVersion> sink) {
            this.maxBytes = maxBytes;
            this.sink = sink;
        }

        @Override
        public void accept(ApiMessageAndVersion entry) {
            sizeBytes += FRAME_BYTES + entry.message().size(new ObjectSerializationCache(), entry.version());
            if (sizeBytes > maxBytes) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "The metadata snapshot would exceed " + maxBytes
                                + " bytes, which earlier releases cannot read, so the log is retained and keeps growing. Upgrade"
                                + " all nodes, then raise " + FreshetVersion.FEATURE_NAME + " to "
                                + FreshetVersion.SCALE);
            }
            sink.accept(entry);
        }
    }
}
