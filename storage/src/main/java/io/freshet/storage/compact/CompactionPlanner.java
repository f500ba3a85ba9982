// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.StreamMetadata;
import io.freshet.storage.compact.CompactionPass.Merge;
import io.freshet.storage.compact.SmallSegments.Run;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Decides which segments of the streams that this broker leads are merged next. It counts the small segments of each level, and
 * starts a {@link CompactionPass} over a level when a stream has enough of them there. It reads local manifests and no objects. Used by one
 * thread.
 */
public final class CompactionPlanner {
    /** The key of the pass that reclaims space, which has the lowest priority. */
    private static final int RECLAIM = Integer.MAX_VALUE;

    /** One object to write. Each job is ended by {@link #committed} or {@link #abandoned}. */
    public static final class Job {
        private final CompactionPass pass;
        private final List<Merge> merges;
        private final Rewrite rewrite;

        private Job(CompactionPass pass, List<Merge> merges) {
            this.pass = pass;
            this.merges = merges;
            this.rewrite = new Rewrite(merges.stream().map(Merge::group).toList());
        }

        public Rewrite rewrite() {
            return rewrite;
        }
    }

    /**
     * Totals of the counters.
     *
     * @param backlogSegments the small segments beyond those that the next pass over their level takes
     */
    public record Counts(long smallSegments, long backlogSegments) {}

    private final CompactionConfig.Shape shape;
    private final StreamMetadata metadata;
    private final WriteBudget budget;
    private final LongPredicate isQuarantined;
    private final Set<Long> busyStreamIds = new HashSet<>();
    private final NavigableMap<Integer, CompactionPass> passes = new TreeMap<>();
    private NavigableMap<Long, SmallSegments> streams = new TreeMap<>();

    /** A pass that achieved nothing is not planned again before the counters change. */
    private boolean haveCountersChanged;

    /** @param isQuarantined whether an object must not be read */
    public CompactionPlanner(
            CompactionConfig.Shape shape, StreamMetadata metadata, WriteBudget budget, LongPredicate isQuarantined) {
        this.shape = shape;
        this.metadata = metadata;
        this.budget = budget;
        this.isQuarantined = isQuarantined;
    }

    /** Counts the new segments of these streams, and forgets all other streams. */
    public void refresh(Collection<LedStream> led) {
        NavigableMap<Long, SmallSegments> current = new TreeMap<>();
        for (LedStream stream : led) {
            SmallSegments known = streams.get(stream.streamId());
            current.put(stream.streamId(), known != null ? known : new SmallSegments(stream, metadata, shape));
        }
        streams = current;
        passes.values()
                .forEach(pass -> pass.retain(
                        stream -> stream.equals(current.get(stream.stream().streamId()))));
        haveCountersChanged = true;
        for (LedStream stream : led) {
            Objects.requireNonNull(current.get(stream.streamId())).refresh(stream, budget);
        }
    }

    public Counts counts() {
        long small = 0;
        long backlog = 0;
        for (SmallSegments stream : streams.values()) {
            for (Run run : stream.runs()) {
                small += run.count;
                backlog += Math.max(0, run.count - shape.maxInputs(run.level));
            }
        }
        return new Counts(small, backlog);
    }

    /** The next object to write, from the lowest level that has work. Jobs in flight have different streams. */
    public Optional<Job> next() {
        if (haveCountersChanged) {
            haveCountersChanged = false;
            startDuePasses();
        }
        for (CompactionPass pass : List.copyOf(passes.values())) {
            List<Merge> merges = pass.next(this::isBusy, isQuarantined);
            if (!merges.isEmpty()) {
                pass.jobsInFlight++;
                merges.forEach(merge -> busyStreamIds.add(merge.group().streamId()));
                return Optional.of(new Job(pass, merges));
            }
            if (pass.isDone()) {
                passes.values().remove(pass);
                if (pass.hasCommitted) {
                    haveCountersChanged = true;
                    return next();
                }
            }
        }
        return Optional.empty();
    }

    /** The quorum has replaced the segments of all streams of the job but {@code rejectedStreamIds}. */
    public void committed(Job job, Set<Long> rejectedStreamIds) {
        abandoned(job);
        for (Merge merge : job.merges) {
            if (!rejectedStreamIds.contains(merge.group().streamId())) {
                merge.stream().promote(merge.run(), merge.group());
                job.pass.hasCommitted = true;
                if (merge.stream().equals(streams.get(merge.group().streamId()))) {
                    job.pass.revisit(merge.stream());
                }
            }
        }
    }

    /** The job's segments are left to a later pass. */
    public void abandoned(Job job) {
        job.pass.jobsInFlight--;
        job.merges.forEach(merge -> busyStreamIds.remove(merge.group().streamId()));
    }

    private boolean isBusy(SmallSegments stream) {
        return busyStreamIds.contains(stream.stream().streamId());
    }

    private void startDuePasses() {
        Set<Integer> due = new HashSet<>();
        for (SmallSegments stream : streams.values()) {
            for (Run run : stream.runs()) {
                if (!passes.containsKey(run.level) && !isBusy(stream) && isFull(stream, run)) {
                    due.add(run.level);
                }
            }
        }
        due.forEach(level -> passes.put(level, passOver(level)));
    }

    private boolean isFull(SmallSegments stream, Run run) {
        int fanIn = shape.fanIn(run.level);
        return run.count >= fanIn && stream.head(run).size() >= fanIn;
    }

    /**
     * A pass over level 0 takes all streams, because their segments are too small to be read separately. At higher levels, a stream
     * waits until a merge pays off.
     */
    private CompactionPass passOver(int level) {
        long lastObjectId = lastObjectId(level);
        int minCount = level == 0 ? 2 : shape.fanIn(level) / 2;
        Set<Long> objectIds = new HashSet<>();
        Set<SmallSegments> included = new LinkedHashSet<>();
        for (SmallSegments stream : streams.values()) {
            for (Run run : stream.runs()) {
                if (run.level == level && run.count >= minCount) {
                    List<StreamSegment> head = stream.head(run).stream()
                            .takeWhile(segment -> segment.objectId() <= lastObjectId)
                            .toList();
                    if (head.size() >= minCount) {
                        head.forEach(segment -> objectIds.add(segment.objectId()));
                        included.add(stream);
                    }
                }
            }
        }
        // Any segment that stayed in an upload would keep the whole bundle alive.
        return level == 0
                ? new CompactionPass(shape, SmallSegments::mayBeUnmerged, objectIds, true, streams.values())
                : new CompactionPass(shape, (stream, run) -> run.level == level, objectIds, false, included);
    }

    /** With a backlog, all streams stop at the same upload, so that the next pass does not read the same objects again. */
    private long lastObjectId(int level) {
        long last = Long.MAX_VALUE;
        for (SmallSegments stream : streams.values()) {
            for (Run run : stream.runs()) {
                if (level == 0 && run.level == 0 && run.count > shape.maxInputs(0)) {
                    last = Math.min(
                            last,
                            stream.head(run).stream()
                                    .mapToLong(StreamSegment::objectId)
                                    .max()
                                    .orElse(last));
                }
            }
        }
        return last;
    }

    /** For each object that may be a bundle, the bytes of its small segments that belong to this broker's streams. */
    public Map<Long, Long> usedBytesByObject() {
        Map<Long, Long> used = new HashMap<>();
        for (SmallSegments stream : streams.values()) {
            for (Run run : stream.runs()) {
                for (StreamSegment segment : stream.head(run)) {
                    if (segment.sizeBytes() < shape.ownObjectBytes()) {
                        used.merge(segment.objectId(), segment.sizeBytes(), Long::sum);
                    } else if (run.count == 1 && stream.isClosed(run)) {
                        stream.forget(run);
                    }
                }
            }
        }
        return used;
    }

    /** Moves this broker's segments out of these objects, and merges closed runs, unless an earlier call is still being served. */
    public void reclaim(Set<Long> objectIds) {
        passes.putIfAbsent(
                RECLAIM, new CompactionPass(shape, (stream, run) -> true, objectIds, true, streams.values()));
    }
}
