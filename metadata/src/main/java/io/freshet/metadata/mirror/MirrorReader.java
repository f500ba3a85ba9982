// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Reads a mirror, for restoring and for tools. Blocks on the store. */
public final class MirrorReader {
    private static final int READS_AT_ONCE = 16;
    private static final String CLUSTER_MAGIC = "freshet-metadata-mirror 1 ";

    private MirrorReader() {}

    /**
     * The cluster whose mirror the bucket holds; empty if it holds none.
     *
     * @throws FreshetException CORRUPT if the object that names it is damaged
     */
    public static Optional<String> clusterId(MirrorStore store) {
        if (!store.await("listing the metadata mirror", store.list(MirrorKeys.CLUSTER))
                .contains(MirrorKeys.CLUSTER)) {
            return Optional.empty();
        }
        String text = new String(
                store.await("reading " + MirrorKeys.CLUSTER, store.read(MirrorKeys.CLUSTER)), StandardCharsets.UTF_8);
        if (!text.startsWith(CLUSTER_MAGIC) || !text.endsWith("\n")) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Object " + MirrorKeys.CLUSTER + " in " + store.describe()
                            + " does not contain a cluster ID in a supported format; upgrade Freshet. If the object is damaged, delete it, and the quorum leader writes it again when it starts");
        }
        return Optional.of(text.substring(CLUSTER_MAGIC.length(), text.length() - 1));
    }

    /** The content of {@link MirrorKeys#CLUSTER}. */
    public static byte[] clusterObject(String clusterId) {
        return (CLUSTER_MAGIC + clusterId + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Passes all Kafka and Freshet records of the mirrored state of {@code clusterId} to {@code sink} in order: first the latest snapshot,
     * then the log after it.
     *
     * @return the number of log offsets that they cover
     * @throws FreshetException CORRUPT if data is damaged or a mirror segment is missing
     */
    public static long forEachRecord(MirrorStore store, String clusterId, Consumer<ApiMessageAndVersion> sink) {
        MirrorPosition position = position(store, clusterId);
        forEachRun(store, clusterId, position, run -> run.records().forEach(sink));
        return position.endOffset();
    }

    /** Determines the current end of the mirror from the segment keys and the content of the last segment. */
    static MirrorPosition position(MirrorStore store, String clusterId) {
        return position(store, clusterId, Long.MAX_VALUE);
    }

    /** The same for the segments that begin below {@code endOffset}. */
    static MirrorPosition position(MirrorStore store, String clusterId, long endOffset) {
        List<Long> segments =
                store.await("listing the metadata mirror", store.list(MirrorKeys.logPrefix(clusterId))).stream()
                        .map(MirrorKeys::baseOffset)
                        .filter(offset -> offset >= 0 && offset < endOffset)
                        .toList();
        if (segments.isEmpty()) {
            return MirrorPosition.EMPTY;
        }
        Header last = header(store, clusterId, segments.get(segments.size() - 1));
        return new MirrorPosition(last.endOffset(), last.epoch(), last.timestampMs(), last.snapshot(), segments);
    }

    /**
     * What a new leader needs to continue the mirror.
     *
     * @param last the last segment with an intact header; empty if there is none
     * @param lastBaseOffset of the last segment, intact or not; 0 if there is none
     * @param voters as {@link MirrorVoters#read}
     */
    record Tail(Optional<Header> last, long lastBaseOffset, long segmentsAfterSnapshot, String voters) {}

    /** Does not block. */
    static CompletableFuture<Tail> tail(MirrorStore store, String clusterId) {
        CompletableFuture<String> voters = MirrorVoters.read(store, clusterId);
        return store.list(MirrorKeys.logPrefix(clusterId)).thenCompose(keys -> {
            List<Long> bases = keys.stream()
                    .map(MirrorKeys::baseOffset)
                    .filter(base -> base >= 0)
                    .toList();
            return lastIntact(store, clusterId, bases).thenCombine(voters, (last, found) -> {
                long snapshotEnd =
                        last.map(header -> header.snapshot().endOffset()).orElse(0L);
                return new Tail(
                        last,
                        bases.isEmpty() ? 0 : bases.get(bases.size() - 1),
                        bases.stream().filter(base -> base >= snapshotEnd).count(),
                        found);
            });
        });
    }

    private static CompletableFuture<Optional<Header>> lastIntact(
            MirrorStore store, String clusterId, List<Long> bases) {
        if (bases.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String key = MirrorKeys.segment(clusterId, bases.get(bases.size() - 1));
        return store.read(key)
                .thenApply(bytes -> MirrorObject.intactHeader(key, bytes))
                .thenCompose(header -> header.isPresent()
                        ? CompletableFuture.completedFuture(header)
                        : lastIntact(store, clusterId, bases.subList(0, bases.size() - 1)));
    }

    static Header header(MirrorStore store, String clusterId, long baseOffset) {
        String key = MirrorKeys.segment(clusterId, baseOffset);
        return MirrorObject.decodeHeader(key, store.await("reading " + key, store.read(key)));
    }

    /** Passes the records up to {@code position} to {@code sink}: first its snapshot, then the segments after it. */
    static void forEachRun(MirrorStore store, String clusterId, MirrorPosition position, Consumer<MirrorRecords> sink) {
        if (position.snapshot().exists()) {
            String key = MirrorKeys.snapshot(clusterId, position.snapshot());
            MirrorObject snapshot = MirrorObject.decode(key, store.await("reading " + key, store.read(key)));
            requireSnapshot(key, snapshot.header(), position.snapshot());
            for (long part = 0; part < snapshot.header().baseOffset(); part++) {
                String partKey = MirrorKeys.snapshotPart(key, part);
                MirrorObject read =
                        MirrorObject.decode(partKey, store.await("reading " + partKey, store.read(partKey)));
                requireSnapshot(partKey, read.header(), position.snapshot());
                read.runs().forEach(sink);
            }
            snapshot.runs().forEach(sink);
        }
        forEachRunFrom(
                store, clusterId, position, Math.max(0, position.snapshot().endOffset()), sink);
    }

    /** Passes the records from {@code snapshotEnd} to {@code position} to a {@code sink} that has the earlier ones. */
    static void forEachRunFrom(
            MirrorStore store,
            String clusterId,
            MirrorPosition position,
            long snapshotEnd,
            Consumer<MirrorRecords> sink) {
        long next = snapshotEnd;
        // The snapshot may end between two batches of the same segment.
        long first =
                position.segments().stream().filter(base -> base <= snapshotEnd).reduce(snapshotEnd, (a, b) -> b);
        Deque<Long> wanted = new ArrayDeque<>(
                position.segments().stream().filter(base -> base >= first).toList());
        Deque<Read> reading = new ArrayDeque<>();
        while (!wanted.isEmpty() || !reading.isEmpty()) {
            while (!wanted.isEmpty() && reading.size() < READS_AT_ONCE) {
                String key = MirrorKeys.segment(clusterId, wanted.removeFirst());
                reading.add(new Read(key, store.read(key)));
            }
            Read read = reading.removeFirst();
            MirrorObject segment = MirrorObject.decode(read.key, store.await("reading " + read.key, read.bytes));
            if (segment.header().endOffset() <= snapshotEnd) {
                continue;
            }
            requireNext(store, read.key, segment.header(), next, snapshotEnd);
            segment.runs().stream()
                    .filter(run -> run.lastOffset() >= snapshotEnd)
                    .forEach(sink);
            next = segment.header().endOffset();
        }
        if (next != position.endOffset()) {
            throw hole(store, next, position.endOffset());
        }
    }

    private static void requireSnapshot(String key, Header header, SnapshotRef wanted) {
        boolean isSnapshot = header.kind() == Kind.SNAPSHOT || header.kind() == Kind.SNAPSHOT_END;
        if (!isSnapshot || header.endOffset() != wanted.endOffset()) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Metadata mirror object " + key + " is a " + header.kind() + " that ends at offset "
                            + header.endOffset()
                            + ", not the snapshot that its name indicates; do not modify the bucket");
        }
    }

    private static void requireNext(MirrorStore store, String key, Header header, long next, long snapshotEnd) {
        boolean follows = next == snapshotEnd ? header.baseOffset() <= next : header.baseOffset() == next;
        if (!follows) {
            throw hole(store, next, header.baseOffset());
        }
        if (header.kind() == Kind.GAP) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "Metadata mirror object " + key
                            + " is a placeholder for records that exist only in a snapshot at offset "
                            + header.endOffset()
                            + ", but the latest mirror segment does not refer to that snapshot; do not modify the bucket");
        }
    }

    private static FreshetException hole(MirrorStore store, long from, long to) {
        return new FreshetException(
                ErrorKind.CORRUPT,
                "The metadata mirror in " + store.describe() + " is missing the records from offset " + from + " to "
                        + to
                        + "; an object was deleted manually. Restore it, or start from the node's own metadata directory");
    }

    private record Read(String key, CompletableFuture<byte[]> bytes) {}
}
