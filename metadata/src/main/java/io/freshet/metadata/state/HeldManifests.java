// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.record.ForgetObjectsRecord;
import io.freshet.metadata.record.FreshetRecord;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.metadata.record.OmittedRecord;
import io.freshet.metadata.record.RemoveStreamRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord.RemovedSegment;
import io.freshet.metadata.record.StreamEndsRecord;
import io.freshet.metadata.record.StreamEndsRecord.StreamEnd;
import io.freshet.metadata.record.StreamRecord;
import io.freshet.metadata.record.TrimStreamRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Folds the records that change manifests and objects into a store that keeps only some manifests and no objects: what {@link
 * ManifestView} does with them, for the rows that are here. A controller writes no second record for an object that it knows, so
 * nothing has to be looked up in the objects. Metadata thread.
 */
final class HeldManifests {
    private final ManifestCoverage coverage;
    private final ManifestView view;
    private final ManifestRows manifests;

    HeldManifests(ManifestCoverage coverage, ManifestView view, ManifestRows manifests) {
        this.coverage = coverage;
        this.view = view;
        this.manifests = manifests;
    }

    /** Whether the record is of a kind that is folded in here. */
    boolean apply(FreshetRecord change) {
        if (change instanceof StreamRecord created) {
            view.applyStream(created);
            coverage.streamCreated(created.streamId());
        } else if (change instanceof RemoveStreamRecord removed) {
            applyRemove(removed);
        } else if (change instanceof ObjectRecord object) {
            applyObject(object);
        } else if (change instanceof ReplaceSegmentsRecord replaced) {
            applyReplace(replaced);
        } else if (change instanceof TrimStreamRecord trim) {
            applyTrim(trim);
        } else if (change instanceof StreamEndsRecord ends) {
            ends.ends().forEach(this::applyEnd);
        } else {
            return change instanceof OmittedRecord || change instanceof ForgetObjectsRecord;
        }
        return true;
    }

    private void applyEnd(StreamEnd end) {
        Rows.Stream stream = view.stream(end.streamId());
        if (stream != null && end.endOffset() > stream.endOffset()) {
            view.putStream(end.streamId(), stream, stream.startOffset(), end.endOffset());
        }
    }

    private void applyRemove(RemoveStreamRecord removed) {
        long streamId = removed.streamId();
        Rows.Stream stream = view.stream(streamId);
        if (stream == null) {
            return;
        }
        if (coverage.isKept(streamId)) {
            manifests.dropBefore(streamId, stream, Long.MAX_VALUE, new ArrayList<>());
        }
        view.forgetStream(streamId, stream);
        coverage.streamRemoved(streamId);
    }

    private void applyObject(ObjectRecord object) {
        view.prefetchStreams(object.segments().stream());
        for (StreamSegment segment : object.segments()) {
            Rows.Stream stream = view.stream(segment.streamId());
            if (stream == null) {
                continue;
            }
            if (segment.endOffset() > stream.startOffset() && isInsertedHere(segment)) {
                stream = manifests.append(stream, segment);
            }
            long endOffset = Math.max(stream.endOffset(), segment.endOffset());
            view.putStream(segment.streamId(), stream, stream.startOffset(), endOffset);
        }
        view.raiseNextIds(0, object.objectId() + 1);
    }

    private void applyReplace(ReplaceSegmentsRecord replaced) {
        List<RemovedSegment> removed = new ArrayList<>();
        for (RemovedSegment segment : replaced.removed()) {
            if (isRemovedHere(segment)) {
                removed.add(segment);
            }
        }
        view.prefetchStreams(replaced.inserted().stream());
        List<StreamSegment> inserted = new ArrayList<>();
        for (StreamSegment segment : replaced.inserted()) {
            Rows.Stream stream = view.stream(segment.streamId());
            if (stream != null && segment.endOffset() > stream.startOffset() && isInsertedHere(segment)) {
                inserted.add(segment);
            }
        }
        manifests.replace(removed, inserted);
        replaced.objects().forEach(object -> view.raiseNextIds(0, object.objectId() + 1));
    }

    private void applyTrim(TrimStreamRecord trim) {
        Rows.Stream stream = view.stream(trim.streamId());
        if (stream == null || trim.startOffset() <= stream.startOffset()) {
            return;
        }
        ManifestLoad load = coverage.load(trim.streamId());
        if (load != null) {
            load.trimmed(coverage.applyingOffset(), trim.startOffset());
        } else if (coverage.isKept(trim.streamId())) {
            stream = manifests.dropBefore(trim.streamId(), stream, trim.startOffset(), new ArrayList<>());
        }
        view.putStream(trim.streamId(), stream, trim.startOffset(), Math.max(stream.endOffset(), trim.startOffset()));
    }

    /** Whether the segment's manifest is kept. If it is being loaded, the load records the change instead. */
    private boolean isInsertedHere(StreamSegment segment) {
        ManifestLoad load = coverage.load(segment.streamId());
        if (load != null) {
            load.inserted(coverage.applyingOffset(), segment);
        }
        return coverage.isKept(segment.streamId());
    }

    /** As {@link #isInsertedHere}, for a removal. */
    private boolean isRemovedHere(RemovedSegment segment) {
        ManifestLoad load = coverage.load(segment.streamId());
        if (load != null) {
            load.removed(coverage.applyingOffset(), segment.startOffset(), segment.objectId());
        }
        return coverage.isKept(segment.streamId());
    }
}
