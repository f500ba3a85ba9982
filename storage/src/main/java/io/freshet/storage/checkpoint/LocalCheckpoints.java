// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.storage.StreamMetadata;
import io.freshet.wal.replica.ReplicaDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copies on this node's disk. It discards them by its own copy of the metadata. Thread-safe; only {@link #close} blocks. */
public final class LocalCheckpoints implements CheckpointHolder, AutoCloseable {
    public static final long SWEEP_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(LocalCheckpoints.class);
    /** The last checkpoint of a response may exceed it. The caller requests the others again. */
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private final ReplicaDisk disk;
    private final StreamMetadata metadata;
    private final Executor thread;
    private final Clock clock;
    private final Randomness randomness;
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(10));
    private @Nullable FrameFile file;
    /** Changes whenever frames may have been lost, so that the leaders send them again. */
    private long incarnation;

    private interface Task<T> {
        T run(FrameFile file) throws IOException;
    }

    /** @param thread runs one task at a time, which blocks on the disk. It may reject tasks */
    public LocalCheckpoints(
            ReplicaDisk disk, StreamMetadata metadata, Executor thread, Clock clock, Randomness randomness) {
        this.disk = disk;
        this.metadata = metadata;
        this.thread = thread;
        this.clock = clock;
        this.randomness = randomness;
    }

    /** Responds before the sync, because later requests on the connection wait for the response. */
    @Override
    public CompletableFuture<ByteBuffer> put(ByteBuffer request) {
        CompletableFuture<ByteBuffer> response = submit(open -> open.hasSpaceFor(request.remaining())
                        ? Optional.of(store(open, request))
                        : Optional.<ByteBuffer>empty())
                .thenApply(stored -> stored.orElseThrow(() -> failure("the disk is nearly full")));
        response.thenCompose(done -> submit(LocalCheckpoints::flush));
        return response;
    }

    private ByteBuffer store(FrameFile open, ByteBuffer request) throws IOException {
        List<Frame> frames = Frame.split(request);
        List<Integer> incomplete = open.append(frames);
        frames.stream().map(frame -> frame.key().streamId()).distinct().forEach(id -> prune(open, id));
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES + Integer.BYTES * incomplete.size());
        out.putLong(incarnation);
        incomplete.forEach(out::putInt);
        return out.flip();
    }

    @Override
    public CompletableFuture<ByteBuffer> get(ByteBuffer ends) {
        return submit(open -> {
            List<Frame> frames = new ArrayList<>();
            long sizeBytes = 0;
            for (ByteBuffer in = ends.duplicate();
                    in.remaining() >= 2 * Long.BYTES && sizeBytes < MAX_RESPONSE_BYTES; ) {
                for (Frame frame : open.read(in.getLong(), in.getLong())) {
                    frames.add(frame);
                    sizeBytes += frame.sizeBytes();
                }
            }
            return Frame.join(frames);
        });
    }

    /** Discards the copies that no put has pruned: those of deleted streams, and of streams whose leader uses other nodes. */
    public void sweep() {
        RetryLoop.start(() -> CompletableFuture.supplyAsync(() -> disk.exists(FrameFile.NAME), thread))
                .thenCompose(
                        exists -> exists ? submit(this::pruneAll) : CompletableFuture.completedFuture(List.<Long>of()))
                .thenCompose(unknown -> unknown.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : metadata.catchUp().thenCompose(done -> submit(open -> dropDeleted(open, unknown))));
    }

    /** Returns the streams that the metadata does not show, which may also be new. */
    private List<Long> pruneAll(FrameFile open) throws IOException {
        open.streamIds().forEach(id -> prune(open, id));
        open.flush();
        return open.streamIds().stream().filter(this::isUnknown).toList();
    }

    private void prune(FrameFile open, long streamId) {
        metadata.stream(streamId).ifPresent(state -> open.dropBelow(streamId, state.endOffset()));
    }

    private boolean dropDeleted(FrameFile open, List<Long> streamIds) throws IOException {
        streamIds.stream().filter(this::isUnknown).forEach(id -> open.dropBelow(id, Long.MAX_VALUE));
        return flush(open);
    }

    private boolean isUnknown(long streamId) {
        return metadata.stream(streamId).isEmpty() && !metadata.isKept(streamId);
    }

    private static boolean flush(FrameFile open) throws IOException {
        open.flush();
        return true;
    }

    private <T> CompletableFuture<T> submit(Task<T> task) {
        return RetryLoop.start(() -> CompletableFuture.supplyAsync(() -> run(task), thread));
    }

    private <T> T run(Task<T> task) {
        try {
            FrameFile open = file;
            if (open == null) {
                open = new FrameFile(disk);
                file = open;
                incarnation = randomness.nextLong();
                open.recover();
            }
            return task.run(open);
        } catch (IOException | RuntimeException e) {
            close();
            throw failure(e.toString());
        }
    }

    private FreshetException failure(String reason) {
        String message = "Cannot keep copies of producer state in " + disk + ": " + reason
                + ". They are needed only while the object store is unavailable; check the disk";
        if (warnings.tryAcquire(clock.nanoTime())) {
            LOG.warn(message);
        }
        return new FreshetException(ErrorKind.UNAVAILABLE, message);
    }

    /** Call it after the thread has stopped. */
    @Override
    public void close() {
        FrameFile open = file;
        file = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.debug("Failed to close the copies of checkpoints in {}", disk, e);
        }
    }
}
