// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.SegmentReplacement.NewObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.ReplaceSegmentsRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord.RemovedSegment;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView;
import io.freshet.metadata.undo.DeletedTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The segment replacement command used by compaction. A malformed request (a gap, an unlisted object) fails with INVALID. If a replacement
 * no longer matches the manifest, only its stream is rejected. Confined to the metadata thread.
 */
final class ReplacementCommands {
    private final CommandInputs inputs;

    ReplacementCommands(CommandInputs inputs) {
        this.inputs = inputs;
    }

    Decision<Set<Long>> replace(Speculation state, SegmentReplacement wanted) {
        StreamCommands.requireBrokerEpoch(state.image(), wanted.brokerId(), wanted.brokerEpoch());
        ManifestView manifests = state.manifests();
        Map<Long, List<StreamSegment>> removed = byStream(wanted.removed());
        Map<Long, List<StreamSegment>> inserted = byStream(wanted.inserted());
        requireWhole(removed, inserted);
        requireListed(wanted, manifests.nextObjectId());
        if (wanted.objects().stream().anyMatch(object -> manifests.isObjectKnown(object.objectId()))) {
            return Decision.of(List.of(), rejectedBefore(manifests, inserted));
        }
        manifests.prefetchStreams(wanted.removed().stream());
        manifests.prefetchSegments(wanted.removed());
        Set<Long> rejected = new TreeSet<>();
        List<RemovedSegment> leaving = new ArrayList<>();
        List<StreamSegment> coming = new ArrayList<>();
        removed.forEach((streamId, segments) -> {
            if (isInManifest(state, streamId, segments)) {
                segments.forEach(segment ->
                        leaving.add(new RemovedSegment(streamId, segment.startOffset(), segment.objectId())));
                coming.addAll(segmentsOf(inserted, streamId));
            } else {
                rejected.add(streamId);
            }
        });
        ReplaceSegmentsRecord change =
                new ReplaceSegmentsRecord(inputs.clock().wallMs(), wanted.objects(), leaving, coming);
        return Decision.of(List.of(change.versioned()), rejected);
    }

    private static Map<Long, List<StreamSegment>> byStream(List<StreamSegment> segments) {
        Map<Long, List<StreamSegment>> sorted = new TreeMap<>();
        for (StreamSegment segment : segments) {
            sorted.computeIfAbsent(segment.streamId(), key -> new ArrayList<>()).add(segment);
        }
        return sorted;
    }

    private static List<StreamSegment> segmentsOf(Map<Long, List<StreamSegment>> byStream, long streamId) {
        return Objects.requireNonNull(byStream.get(streamId));
    }

    /** Every stream's segments follow one another, and the inserted ones cover what the removed ones did. */
    private static void requireWhole(Map<Long, List<StreamSegment>> removed, Map<Long, List<StreamSegment>> inserted) {
        if (!removed.keySet().equals(inserted.keySet())) {
            throw invalid("removes segments of streams " + removed.keySet() + " but inserts into streams "
                    + inserted.keySet() + "; each stream needs both removed and inserted segments");
        }
        removed.forEach((streamId, leaving) -> {
            List<StreamSegment> coming = segmentsOf(inserted, streamId);
            requireNoGap("removed", leaving);
            requireNoGap("inserted", coming);
            if (startOf(leaving) != startOf(coming) || endOf(leaving) != endOf(coming)) {
                throw invalid("removes offsets " + startOf(leaving) + " to " + endOf(leaving) + " of stream " + streamId
                        + " but inserts " + startOf(coming) + " to " + endOf(coming)
                        + "; both must cover the same offsets");
            }
        });
    }

    private static void requireNoGap(String kind, List<StreamSegment> segments) {
        for (int i = 1; i < segments.size(); i++) {
            if (segments.get(i).startOffset() != segments.get(i - 1).endOffset()) {
                throw invalid("lists " + kind + " segments of stream "
                        + segments.get(i).streamId() + " where one ends at "
                        + segments.get(i - 1).endOffset() + " and the next starts at "
                        + segments.get(i).startOffset() + "; they must be sorted and have no gaps");
            }
        }
    }

    private static long startOf(List<StreamSegment> segments) {
        return segments.get(0).startOffset();
    }

    private static long endOf(List<StreamSegment> segments) {
        return segments.get(segments.size() - 1).endOffset();
    }

    /** The inserted segments are in the new objects, whose ids were reserved. */
    private static void requireListed(SegmentReplacement wanted, long nextObjectId) {
        Set<Long> listed = new HashSet<>();
        for (NewObject object : wanted.objects()) {
            if (object.objectId() < 1 || object.objectId() >= nextObjectId) {
                throw invalid(
                        "refers to object " + object.objectId() + ", which was never reserved; reserve IDs first");
            }
            if (!listed.add(object.objectId()) || object.sizeBytes() < 0) {
                throw invalid("lists object " + object + " twice or with a negative size; list it once");
            }
        }
        for (StreamSegment segment : wanted.inserted()) {
            if (!listed.contains(segment.objectId())) {
                throw invalid("inserts " + segment
                        + ", whose object is not one of the new objects; list that object with its size");
            }
        }
        if (listed.isEmpty()) {
            throw invalid("lists no new object; there is nothing to commit");
        }
    }

    private static boolean isInManifest(Speculation state, long streamId, List<StreamSegment> segments) {
        ManifestView manifests = state.manifests();
        ManifestView.StreamBounds stream = manifests.bounds(streamId);
        if (stream == null
                || (StreamCommands.partition(state.image(), stream) == null
                        && state.undo()
                                .get(DeletedTopic.class, stream.topicId())
                                .isEmpty())) {
            return false;
        }
        for (StreamSegment segment : segments) {
            @Nullable StreamSegment present = manifests.segment(streamId, segment.startOffset());
            if (present == null
                    || present.endOffset() != segment.endOffset()
                    || present.objectId() != segment.objectId()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Computes the result of a retry: a stream was accepted if one of its inserted segments still exists. If all of them have since been
     * trimmed or replaced, the stream is reported as rejected. The caller then rereads the manifest, which is correct in that case too.
     */
    private static Set<Long> rejectedBefore(ManifestView manifests, Map<Long, List<StreamSegment>> inserted) {
        Set<Long> rejected = new TreeSet<>();
        inserted.forEach((streamId, segments) -> {
            boolean isStanding = segments.stream()
                    .anyMatch(segment ->
                            manifests.objectOfSegment(streamId, segment.startOffset()) == segment.objectId());
            if (!isStanding) {
                rejected.add(streamId);
            }
        });
        return rejected;
    }

    private static FreshetException invalid(String what) {
        return new FreshetException(ErrorKind.INVALID, "The replacement " + what);
    }
}
