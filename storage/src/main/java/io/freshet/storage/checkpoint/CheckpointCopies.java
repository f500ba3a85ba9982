// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StorageParts;
import io.freshet.storage.tail.StreamTail;
import io.freshet.storage.tail.StreamTails;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends the checkpoints of a broker's streams to the nodes, and opens streams with those that other brokers have sent. Nothing waits
 * for a copy to be written. Thread-safe; never blocks.
 */
public final class CheckpointCopies implements AutoCloseable {
    private static final long TICK_MS = 500;

    private final StorageParts parts;
    private final StreamTails tails;
    private final CheckpointNodes nodes;
    private final CheckpointCopy.Writer self;
    private final Map<Long, CopiedSource> sources = new ConcurrentHashMap<>();
    private final Map<Integer, CopySender> senders = new ConcurrentHashMap<>();
    private final Map<Integer, CopyFinder> finders = new ConcurrentHashMap<>();
    private final Scheduler.Cancellable ticks;
    /** As of the last tick, because thousands of streams can open at once. */
    private volatile List<Integer> nodeIds;

    private volatile boolean isClosed;

    public CheckpointCopies(StorageParts parts, StreamTails tails, CheckpointNodes nodes) {
        this.parts = parts;
        this.tails = tails;
        this.nodes = nodes;
        this.self = new CheckpointCopy.Writer(nodes.origin(), parts.brokerEpoch());
        this.nodeIds = nodes.all();
        this.ticks = parts.scheduler().scheduleRepeatedly(TICK_MS, this::tick);
    }

    /** Completes as {@code fromStore} does, or earlier with a node's copy of the checkpoint at the stream's committed end. */
    public CompletableFuture<Optional<SegmentCheckpoint>> orCopy(
            long streamId, long endOffset, CompletableFuture<Optional<SegmentCheckpoint>> fromStore) {
        if (nodeIds.isEmpty() || (fromStore.isDone() && !fromStore.isCompletedExceptionally())) {
            return fromStore;
        }
        long lastObjectId = parts.metadata().segments(streamId, endOffset - 1, 1).stream()
                .filter(segment -> segment.endOffset() == endOffset)
                .mapToLong(StreamSegment::objectId)
                .findFirst()
                .orElse(CheckpointCopy.COMMITTED);
        return new CopySearch(
                        streamId, endOffset, copy -> copy.isValidFor(self, lastObjectId), this::ask, parts.scheduler())
                .run(fromStore);
    }

    private void ask(CopySearch search) {
        for (int nodeId : isClosed ? List.<Integer>of() : nodeIds) {
            finders.computeIfAbsent(nodeId, id -> new CopyFinder(id, nodes, parts.executor()))
                    .find(search);
        }
    }

    /**
     * Activates a tail with a source whose checkpoints are copied.
     *
     * @param opened the checkpoint at the tail's committed end
     */
    public void activate(
            StreamTails.Opening opening,
            int leaderEpoch,
            SegmentCheckpoint.Source owner,
            Optional<SegmentCheckpoint> opened) {
        StreamTail tail = opening.tail();
        CopiedSource source = new CopiedSource(owner, tail, self, opened, copy -> send(copy, true));
        tail.activate(opening.number(), leaderEpoch, source);
        sources.compute(tail.streamId(), (id, other) -> isCurrent(source) ? source : other);
    }

    private boolean isCurrent(CopiedSource source) {
        StreamTail tail = source.tail();
        return tail.equals(tails.get(tail.streamId())) && source.equals(tail.source());
    }

    private void send(CheckpointCopy copy, boolean isNew) {
        senders.values().forEach(sender -> sender.send(copy, isNew));
    }

    private void tick() {
        nodeIds = nodes.all();
        finders.keySet().retainAll(nodeIds);
        sources.forEach((streamId, source) -> {
            if (isCurrent(source)) {
                source.newlyCommitted().ifPresent(copy -> send(copy, false));
            } else {
                sources.remove(streamId, source);
            }
        });
        List<Integer> holders = nodes.holders();
        holders.forEach(
                id -> senders.computeIfAbsent(id, key -> new CopySender(id, nodes, this::all, parts.executor())));
        senders.forEach((id, sender) -> {
            if (holders.contains(id)) {
                sender.tick();
            } else {
                sender.close();
                senders.remove(id);
            }
        });
    }

    private List<CheckpointCopy> all() {
        return sources.values().stream()
                .flatMap(source -> source.copies().stream())
                .toList();
    }

    @Override
    public void close() {
        isClosed = true;
        ticks.cancel();
        senders.values().forEach(CopySender::close);
    }
}
