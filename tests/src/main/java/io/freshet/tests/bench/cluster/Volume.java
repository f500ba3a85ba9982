// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;

/** Controls the disk that {@code tests/bench/volume.c} simulates for a node, through shared memory. It starts without a limit. */
public final class Volume {
    private static final Duration SYNC = Duration.ofMillis(1);

    /** The fields of the structure in {@code volume.c}. */
    private final LongBuffer fields;

    /** Call before the node starts. */
    public Volume(ServerProcess node) throws IOException {
        try (FileChannel file = FileChannel.open(node.directory().resolve("volume"), CREATE, READ, WRITE)) {
            fields = file.map(FileChannel.MapMode.READ_WRITE, 0, 5 * Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
        limit(Long.MAX_VALUE);
        delaySyncs(Duration.ZERO);
    }

    void limit(long bytesPerSecond) {
        fields.put(0, bytesPerSecond);
    }

    public void delaySyncs(Duration delay) {
        fields.put(1, SYNC.plus(delay).toNanos());
    }

    /** Extends the volume to all of the node's data, including its metadata log. */
    public void includeAllFiles() {
        fields.put(3, 1);
    }

    /** A full volume also rejects overwrites. */
    public void setFull(boolean isFull) {
        fields.put(4, isFull ? 1 : 0);
    }

    long writtenBytes() {
        return fields.get(2);
    }
}
