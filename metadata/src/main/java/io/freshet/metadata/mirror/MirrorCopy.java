// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/**
 * Reads a mirror for a backup: the state at a position, and the objects that reproduce it. Used by one thread; blocks on the store and the
 * disk. Reads fail with MISSING or CORRUPT if the leader deletes segments meanwhile, and can be retried.
 */
public final class MirrorCopy implements AutoCloseable {
    private final MirrorStore store;
    private final String clusterId;
    private final Path scratch;
    private MirrorPosition position = MirrorPosition.EMPTY;
    private List<String> snapshotKeys = List.of();
    private @Nullable MirroredState state;

    public MirrorCopy(MirrorStore store, String clusterId, Path scratch) {
        this.store = store;
        this.clusterId = clusterId;
        this.scratch = scratch;
    }

    /** Moves to the end of the mirror. Reads only the new segments, unless a newer snapshot has replaced them. */
    public MirroredState readToEnd() {
        return readTo(Long.MAX_VALUE);
    }

    /** Moves to the end of the last segment that begins below {@code endOffset}. The state is valid until the next move. */
    public MirroredState readTo(long endOffset) {
        MirrorPosition next = MirrorReader.position(store, clusterId, endOffset);
        if (next.segments().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.MISSING, "The metadata mirror in " + store.describe() + " has no segments");
        }
        return moveTo(next);
    }

    /** Moves to the newest state up to {@code endOffset} that needs no missing or damaged object; empty if there is none. */
    public Optional<MirroredState> readIntact(long endOffset) {
        close();
        return Optional.of(new IntactMirror(store, clusterId).position(endOffset))
                .filter(intact -> intact.endOffset() > 0)
                .map(this::moveTo)
                .filter(read -> read.image().features().metadataVersion().isPresent());
    }

    /** Whether the mirror has a segment that begins at {@code offset} or later. */
    public boolean extendsBeyond(long offset) {
        return store.await("listing the metadata mirror", store.list(MirrorKeys.logPrefix(clusterId))).stream()
                .anyMatch(key -> MirrorKeys.baseOffset(key) >= offset);
    }

    private MirroredState moveTo(MirrorPosition next) {
        try {
            MirroredState read = state;
            // A reload reports a segment that the source has lost.
            if (read == null
                    || !Set.copyOf(next.segments())
                            .containsAll(segmentsFrom(next.snapshot()).toList())
                    || next.endOffset() < position.endOffset()
                    || next.snapshot().endOffset() > position.endOffset()) {
                close();
                read = MirroredState.load(store, clusterId, next, scratch);
                state = read;
            } else if (next.endOffset() > position.endOffset()) {
                read.advance(store, clusterId, next);
            }
            if (!next.snapshot().equals(position.snapshot())) {
                snapshotKeys = keysOf(next.snapshot());
            }
            position = next;
            return read;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private List<String> keysOf(SnapshotRef snapshot) {
        if (!snapshot.exists()) {
            return List.of();
        }
        String key = MirrorKeys.snapshot(clusterId, snapshot);
        long parts = MirrorObject.decodeHeader(key, store.await("reading " + key, store.read(key)))
                .baseOffset();
        return Stream.concat(
                        LongStream.range(0, parts).mapToObj(part -> MirrorKeys.snapshotPart(key, part)), Stream.of(key))
                .toList();
    }

    /** The keys of the snapshot and the segments of this position, the last segment last. */
    public List<String> keys() {
        return Stream.concat(
                        snapshotKeys.stream(),
                        segmentsFrom(position.snapshot()).map(base -> MirrorKeys.segment(clusterId, base)))
                .toList();
    }

    /** The segments of this position that follow the snapshot. */
    private Stream<Long> segmentsFrom(SnapshotRef snapshot) {
        long first = position.segments().stream()
                .filter(base -> base <= snapshot.endOffset())
                .reduce(0L, (a, b) -> b);
        return position.segments().stream().filter(base -> base >= first);
    }

    /** The key that one of {@link #keys} has in the mirror of another cluster. */
    public String keyIn(String otherClusterId, String key) {
        int name = MirrorKeys.PREFIX.length() + MirrorKeys.prefix(clusterId).length();
        return MirrorKeys.PREFIX + MirrorKeys.prefix(otherClusterId) + key.substring(name);
    }

    /** The voters as {@code id@host:port,…}; empty if the quorum has never had more than one. */
    public String voters() {
        return store.await("reading the voters", MirrorVoters.read(store, clusterId));
    }

    /**
     * Whether this position continues the history of a mirror that once ended at {@code endOffset}. It does not if the store was replaced
     * by an older copy: it then ends earlier, or the fence of its restore, which is never deleted, covers that offset.
     */
    public boolean continues(long endOffset) {
        if (position.endOffset() <= endOffset) {
            return position.endOffset() == endOffset;
        }
        return position.segments().contains(endOffset)
                || position.segments().stream()
                        .filter(base -> base < endOffset)
                        .reduce((a, b) -> b)
                        .map(base -> MirrorReader.header(store, clusterId, base))
                        .filter(last -> last.endOffset() > endOffset)
                        .filter(last -> last.kind() == Kind.FENCE
                                || last.endOffset() > position.snapshot().endOffset())
                        .isEmpty();
    }

    /**
     * Completes the copy of this position that {@code target} holds for a new cluster: appends a segment with {@code records}, and then
     * claims the mirror. Of concurrent or repeated calls, the first one takes effect.
     */
    public void complete(MirrorStore target, String newClusterId, List<ApiMessageAndVersion> records) {
        long base = position.endOffset();
        Header header = new Header(
                Kind.RECORDS,
                base,
                base + 1,
                position.epoch(),
                position.timestampMs(),
                Uuid.ZERO_UUID,
                position.snapshot());
        ByteBuffer run = new MirrorRecords(base, base, position.epoch(), position.timestampMs(), records).encode();
        String key = MirrorKeys.segment(newClusterId, base);
        target.await("writing " + key, target.create(key, MirrorObject.encode(header, List.of(run))));
        target.await(
                "writing " + MirrorKeys.CLUSTER,
                target.create(MirrorKeys.CLUSTER, List.of(ByteBuffer.wrap(MirrorReader.clusterObject(newClusterId)))));
    }

    /** Discards the state. The next read loads it again. */
    @Override
    public void close() {
        if (state != null) {
            state.close();
            state = null;
        }
    }
}
