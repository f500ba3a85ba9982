// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Writes a mirror without a cluster. The format is private to this package. */
public final class GeneratedMirror {
    private final MirrorStore store;
    private final String clusterId;
    private SnapshotRef snapshot = SnapshotRef.NONE;
    private long endOffset = 1000;

    public GeneratedMirror(MirrorStore store, String clusterId) {
        this.store = store;
        this.clusterId = clusterId;
        store.create(MirrorKeys.CLUSTER, List.of(ByteBuffer.wrap(MirrorReader.clusterObject(clusterId))))
                .join();
    }

    /** Returns the key of the segment. */
    public String append(long timeMs, List<ApiMessage> records) {
        String key = MirrorKeys.segment(clusterId, endOffset++);
        write(key, Kind.RECORDS, endOffset - 1, timeMs, records);
        return key;
    }

    /** Replaces all segments. The snapshot takes effect with the next one. */
    public void snapshot(List<List<ApiMessage>> parts) {
        store.list(MirrorKeys.logPrefix(clusterId)).thenCompose(store::delete).join();
        snapshot = new SnapshotRef(endOffset, Uuid.ONE_UUID);
        String key = MirrorKeys.snapshot(clusterId, snapshot);
        for (int part = 0; part < parts.size(); part++) {
            write(MirrorKeys.snapshotPart(key, part), Kind.SNAPSHOT, 0, 0, parts.get(part));
        }
        write(key, Kind.SNAPSHOT_END, parts.size(), 0, List.of());
    }

    private void write(String key, Kind kind, long baseOffset, long timeMs, List<ApiMessage> records) {
        MirrorRecords run = new MirrorRecords(
                baseOffset,
                baseOffset,
                1,
                timeMs,
                records.stream()
                        .map(record -> new ApiMessageAndVersion(record, (short) 0))
                        .toList());
        Header header = new Header(kind, baseOffset, endOffset, 1, timeMs, Uuid.ONE_UUID, snapshot);
        store.create(key, MirrorObject.encode(header, List.of(run.encode()))).join();
    }
}
