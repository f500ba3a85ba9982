// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.BlockHeader;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectInspector;
import io.freshet.storage.inspect.ObjectLayout;
import io.freshet.storage.inspect.ObjectName;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.CRC32C;

/** Verifies every byte of a data object or checkpoint while it is read, and fails with CORRUPT. Other objects are not checked. */
final class BlockChecksums {
    private final String name;
    private final Deque<Part> parts = new ArrayDeque<>();
    private final CRC32C crc = new CRC32C();

    private record Part(long position, long endPosition, int crc) {}

    /** Reads the index, and blocks for that. */
    BlockChecksums(String name, String key, ObjectBytes bytes) {
        this.name = name;
        if (ObjectKeys.objectId(key) < 0 && !key.startsWith(ObjectKeys.CHECKPOINT_PREFIX)) {
            return;
        }
        ObjectLayout layout = new ObjectInspector(bytes, ObjectName.of(key)).layout();
        if (!layout.damages().isEmpty()) {
            throw new FreshetException(ErrorKind.CORRUPT, name + " has a damaged header or index");
        }
        ByteBuffer header = ByteBuffer.allocate(ObjectFormat.BLOCK_HEADER_BYTES);
        for (BlockEntry block : layout.blocks()) {
            BlockHeader.put(header.clear(), block);
            crc.update(header.flip());
            long dataPosition = block.position() + header.limit();
            parts.add(new Part(block.position(), dataPosition, (int) crc.getValue()));
            parts.add(new Part(dataPosition, block.endPosition(), block.dataCrc()));
            crc.reset();
        }
        layout.segments().stream()
                .flatMap(segment -> segment.checkpoint().stateBlocks().stream())
                .map(StateBlock.Stored.class::cast)
                .forEach(block -> parts.add(new Part(block.position(), block.endPosition(), block.crc())));
    }

    /** Called for the chunks of the object in order. Each begins at index 0 of its buffer, and at {@code start} of the object. */
    void check(long start, ByteBuffer chunk) {
        long end = start + chunk.limit();
        for (Part part = parts.peek(); part != null && part.position < end; part = parts.peek()) {
            long from = Math.max(start, part.position);
            crc.update(chunk.slice((int) (from - start), (int) (Math.min(end, part.endPosition) - from)));
            if (part.endPosition > end) {
                return;
            }
            if ((int) crc.getValue() != parts.remove().crc) {
                throw new FreshetException(
                        ErrorKind.CORRUPT, name + " has a wrong checksum at position " + part.position);
            }
            crc.reset();
        }
    }
}
