// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.objectstore.ChunkSource;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.format.ObjectEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The bytes of a new object, produced while it is written: the blocks of the inputs pass through the encoder, which joins small
 * ones, and are followed by their state blocks. Runs on the executor; steps follow one another.
 */
final class RewrittenChunks implements ChunkSource {
    /** How much is encoded in one step, and how much the store sends in one request. */
    record Sizes(int chunkBytes, int partBytes) {}

    private final Rewrite rewrite;
    private final BatchTransform transform;
    private final ObjectEncoder encoder;
    private final InputBlocks inputs;
    private final Runnable requireGoingOn;
    private final Executor executor;
    private final Sizes sizes;
    private final List<SegmentCheckpoint> checkpoints = new ArrayList<>();
    private int group;
    private boolean isBegun;
    private List<StreamSegment> segments = List.of();

    /**
     * @param transform what becomes of the batches
     * @param requireGoingOn throws when the work must stop
     */
    RewrittenChunks(
            Rewrite rewrite,
            BatchTransform transform,
            ObjectEncoder encoder,
            InputBlocks inputs,
            Runnable requireGoingOn,
            Executor executor,
            Sizes sizes) {
        this.rewrite = rewrite;
        this.transform = transform;
        this.encoder = encoder;
        this.inputs = inputs;
        this.requireGoingOn = requireGoingOn;
        this.executor = executor;
        this.sizes = sizes;
    }

    /** The segments of the new object; available only after the last chunk has been returned. */
    List<StreamSegment> segments() {
        return segments;
    }

    long sizeBytes() {
        return encoder.sizeBytes();
    }

    @Override
    public int partBytes() {
        return sizes.partBytes;
    }

    @Override
    public CompletableFuture<List<ByteBuffer>> next() {
        return CompletableFuture.completedFuture(null).thenComposeAsync(nothing -> fill(), executor);
    }

    private CompletableFuture<List<ByteBuffer>> fill() {
        requireGoingOn.run();
        while (encoder.pendingBytes() < sizes.chunkBytes && !inputs.isFinished()) {
            if (!inputs.isReady()) {
                return inputs.advance().thenComposeAsync(nothing -> fill(), executor);
            }
            step(rewrite.groups().get(group));
        }
        if (encoder.pendingBytes() < sizes.chunkBytes && segments.isEmpty()) {
            List<StateBlock> stateBlocks = encoder.nextStateBlocks(sizes.chunkBytes);
            if (!stateBlocks.isEmpty()) {
                return inputs.loadStateBlocks(stateBlocks)
                        .thenAccept(encoder::addStateBlocks)
                        .thenComposeAsync(nothing -> fill(), executor);
            }
            segments = encoder.complete();
        }
        return CompletableFuture.completedFuture(packed(encoder.drain()));
    }

    /** One copy: slices would keep the windows that they were cut from in memory for as long as the store holds them. */
    private static List<ByteBuffer> packed(List<ByteBuffer> slices) {
        if (slices.isEmpty()) {
            return slices;
        }
        ByteBuffer chunk = ByteBuffer.allocate(Math.toIntExact(ChunkSource.sizeBytes(slices)));
        slices.forEach(slice -> chunk.put(slice.duplicate()));
        return List.of(chunk.flip());
    }

    private void step(SegmentGroup filling) {
        if (!isBegun) {
            encoder.begin(filling.streamId(), filling.startOffset(), filling.endOffset());
            isBegun = true;
        }
        if (!inputs.isSegmentFinished()) {
            inputs.takeBlock(batches -> encoder.addBatches(transform.apply(batches)));
            return;
        }
        checkpoints.add(inputs.finishSegment());
        if (checkpoints.size() < filling.inputs().size()) {
            return;
        }
        encoder.end(transform.checkpoint(Checkpoints.merged(checkpoints)));
        checkpoints.clear();
        isBegun = false;
        group++;
    }

    /** Fails unless the new object covers what its inputs covered. */
    void check() {
        Optional<String> fault = fault();
        if (fault.isPresent()) {
            throw new FreshetException(
                    io.freshet.common.ErrorKind.INTERNAL, "A rewritten object is invalid: " + fault.get());
        }
    }

    private Optional<String> fault() {
        if (segments.size() != rewrite.groups().size()) {
            return Optional.of("it has " + segments.size() + " segments for "
                    + rewrite.groups().size() + " groups");
        }
        for (int i = 0; i < segments.size(); i++) {
            SegmentGroup from = rewrite.groups().get(i);
            StreamSegment created = segments.get(i);
            boolean isSame = created.streamId() == from.streamId()
                    && created.startOffset() == from.startOffset()
                    && created.endOffset() == from.endOffset()
                    && (transform.changesBatches() || created.sizeBytes() == from.sizeBytes());
            if (!isSame) {
                return Optional.of(created + " does not match its input " + from);
            }
        }
        return Optional.empty();
    }
}
