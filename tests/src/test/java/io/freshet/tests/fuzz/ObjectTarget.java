// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import io.freshet.broker.partition.ProducerSnapshotAccess;
import io.freshet.broker.partition.ProducerStateBytes;
import io.freshet.common.ErrorKind;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import io.freshet.storage.inspect.BatchVisitor;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectInspector;
import io.freshet.storage.inspect.ObjectLayout;
import io.freshet.storage.inspect.ObjectName;
import io.freshet.storage.tail.BatchSlices;
import java.nio.ByteBuffer;
import java.util.List;

/** A data object as brokers and fsck read it: footer, index, trailers, producer state and batch headers. */
final class ObjectTarget implements FuzzTarget {
    private static final long ID = 7;

    @Override
    public List<byte[]> seeds() {
        return List.of(
                object(1, List.of()),
                object(3, List.of()),
                object(2, List.of(new StateBlock.Loaded(0, 2, ProducerSnapshotAccess.sample(0)))));
    }

    private static byte[] object(int streams, List<StateBlock> stateBlocks) {
        ObjectEncoder encoder = new ObjectEncoder(ID, 1, ObjectFormat.MIN_BLOCK_TARGET_BYTES);
        for (int stream = 0; stream < streams; stream++) {
            encoder.begin(stream, 0, 2);
            encoder.addBatches(Samples.batch(0));
            encoder.addBatches(Samples.batch(1));
            encoder.end(new SegmentCheckpoint(
                    2,
                    List.of(new EpochStart(1, 0)),
                    ProducerSnapshotAccess.sample(stream),
                    List.of(new AbortedTransaction(1, 0, 1, 2)),
                    stateBlocks));
        }
        return Samples.concatenate(encoder.finish().body());
    }

    @Override
    public boolean accepts(byte[] input) {
        ByteBuffer object = ByteBuffer.wrap(input);
        Checksums.repairObject(object);
        inspect(object, new ObjectName.OfData(ID));
        return FuzzTarget.succeeds(() -> read(object), ErrorKind.CORRUPT);
    }

    private static void read(ByteBuffer object) {
        ObjectIndex index = ObjectIndex.verify(ID, object);
        for (SegmentTrailer trailer : index.segments()) {
            long offset = trailer.segment().endOffset() - 1;
            index.blockAt(index.segment(trailer.segment().streamId(), offset).orElseThrow(), offset);
            byte[] producers = trailer.checkpoint().producerState();
            FuzzTarget.succeeds(() -> ProducerStateBytes.maxProducerId(producers), ErrorKind.CORRUPT);
            ProducerSnapshotAccess.load(producers);
        }
        for (BlockEntry block : index.blocks()) {
            walk(
                    object.slice((int) block.position() + ObjectFormat.BLOCK_HEADER_BYTES, block.dataBytes()),
                    block.endOffset());
        }
    }

    /** Each walk runs even if another one fails. */
    static void walk(ByteBuffer batches, long endOffset) {
        List.<Runnable>of(
                        () -> BatchSlices.forEach(batches, endOffset - 1, batch -> {}),
                        () -> BatchSlices.endPosition(batches, 0, batches.limit(), endOffset, true),
                        () -> BatchSlices.lastEndOffset(batches, 0, batches.limit()),
                        () -> BatchSlices.batchAtOrAfterTimestamp(batches, 0, endOffset, Long.MAX_VALUE),
                        () -> BatchSlices.maxTimestampMs(batches))
                .forEach(walk -> FuzzTarget.succeeds(walk, ErrorKind.CORRUPT));
    }

    /** The inspector reports damage, and never fails. */
    static void inspect(ByteBuffer object, ObjectName name) {
        ObjectInspector inspector = new ObjectInspector(new InMemory(object), name);
        ObjectLayout layout = inspector.layout();
        layout.blocks().forEach(block -> inspector.checkBlock(layout.objectId(), 0, block, BatchVisitor.NONE));
        inspector.checkStateBlocks(layout.segments());
    }

    private record InMemory(ByteBuffer object) implements ObjectBytes {
        @Override
        public long sizeBytes() {
            return object.limit();
        }

        @Override
        public ByteBuffer read(long position, int length) {
            return object.slice(Math.toIntExact(position), length);
        }
    }
}
