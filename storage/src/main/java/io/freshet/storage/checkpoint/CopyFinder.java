// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.checkpoint;

import io.freshet.common.runtime.RetryLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests checkpoints from one holder. Streams that open at the same time share a request. Thread-safe; never blocks. */
final class CopyFinder {
    private static final Logger LOG = LoggerFactory.getLogger(CopyFinder.class);
    private static final int MAX_STREAMS = 1024;

    /** One stream's search. */
    interface Search {
        long streamId();

        long endOffset();

        boolean isDone();

        /** Receives a copy with the stream's ID and end offset, which may still be invalid. */
        void offer(CheckpointCopy copy);
    }

    private final int nodeId;
    private final CheckpointNodes nodes;
    private final Executor executor;
    private final Set<Search> waiting = new LinkedHashSet<>();
    private boolean isRequesting;

    CopyFinder(int nodeId, CheckpointNodes nodes, Executor executor) {
        this.nodeId = nodeId;
        this.nodes = nodes;
        this.executor = executor;
    }

    void find(Search search) {
        synchronized (this) {
            waiting.add(search);
            if (isRequesting) {
                if (waiting.size() % MAX_STREAMS == 0) {
                    waiting.removeIf(Search::isDone);
                }
                return;
            }
            isRequesting = true;
        }
        request();
    }

    private void request() {
        List<Search> searches = take();
        if (searches.isEmpty()) {
            return;
        }
        ByteBuffer ends = ByteBuffer.allocate(2 * Long.BYTES * searches.size());
        searches.forEach(search -> ends.putLong(search.streamId()).putLong(search.endOffset()));
        RetryLoop.start(() -> nodes.of(nodeId).get(ends.flip()))
                .thenAcceptAsync(response -> offer(searches, response), executor)
                .whenComplete((done, error) -> {
                    if (error != null) {
                        LOG.debug("Failed to read checkpoints from node {}", nodeId, error);
                    }
                    request();
                });
    }

    private synchronized List<Search> take() {
        waiting.removeIf(Search::isDone);
        List<Search> searches = waiting.stream().limit(MAX_STREAMS).toList();
        searches.forEach(waiting::remove);
        isRequesting = !searches.isEmpty();
        return searches;
    }

    private static void offer(List<Search> searches, ByteBuffer response) {
        Map<Frame.Key, Frame> blocks = new HashMap<>();
        Map<Long, List<Frame>> checkpoints = new HashMap<>();
        for (Frame frame : Frame.split(response)) {
            if (frame.key().isBlock()) {
                blocks.put(frame.key(), frame);
            } else {
                checkpoints
                        .computeIfAbsent(frame.key().streamId(), id -> new ArrayList<>())
                        .add(frame);
            }
        }
        for (Search search : searches) {
            for (Frame frame : checkpoints.getOrDefault(search.streamId(), List.of())) {
                if (frame.key().endOffset() == search.endOffset() && !search.isDone()) {
                    CheckpointCopy.decode(frame, blocks).ifPresent(search::offer);
                }
            }
        }
    }
}
