// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.broker.partition.RestoredEnd;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.recovery.OpenStore;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Copies segments to new objects, as segments of other streams. It reads only their own blocks, and verifies them. Thread-safe. */
public record SegmentCopier(List<OpenStore> sources, OpenStore target, Path scratch) {
    /** @param isLast whether the new stream ends with this segment */
    public record Copy(StreamSegment source, long streamId, boolean isLast) {}

    /**
     * Writes one object, and returns its segments.
     *
     * @throws FreshetException CORRUPT if a segment is missing or damaged
     */
    public List<StreamSegment> write(long objectId, List<Copy> copies) {
        Remains remains = new Remains(sources);
        ObjectEncoder encoder = new ObjectEncoder(objectId, 0, ObjectFormat.DEFAULT_BLOCK_TARGET_BYTES);
        return ObjectFile.upload(
                target,
                scratch,
                objectId,
                encoder,
                drain -> copies.forEach(copy -> encode(remains, copy, encoder, drain)));
    }

    private static void encode(Remains remains, Copy copy, ObjectEncoder encoder, Runnable drain) {
        StreamSegment row = copy.source;
        SegmentCheckpoint checkpoint = remains.checkpoint(row).orElseThrow(() -> damaged(row));
        // Only the last segment's producers are ever loaded, so the others need no state blocks.
        RestoredEnd end = copy.isLast
                ? RestoredEnd.of(checkpoint, row.endOffset(), Clock.system())
                : new RestoredEnd(List.of(), checkpoint.withStateBlocks(List.of()));
        encoder.begin(
                copy.streamId,
                row.startOffset(),
                row.endOffset() + end.markers().size());
        remains.read(
                row,
                (batch, bytes) -> {
                    encoder.addBatches(bytes);
                    drain.run();
                },
                gap -> {
                    throw damaged(row);
                });
        end.markers().forEach(encoder::addBatches);
        encoder.end(end.checkpoint());
    }

    /** Whether {@link #write} would succeed. Reads the whole segment. */
    public boolean isIntact(StreamSegment row) {
        Remains remains = new Remains(sources);
        List<OffsetRange> gaps = new ArrayList<>();
        remains.read(row, (batch, bytes) -> {}, gaps::add);
        return gaps.isEmpty() && remains.checkpoint(row).isPresent();
    }

    private static FreshetException damaged(StreamSegment row) {
        return new FreshetException(
                ErrorKind.CORRUPT,
                "Object " + ObjectKeys.dataKey(row.objectId()) + " became unreadable during the copy; retry");
    }
}
