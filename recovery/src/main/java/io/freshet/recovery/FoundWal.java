// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.WalExtent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The slots of one S3 WAL whose start and end are unknown because the quorum is lost. It ends at its first fence. A missing slot was
 * either trimmed out of order or lost. The slots before it are skipped if objects hold all their records; otherwise the WAL ends
 * there. Used by one thread.
 */
final class FoundWal {
    private final int brokerId;
    private final long brokerEpoch;
    private final boolean isOwnerGone;
    private final TreeMap<Long, Slot> slots = new TreeMap<>();

    /** @param isOwnerGone whether its owner will not start again, so that the rebuild must seal it */
    FoundWal(int brokerId, long brokerEpoch, boolean isOwnerGone) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.isOwnerGone = isOwnerGone;
    }

    /** A slot in the bucket. Its content is ignored unless it is intact. */
    record Slot(boolean isIntact, boolean isFence, List<StreamSegment> segments) {}

    /**
     * The part of the WAL that is recovered.
     *
     * @param wal sealed only if its owner is gone, or if recovery would write no fence: at a damaged slot, or at a missing slot
     *     that other slots follow
     * @param streamEnds ends of the streams in the slots that count; for the seal
     * @param segments what the slots that count hold
     * @param lost the segments after a missing or damaged slot that no object holds
     * @param firstMissing where the slots that count end, if anything after them is lost; else −1
     */
    record Usable(
            WalState wal,
            Map<Long, Long> streamEnds,
            List<StreamSegment> segments,
            List<StreamSegment> lost,
            long firstMissing) {
        WalSeal seal() {
            return new WalSeal(wal.brokerId(), wal.brokerEpoch(), wal.sealedEndSlot(), streamEnds);
        }
    }

    void add(long number, Slot slot) {
        slots.put(number, slot);
    }

    /** @param committedEnds for each stream with objects, the end of their records */
    Usable usable(Map<Long, Long> committedEnds) {
        List<Run> runs = runs();
        int first = 0;
        while (first < runs.size() - 1 && isCommitted(runs.get(first), committedEnds)) {
            first++;
        }
        Run kept = runs.get(first);
        List<StreamSegment> lost = new ArrayList<>();
        runs.subList(first + 1, runs.size()).stream()
                .filter(run -> !isCommitted(run, committedEnds))
                .forEach(run -> lost.addAll(run.segments));
        Slot next = slots.get(kept.end);
        boolean isCutOff = next == null ? slots.higherKey(kept.end) != null : !next.isIntact;
        boolean isFenceAfterGap =
                next == null && slots.tailMap(kept.end).values().stream().anyMatch(Slot::isFence);
        Map<Long, Long> ends = new HashMap<>();
        kept.segments.forEach(segment -> ends.merge(segment.streamId(), segment.endOffset(), Math::max));
        return new Usable(
                new WalState(
                        brokerId, brokerEpoch, kept.start, isCutOff || isOwnerGone ? kept.end : WalState.NOT_SEALED),
                ends,
                kept.segments,
                lost,
                lost.isEmpty() && !isFenceAfterGap ? -1 : kept.end);
    }

    /** Consecutive slots with data. A last run may be empty. */
    private record Run(long start, long end, List<StreamSegment> segments) {}

    private List<Run> runs() {
        List<Run> runs = new ArrayList<>();
        for (Map.Entry<Long, Slot> entry : slots.entrySet()) {
            if (entry.getValue().isIntact && (entry.getValue().isFence || !hasData(entry.getKey() - 1))) {
                runs.add(runFrom(entry.getKey()));
                if (entry.getValue().isFence) {
                    break; // no later slot was acknowledged
                }
            }
        }
        return runs.isEmpty() ? List.of(runFrom(slots.isEmpty() ? 0 : slots.firstKey())) : runs;
    }

    private Run runFrom(long start) {
        long end = WalExtent.find(start, this::hasData).endSlot();
        return new Run(
                start,
                end,
                slots.subMap(start, end).values().stream()
                        .flatMap(slot -> slot.segments.stream())
                        .toList());
    }

    private boolean hasData(long number) {
        Slot slot = slots.get(number);
        return slot != null && slot.isIntact && !slot.isFence;
    }

    private static boolean isCommitted(Run run, Map<Long, Long> committedEnds) {
        return run.segments.stream()
                .allMatch(segment -> segment.endOffset() <= committedEnds.getOrDefault(segment.streamId(), 0L));
    }
}
