// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.fake;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.RetiredObject;
import io.freshet.common.stream.SegmentCommit;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.compact.CompactionMetadata;
import io.freshet.storage.compact.LedStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An in-memory quorum with the real rules: segments are contiguous, commits are idempotent by object id, stale leader and broker epochs are
 * rejected, and objects without live segments are retired. Thread-safe.
 */
public final class MemoryStreamMetadata implements StreamMetadata, CompactionMetadata {
    private volatile CompletableFuture<Void> mirror = CompletableFuture.completedFuture(null);

    /** Controls command delivery: runs {@code command} now, later or never, and responds correctly, late or not at all. */
    public interface Transport {
        <T> CompletableFuture<T> send(String name, Supplier<T> command);
    }

    private static final class Stream {
        private int leaderEpoch;
        private int ownerId;
        private long startOffset;
        private long endOffset;
        private final SortedSegments segments = new SortedSegments();
    }

    private final Clock clock;
    private volatile boolean allowsStateBlocks;

    private static final class Live {
        private final long sizeBytes;
        private int segments;

        Live(long sizeBytes) {
            this.sizeBytes = sizeBytes;
        }
    }

    private record Lease(int brokerId, long untilMs) {}

    private final NavigableMap<Long, Stream> streams = new TreeMap<>();
    private final NavigableMap<Long, Live> liveByObject = new TreeMap<>();
    private final Map<String, Lease> leases = new HashMap<>();
    private final Map<Long, Set<Long>> responses = new HashMap<>();
    private final Map<Long, Long> retired = new LinkedHashMap<>();
    private final Map<Integer, Long> brokerEpochs = new HashMap<>();
    private long nextObjectId = 1;
    private int manifestReads;
    private volatile boolean lacksObjects;
    private volatile IntPredicate isReclaimer = id -> true;
    private Transport transport = new Transport() {
        @Override
        public <T> CompletableFuture<T> send(String name, Supplier<T> command) {
            try {
                return CompletableFuture.completedFuture(command.get());
            } catch (FreshetException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    };

    public MemoryStreamMetadata(Clock clock) {
        this.clock = clock;
    }

    public synchronized void transport(Transport newTransport) {
        transport = newTransport;
    }

    // ---- what a controller would do

    public synchronized void createStream(long streamId, int ownerId, int leaderEpoch) {
        Stream stream = new Stream();
        stream.ownerId = ownerId;
        stream.leaderEpoch = leaderEpoch;
        streams.put(streamId, stream);
    }

    /** Gives the stream a new ownership; returns its leader epoch. */
    public synchronized int moveStream(long streamId, int newOwnerId) {
        Stream stream = streams.get(streamId);
        stream.ownerId = newOwnerId;
        return ++stream.leaderEpoch;
    }

    /** An unclean election; returns the new leader epoch. */
    public synchronized int electUncleanly(long streamId, int newOwnerId) {
        Stream stream = streams.get(streamId);
        stream.ownerId = newOwnerId;
        stream.leaderEpoch = LeaderEras.next(stream.leaderEpoch);
        return stream.leaderEpoch;
    }

    public synchronized void deleteStream(long streamId) {
        Stream stream = streams.remove(streamId);
        stream.segments.removeBefore(Long.MAX_VALUE).forEach(segment -> unlink(segment.objectId()));
    }

    public synchronized void registerBroker(int brokerId, long brokerEpoch) {
        brokerEpochs.put(brokerId, brokerEpoch);
    }

    /** How often a manifest was looked into. */
    public synchronized int manifestReads() {
        return manifestReads;
    }

    // ---- the port

    public void allowStateBlocks() {
        allowsStateBlocks = true;
    }

    @Override
    public boolean allowsStateBlocks() {
        return allowsStateBlocks;
    }

    @Override
    public synchronized Optional<StreamState> stream(long streamId) {
        return Optional.ofNullable(streams.get(streamId))
                .map(s -> new StreamState(streamId, s.leaderEpoch, s.ownerId, s.startOffset, s.endOffset));
    }

    @Override
    public synchronized ManifestSummary summary(long streamId) {
        List<StreamSegment> all = manifest(streamId, 0);
        return new ManifestSummary(
                all.size(),
                all.stream().mapToLong(StreamSegment::sizeBytes).sum(),
                stream(streamId).map(StreamState::endOffset).orElse(0L));
    }

    @Override
    public synchronized Optional<StreamSegment> firstSegmentSince(long streamId, long offset, long timestampMs) {
        return manifest(streamId, offset).stream()
                .filter(segment -> segment.maxTimestampMs() >= timestampMs)
                .findFirst();
    }

    @Override
    public synchronized long maxTimestampMs(long streamId, long fromOffset, long endOffset) {
        return manifest(streamId, fromOffset).stream()
                .filter(segment -> segment.startOffset() >= fromOffset && segment.endOffset() <= endOffset)
                .mapToLong(StreamSegment::maxTimestampMs)
                .max()
                .orElse(-1);
    }

    private List<StreamSegment> manifest(long streamId, long offset) {
        Stream stream = streams.get(streamId);
        return stream == null ? List.of() : stream.segments.from(offset, Integer.MAX_VALUE);
    }

    @Override
    public synchronized List<StreamSegment> segments(long streamId, long offset, int limit) {
        manifestReads++;
        Stream stream = streams.get(streamId);
        return stream == null ? new ArrayList<>() : stream.segments.from(offset, limit);
    }

    @Override
    public CompletableFuture<IdRange> reserveObjectIds(int count) {
        return transport.send("reserve", () -> {
            synchronized (this) {
                nextObjectId += count;
                return new IdRange(nextObjectId - count, nextObjectId);
            }
        });
    }

    @Override
    public CompletableFuture<Set<Long>> commitObject(ObjectCommit commit) {
        return transport.send("commit", () -> applyCommit(commit));
    }

    private synchronized Set<Long> applyCommit(ObjectCommit commit) {
        requireBroker(commit.brokerId(), commit.brokerEpoch());
        Set<Long> known = responses.get(commit.objectId());
        if (known != null) {
            return known;
        }
        Set<Long> rejected = new HashSet<>();
        Live live = new Live(commit.sizeBytes());
        for (SegmentCommit segment : commit.segments()) {
            if (accept(segment)) {
                live.segments++;
            } else {
                rejected.add(segment.segment().streamId());
            }
        }
        responses.put(commit.objectId(), rejected);
        keepOrRetire(commit.objectId(), live);
        return rejected;
    }

    private void requireBroker(int brokerId, long brokerEpoch) {
        Long known = brokerEpochs.get(brokerId);
        if (known != null && brokerEpoch < known) {
            throw new FreshetException(ErrorKind.FENCED, "Broker epoch " + brokerEpoch + " is older than " + known);
        }
    }

    private void keepOrRetire(long objectId, Live live) {
        if (live.segments == 0) {
            retired.put(objectId, clock.wallMs());
        } else {
            liveByObject.put(objectId, live);
        }
    }

    private boolean accept(SegmentCommit commit) {
        StreamSegment segment = commit.segment();
        Stream stream = streams.get(segment.streamId());
        boolean accepted = stream != null
                && commit.leaderEpoch() >= stream.leaderEpoch
                && segment.startOffset() == stream.endOffset;
        if (accepted) {
            stream.segments.put(segment);
            stream.endOffset = segment.endOffset();
        }
        return accepted;
    }

    @Override
    public CompletableFuture<Void> trimStream(long streamId, int leaderEpoch, long newStartOffset) {
        return transport.send("trim", () -> applyTrim(streamId, leaderEpoch, newStartOffset));
    }

    private synchronized Void applyTrim(long streamId, int leaderEpoch, long newStartOffset) {
        Stream stream = streams.get(streamId);
        if (stream == null || leaderEpoch < stream.leaderEpoch) {
            throw new FreshetException(ErrorKind.FENCED, "Stream " + streamId + " is not owned by " + leaderEpoch);
        }
        if (newStartOffset > stream.endOffset) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Start " + newStartOffset + " lies behind the end " + stream.endOffset);
        }
        stream.startOffset = Math.max(stream.startOffset, newStartOffset);
        stream.segments.removeBefore(stream.startOffset).forEach(segment -> unlink(segment.objectId()));
        return null;
    }

    private void unlink(long objectId) {
        Live live = liveByObject.get(objectId);
        if (live != null && --live.segments == 0) {
            liveByObject.remove(objectId);
            retired.put(objectId, clock.wallMs());
        }
    }

    /** Moves a committed segment into another object, as a compaction would. */
    public synchronized void replaceObject(StreamSegment segment, long newObjectId) {
        Stream stream = streams.get(segment.streamId());
        stream.segments.put(new StreamSegment(
                segment.streamId(),
                segment.startOffset(),
                segment.endOffset(),
                newObjectId,
                segment.sizeBytes(),
                segment.minTimestampMs(),
                segment.maxTimestampMs()));
        liveByObject.computeIfAbsent(newObjectId, id -> new Live(segment.sizeBytes())).segments++;
        unlink(segment.objectId());
    }

    // ---- compaction

    /** The objects that manifests refer to. */
    public synchronized List<LiveObject> objects(long afterObjectId, int limit) {
        return liveByObject.tailMap(afterObjectId, false).entrySet().stream()
                .limit(limit)
                .map(entry -> new LiveObject(entry.getKey(), entry.getValue().sizeBytes, entry.getValue().segments))
                .toList();
    }

    /** The streams of one owner. */
    public synchronized List<LedStream> led(int ownerId) {
        return streams.entrySet().stream()
                .filter(entry -> entry.getValue().ownerId == ownerId)
                .map(entry -> new LedStream(
                        entry.getKey(), entry.getValue().startOffset, entry.getValue().endOffset, Long.MAX_VALUE))
                .toList();
    }

    public CompletableFuture<Boolean> lease(String job, int brokerId, long brokerEpoch, long durationMs) {
        return transport.send("lease", () -> {
            synchronized (this) {
                requireBroker(brokerId, brokerEpoch);
                Lease held = leases.get(job);
                if (held != null && held.brokerId() != brokerId && clock.wallMs() < held.untilMs()) {
                    return false;
                }
                leases.put(job, new Lease(brokerId, clock.wallMs() + durationMs));
                return true;
            }
        });
    }

    @Override
    public CompletableFuture<Set<Long>> replace(SegmentReplacement replacement) {
        return transport.send("replace", () -> applyReplacement(replacement));
    }

    private synchronized Set<Long> applyReplacement(SegmentReplacement replacement) {
        requireBroker(replacement.brokerId(), replacement.brokerEpoch());
        if (replacement.objects().isEmpty()) {
            throw new FreshetException(ErrorKind.INVALID, "A replacement without objects");
        }
        Set<Long> known = responses.get(replacement.objects().get(0).objectId());
        if (known != null) {
            return known;
        }
        Map<Long, Live> created = new TreeMap<>();
        replacement.objects().forEach(object -> created.put(object.objectId(), new Live(object.sizeBytes())));
        Map<Long, List<StreamSegment>> allRemoved = byStream(replacement.removed());
        Map<Long, List<StreamSegment>> allInserted = byStream(replacement.inserted());
        Set<Long> all = new TreeSet<>(allRemoved.keySet());
        all.addAll(allInserted.keySet());
        Set<Long> rejected = new TreeSet<>();
        for (long streamId : all) {
            List<StreamSegment> removed = allRemoved.getOrDefault(streamId, List.of());
            List<StreamSegment> inserted = allInserted.getOrDefault(streamId, List.of());
            requireSameOffsets(removed, inserted, created.keySet());
            Stream stream = streams.get(streamId);
            if (stream == null || !removed.stream().allMatch(stream.segments::contains)) {
                rejected.add(streamId);
                continue;
            }
            removed.forEach(stream.segments::remove);
            for (StreamSegment segment : inserted) {
                stream.segments.put(segment);
                created.get(segment.objectId()).segments++;
            }
            removed.forEach(old -> unlink(old.objectId()));
        }
        created.forEach(this::keepOrRetire);
        replacement.objects().forEach(object -> responses.put(object.objectId(), rejected));
        return rejected;
    }

    private static Map<Long, List<StreamSegment>> byStream(List<StreamSegment> segments) {
        return segments.stream().collect(Collectors.groupingBy(StreamSegment::streamId));
    }

    private static void requireSameOffsets(
            List<StreamSegment> removed, List<StreamSegment> inserted, Set<Long> newObjects) {
        boolean isOurs = inserted.stream().allMatch(segment -> newObjects.contains(segment.objectId()));
        boolean isCovered = hasNoGap(removed)
                && hasNoGap(inserted)
                && removed.get(0).startOffset() == inserted.get(0).startOffset()
                && removed.get(removed.size() - 1).endOffset()
                        == inserted.get(inserted.size() - 1).endOffset();
        if (!isOurs || !isCovered) {
            throw new FreshetException(ErrorKind.INVALID, inserted + " cannot replace " + removed);
        }
    }

    private static boolean hasNoGap(List<StreamSegment> segments) {
        for (int i = 1; i < segments.size(); i++) {
            if (segments.get(i).startOffset() != segments.get(i - 1).endOffset()) {
                return false;
            }
        }
        return !segments.isEmpty();
    }

    @Override
    public synchronized List<RetiredObject> retiredObjects(int limit) {
        return retired.entrySet().stream()
                .limit(limit)
                .map(entry -> new RetiredObject(entry.getKey(), entry.getValue()))
                .toList();
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return forgetObjects(List.of());
    }

    /** Makes {@link #mirrored()} wait until the result is completed. */
    public CompletableFuture<Void> delayMirror() {
        mirror = new CompletableFuture<>();
        return mirror;
    }

    @Override
    public CompletableFuture<Void> mirrored() {
        return mirror;
    }

    @Override
    public CompletableFuture<Void> mirroredBriefly() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> forgetObjects(List<Long> objectIds) {
        return transport.send("forget", () -> {
            synchronized (this) {
                objectIds.forEach(retired::remove);
                return null;
            }
        });
    }

    /** Switches between a complete copy of the metadata and one that has no objects and whose queries to the leader fail. */
    public synchronized void lacksObjects(boolean lacks) {
        lacksObjects = lacks;
    }

    /** From now on only this broker deletes retired objects and lists the store. */
    public void reclaimer(int brokerId) {
        isReclaimer = id -> id == brokerId;
    }

    @Override
    public boolean isReclaimer(int brokerId) {
        return isReclaimer.test(brokerId);
    }

    private static FreshetException noResponse() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "no leader");
    }

    @Override
    public CompletableFuture<List<RetiredObject>> oldestRetired(int limit) {
        return lacksObjects ? CompletableFuture.failedFuture(noResponse()) : StreamMetadata.super.oldestRetired(limit);
    }

    @Override
    public CompletableFuture<Set<Long>> unknownObjects(Collection<Long> objectIds) {
        return lacksObjects
                ? CompletableFuture.failedFuture(noResponse())
                : StreamMetadata.super.unknownObjects(objectIds);
    }

    @Override
    public synchronized boolean isObjectKnown(long objectId) {
        return liveByObject.containsKey(objectId) || retired.containsKey(objectId);
    }
}
