// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.StreamSegment;
import io.freshet.recovery.OpenStore;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFormat;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Writes new objects with what is intact of damaged ones. The same input yields the same objects. Used by one thread. */
public final class Salvage {
    private static final int MAX_OBJECT_SEGMENTS = 500;
    private static final int MAX_OBJECT_BYTES = 256 << 20;

    private final Remains remains;
    private final Set<Long> damagedIds;
    private final Map<Long, StreamSalvage> streams = new TreeMap<>();
    private final List<OffsetRange> losses = new ArrayList<>();

    /** A new object, with one segment for each removed one. */
    public record Replacement(
            SegmentReplacement.NewObject object, List<StreamSegment> removed, List<StreamSegment> inserted) {}

    public Salvage(List<OpenStore> sources, Set<Long> damagedIds) {
        this.remains = new Remains(sources);
        this.damagedIds = damagedIds;
    }

    /** Examines a stream. Writes nothing. */
    public void add(List<StreamSegment> manifest, long startOffset) {
        if (manifest.stream().anyMatch(row -> damagedIds.contains(row.objectId()))) {
            StreamSalvage stream = new StreamSalvage(remains, manifest, damagedIds);
            streams.put(manifest.get(0).streamId(), stream);
            losses.addAll(stream.losses(startOffset));
        }
    }

    public List<OffsetRange> losses() {
        return List.copyOf(losses);
    }

    /** Passes each object to {@code commit} once it is in {@code target}. The segments of a stream are replaced in offset order. */
    public void write(OpenStore target, Path scratch, LongSupplier objectIds, Consumer<Replacement> commit) {
        List<Deque<StreamSegment>> pending = new ArrayList<>();
        streams.values().forEach(stream -> pending.add(new ArrayDeque<>(stream.segments())));
        while (!pending.isEmpty()) {
            commit.accept(writeObject(target, scratch, objectIds.getAsLong(), takeNext(pending)));
            pending.removeIf(Deque::isEmpty);
        }
    }

    /** One commit can replace only consecutive segments of each stream. */
    private static List<StreamSegment> takeNext(List<Deque<StreamSegment>> pending) {
        List<StreamSegment> rows = new ArrayList<>();
        long sizeBytes = 0;
        for (Deque<StreamSegment> stream : pending) {
            long next = stream.element().startOffset();
            while (!stream.isEmpty() && stream.element().startOffset() == next) {
                StreamSegment row = stream.remove();
                rows.add(row);
                next = row.endOffset();
                sizeBytes += row.sizeBytes();
                if (rows.size() == MAX_OBJECT_SEGMENTS || sizeBytes >= MAX_OBJECT_BYTES) {
                    return rows;
                }
            }
        }
        return rows;
    }

    private Replacement writeObject(OpenStore target, Path scratch, long objectId, List<StreamSegment> rows) {
        ObjectEncoder encoder = new ObjectEncoder(objectId, 0, ObjectFormat.DEFAULT_BLOCK_TARGET_BYTES);
        List<StreamSegment> inserted = ObjectFile.upload(
                target,
                scratch,
                objectId,
                encoder,
                drain -> rows.forEach(row ->
                        Objects.requireNonNull(streams.get(row.streamId())).encode(row, encoder, drain)));
        return new Replacement(new SegmentReplacement.NewObject(objectId, encoder.sizeBytes()), rows, inserted);
    }

    static FreshetException changed(StreamSegment row) {
        return new FreshetException(
                ErrorKind.FENCED,
                "Object " + ObjectKeys.dataKey(row.objectId())
                        + " was replaced meanwhile, or has further damage; retry, and add --deep to a repair that fails again");
    }
}
