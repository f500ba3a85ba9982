// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.ObjectState;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.storage.StorageConfig;
import io.freshet.storage.format.SegmentTrailer;
import io.freshet.storage.inspect.ObjectLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the records in a bucket that a cluster restored from its mirror would not serve. There are none unless the mirror was off or
 * stalled when the cluster was lost. Used by one thread.
 */
final class MirrorGaps {
    private static final int PAGE = 1000;
    /** More uploads of a stream mean either a heavily loaded broker or a commit that the mirror lacks. */
    private static final int MAX_UNCOMMITTED_UPLOADS = StorageConfig.BASE_UPLOADS_IN_FLIGHT;

    private final OpenStore store;
    private final PlacedWals placed;
    private final ParallelReads reads;
    private final Manifests manifests;
    private final long nextStreamId;
    /** The end offsets in the slots that recovery will read, by stream ID. */
    private final Map<Long, Long> walEnds = new HashMap<>();

    private final Map<Long, Long> lostEnds = new TreeMap<>();
    /** By stream ID, the start and end offsets of uncommitted uploads whose records may still be in a block WAL. */
    private final Map<Long, NavigableMap<Long, Long>> blockUploads = new TreeMap<>();

    private final boolean wasTurnedOff;
    private final boolean hasStaged;
    private long liveObjectsFound;
    private long uncommittedObjects;

    MirrorGaps(OpenStore store, PlacedWals placed, ParallelReads reads, MirroredState state) {
        this.placed = placed;
        this.store = store;
        this.reads = reads;
        this.manifests = state.manifests();
        this.nextStreamId = state.nextStreamId();
        this.wasTurnedOff = state.wasTurnedOff();
        this.hasStaged = !state.catalog().stagedObjects().isEmpty();
    }

    /**
     * @param walSlots the number of slots whose records the brokers recover
     * @param uncommittedObjects the number of objects whose commit is not in the mirror
     * @param losses what the restored cluster would lack, one sentence each
     * @param risks what it would lack unless a block WAL still has it, one sentence each
     * @param mayHaveStalled whether there are so many uploads at risk that the operator must decide
     * @param missingSlots where the S3 WALs must be ended because of the losses
     */
    record Result(
            long walSlots,
            long uncommittedObjects,
            List<String> losses,
            List<String> risks,
            boolean mayHaveStalled,
            List<String> missingSlots) {}

    Result find() {
        PlacedWalGaps.Result wals = PlacedWalGaps.find(placed, reads, manifests.wals(), this::isUploaded);
        wals.recovered().forEach(this::addRecovered);
        readUnknownWals();
        wals.unreferenced().forEach(this::checkUnreferenced);
        store.forEachPage(ObjectKeys.DATA_PREFIX, this::readObjects);
        long missing = liveObjects() - liveObjectsFound;
        boolean isOutdated = wasTurnedOff
                || missing > 0
                || !lostEnds.isEmpty()
                || !wals.missingSlots().isEmpty();
        boolean mayHaveStalled =
                blockUploads.values().stream().anyMatch(uploads -> uploads.size() > MAX_UNCOMMITTED_UPLOADS);
        List<String> risks = new ArrayList<>();
        blockUploads.forEach((streamId, uploads) -> {
            long end = uploads.lastEntry().getValue();
            if (isOutdated || (mayHaveStalled && !wals.losses().isEmpty())) {
                lostEnds.merge(streamId, end, Math::max);
            } else {
                risks.add(describe(streamId, end));
            }
        });
        List<String> losses = new ArrayList<>(wals.losses());
        if (wasTurnedOff) {
            losses.add("all metadata changes after " + MirrorMode.CONFIG + " was set to off");
        }
        lostEnds.forEach((streamId, end) -> losses.add(describe(streamId, end)));
        if (missing > 0) {
            losses.add(missing + " objects that the mirror refers to are not in the store"
                    + (hasStaged
                            ? "; see docs/operations/restore.md#staged-objects for those on the disks of nodes"
                            : ""));
        }
        return new Result(wals.slots(), uncommittedObjects, losses, risks, mayHaveStalled, wals.missingSlots());
    }

    private boolean isUploaded(WalState wal) {
        return manifests
                .walSeal(wal.brokerId(), wal.brokerEpoch())
                .filter(seal -> seal.streamEnds().entrySet().stream()
                        .allMatch(end -> manifests.stream(end.getKey())
                                .map(stream -> stream.endOffset() >= end.getValue())
                                .orElse(true)))
                .isPresent();
    }

    private String describe(long streamId, long end) {
        return manifests
                .partition(streamId)
                .map(partition -> partition + ": the mirror lacks the metadata for records up to offset " + end)
                .orElse("stream " + streamId + ": its partition is not in the mirror; it has records up to offset "
                        + end);
    }

    /** Reads the S3 WALs in the cluster's object store that are not in the mirror. */
    private void readUnknownWals() {
        Set<PlacedWals.Name> known = manifests.wals().stream()
                .map(wal -> new PlacedWals.Name(wal.brokerId(), wal.brokerEpoch()))
                .collect(Collectors.toSet());
        Predicate<String> isUnknown = key -> ObjectKeys.slot(key)
                .filter(slot -> !WalEpochs.isExpress(slot.brokerEpoch()) && !known.contains(PlacedWals.Name.of(slot)))
                .isPresent();
        store.forEachPage(
                ObjectKeys.WAL_PREFIX,
                page -> forEachSegment(
                        page.stream().map(ObjectStat::key).filter(isUnknown).toList(), this::checkUnreferenced));
    }

    private void addRecovered(SegmentTrailer trailer) {
        StreamSegment segment = trailer.segment();
        (isCovered(trailer) ? walEnds : lostEnds).merge(segment.streamId(), segment.endOffset(), Math::max);
    }

    /** Whether the mirror knows the stream, or its deletion, and the leader epoch that wrote the segment. */
    private boolean isCovered(SegmentTrailer trailer) {
        long streamId = trailer.segment().streamId();
        return manifests.stream(streamId)
                .map(stream -> trailer.checkpoint().epochStarts().stream()
                        .allMatch(start -> start.leaderEpoch() <= stream.leaderEpoch()))
                .orElse(streamId < nextStreamId);
    }

    private void readObjects(List<ObjectStat> page) {
        List<String> keys = page.stream()
                .map(ObjectStat::key)
                .filter(key -> ObjectKeys.objectId(key) >= 0)
                .toList();
        List<ObjectState> states =
                manifests.objectStates(keys.stream().map(ObjectKeys::objectId).toList());
        List<String> unknown = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (states.get(i) == ObjectState.LIVE) {
                liveObjectsFound++;
            } else if (states.get(i) == ObjectState.UNKNOWN) {
                unknown.add(keys.get(i));
            }
        }
        uncommittedObjects += unknown.size();
        forEachSegment(unknown, this::checkUnreferenced);
    }

    /** A segment that no metadata refers to is harmless if its records are also in a WAL. */
    private void checkUnreferenced(SegmentTrailer trailer) {
        StreamSegment segment = trailer.segment();
        long streamId = segment.streamId();
        boolean isRecovered = manifests.stream(streamId)
                .map(stream -> segment.endOffset() <= Math.max(stream.endOffset(), walEnds.getOrDefault(streamId, 0L)))
                .orElse(true);
        if (isRecovered && isCovered(trailer)) {
            return;
        }
        boolean mayBeInBlockWal = manifests.stream(streamId)
                .flatMap(stream -> manifests.member(stream.ownerId()))
                .filter(owner -> owner.lanes().mayHoldBlock())
                .isPresent();
        if (mayBeInBlockWal && isCovered(trailer)) {
            blockUploads
                    .computeIfAbsent(streamId, absent -> new TreeMap<>())
                    .merge(segment.startOffset(), segment.endOffset(), Math::max);
        } else {
            lostEnds.merge(streamId, segment.endOffset(), Math::max);
        }
    }

    private void forEachSegment(List<String> keys, Consumer<SegmentTrailer> visitor) {
        reads.forEach(keys, key -> ObjectVerdict.of(store, key, ObjectVerdict.ANY_SIZE, false), verdict -> {
            ObjectLayout layout = verdict.layout();
            if (layout != null) {
                layout.segments().forEach(visitor);
            }
        });
    }

    private long liveObjects() {
        long count = 0;
        List<LiveObject> page = manifests.objects(0, PAGE);
        while (!page.isEmpty()) {
            count += page.size();
            page = manifests.objects(page.get(page.size() - 1).objectId(), PAGE);
        }
        return count;
    }
}
