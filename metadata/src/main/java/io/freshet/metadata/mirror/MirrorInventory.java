// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the mirror's segments and snapshot. Once a durable segment depends on a new snapshot, the segments below it and the older snapshot
 * may be deleted. Fences are never deleted, because a superseded process may resume at any time and would otherwise find its next key free.
 * Confined to the metadata thread.
 */
final class MirrorInventory {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorInventory.class);

    private final MirrorStore store;
    private final String clusterId;
    private final NavigableMap<Long, Long> endsByBase = new TreeMap<>();

    /** Segments of earlier processes whose length suggests that they may be fences. */
    private final Set<Long> doubtful = new HashSet<>();

    private SnapshotRef reliedOn;
    private @Nullable SnapshotRef offered;
    private boolean isExpecting;

    MirrorInventory(MirrorStore store, String clusterId, MirrorPosition position) {
        this.store = store;
        this.clusterId = clusterId;
        this.reliedOn = position.snapshot();
        List<Long> bases = position.segments();
        for (int i = 0; i < bases.size(); i++) {
            long end = i + 1 < bases.size() ? bases.get(i + 1) : position.endOffset();
            if (end > reliedOn.endOffset()) { // others are fences, or what could not be deleted
                endsByBase.put(bases.get(i), end);
                if (end == bases.get(i) + 1 || end == bases.get(i) + QuorumRestore.SKIPPED_OFFSETS) {
                    doubtful.add(bases.get(i));
                }
            }
        }
    }

    int segments() {
        return endsByBase.size();
    }

    /** The base snapshot for a segment that ends at {@code end}: the latest one that does not extend beyond it. */
    SnapshotRef snapshotBelow(long end) {
        SnapshotRef newest = offered;
        return newest != null && newest.endOffset() <= end ? newest : reliedOn;
    }

    boolean isSnapshotPending() {
        return isExpecting || offered != null;
    }

    void expectSnapshot() {
        isExpecting = true;
    }

    /** Called when a complete snapshot is stored in the bucket. */
    void offer(SnapshotRef snapshot) {
        isExpecting = false;
        if (snapshot.endOffset() > reliedOn.endOffset()) {
            offered = snapshot;
        }
    }

    /** Called when a mirror segment is durable. */
    void add(Header segment) {
        endsByBase.put(segment.baseOffset(), segment.endOffset());
        if (!segment.snapshot().equals(reliedOn)) {
            reliedOn = segment.snapshot();
            if (reliedOn.equals(offered)) {
                offered = null;
            }
            deleteBelow(reliedOn);
        }
    }

    private void deleteBelow(SnapshotRef snapshot) {
        List<String> keys = new ArrayList<>();
        endsByBase.entrySet().removeIf(segment -> {
            boolean isCovered = segment.getValue() <= snapshot.endOffset() && !isLast(segment);
            String key = MirrorKeys.segment(clusterId, segment.getKey());
            if (isCovered && doubtful.remove(segment.getKey())) {
                deleteUnlessFence(key);
            } else if (isCovered) {
                keys.add(key);
            }
            return isCovered;
        });
        deleteSnapshotsBelow(snapshot.endOffset());
        if (!keys.isEmpty()) {
            noteFailure(keys.size(), store.delete(keys));
        }
    }

    /** Deletes their parts too, and those of snapshots that were never completed. */
    private void deleteSnapshotsBelow(long offset) {
        noteFailure(1, store.list(MirrorKeys.snapshotPrefix(clusterId)).thenCompose(keys -> {
            List<String> obsolete = keys.stream()
                    .filter(key -> MirrorKeys.isSnapshotBelow(clusterId, key, offset))
                    .toList();
            return obsolete.isEmpty() ? CompletableFuture.completedFuture(null) : store.delete(obsolete);
        }));
    }

    private void deleteUnlessFence(String key) {
        noteFailure(1, store.read(key).thenCompose(bytes -> {
            boolean isFence = MirrorObject.decodeHeader(key, bytes).kind() == Kind.FENCE;
            return isFence ? CompletableFuture.completedFuture(null) : store.delete(List.of(key));
        }));
    }

    private static void noteFailure(int count, CompletableFuture<Void> deletion) {
        deletion.whenComplete((done, error) -> {
            if (error != null) {
                LOG.warn(
                        "Failed to delete {} metadata mirror objects that were replaced by a snapshot; they are"
                                + " harmless but use space",
                        count,
                        error);
            }
        });
    }

    private boolean isLast(Map.Entry<Long, Long> segment) {
        return segment.getKey().equals(endsByBase.lastKey());
    }
}
