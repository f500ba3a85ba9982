// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.storage.inspect.Finding;
import io.freshet.storage.inspect.Finding.Kind;
import io.freshet.storage.inspect.ManifestCheck;
import io.freshet.storage.inspect.ObjectLayout;
import io.freshet.storage.inspect.SegmentDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Verifies a running node's storage in five passes: the objects that manifests refer to, the manifests against those objects, the slots
 * of S3 WALs, the schema registry's log, and the bucket against the quorum. The node keeps running, so a suspected problem is checked
 * again before it is reported. Memory is bounded by pagination and a budget for object digests. Used by one thread; reads run in parallel.
 */
public final class Fsck {
    private static final long DIGEST_BYTES = 64L << 20;
    private static final int OBJECTS_PER_PROGRESS = 1000;

    private final RecoveryListener listener;
    private final NodeStorage node;
    private final StorageResponses.Overview overview;
    private final OpenStore store;
    private final ParallelReads reads;
    private final boolean deep;
    private final Findings findings;
    private final Map<Long, SegmentDigest> digests = new LinkedHashMap<>(16, 0.75f, true);
    private long digestBytes;
    private long objects;
    private long objectBytes;
    private long streams;
    private long segments;
    private final WalFsck wals;
    private long young;
    private long retired;

    private Fsck(
            RecoveryListener listener,
            NodeStorage node,
            StorageResponses.Overview overview,
            OpenStore store,
            ParallelReads reads,
            boolean deep,
            PlacedWals placed) {
        this.listener = listener;
        this.node = node;
        this.overview = overview;
        this.store = store;
        this.reads = reads;
        this.deep = deep;
        this.findings = new Findings(listener);
        this.wals = new WalFsck(listener, node, placed, reads, deep, findings);
    }

    /**
     * The result. The component names are the fields of {@code freshet storage fsck --output json}.
     *
     * @param findings the first 10,000 of {@code findingCount}
     * @param warnings problems that have lost no records, such as an unreachable store of an express WAL
     */
    public record Report(
            String clusterId,
            String store,
            boolean deep,
            long objects,
            long objectBytes,
            long streams,
            long segments,
            long wals,
            long slots,
            long retiredObjects,
            long youngUnknownObjects,
            long findingCount,
            List<Finding> findings,
            List<String> warnings) {}

    /**
     * Verifies {@code store} against the metadata of {@code node}. Writes nothing.
     *
     * @param overview the node's state at the start
     * @param threads how many objects are read in parallel, 1 to 256
     * @param deep whether to read every block, not only the header and tail of each object
     */
    public static Report run(
            NodeStorage node,
            StorageResponses.Overview overview,
            OpenStore store,
            int threads,
            boolean deep,
            WalStoreOptions walStores,
            RecoveryListener listener) {
        try (PlacedWals placed = new PlacedWals(store, walStores);
                ParallelReads reads = new ParallelReads(threads)) {
            return new Fsck(listener, node, overview, store, reads, deep, placed).verify();
        }
    }

    private Report verify() {
        listener.progress(
                "fsck: cluster " + overview.clusterId() + ", " + store.describe() + (deep ? ", reading all data" : ""));
        if (overview.stagedObjects() > 0) {
            findings.warn(
                    overview.stagedObjects()
                            + " objects wait for the store on the disks of nodes, and are not verified; run fsck again when freshet status no longer reports them");
        }
        node.forEachObjectPage(this::checkObjects);
        listener.progress("fsck: " + objects + " objects verified; checking the manifests");
        node.forEachStream(this::checkStream);
        listener.progress("fsck: " + streams + " manifests verified; checking the S3 WALs and the bucket");
        List<StorageResponses.Wal> knownWals = node.wals();
        long slots = knownWals.stream().mapToLong(wals::check).sum();
        RegistryFsck.run(store, reads, overview.registryRevision(), findings, listener);
        store.forEachPage(ObjectKeys.DATA_PREFIX, this::checkListed);
        return new Report(
                overview.clusterId(),
                store.describe(),
                deep,
                objects,
                objectBytes,
                streams,
                segments,
                knownWals.size(),
                slots,
                retired,
                young,
                findings.count(),
                findings.kept(),
                findings.warnings());
    }

    private void checkObjects(List<LiveObject> page) {
        reads.forEach(
                page,
                object -> {
                    ObjectVerdict verdict =
                            ObjectVerdict.of(store, ObjectKeys.dataKey(object.objectId()), object.sizeBytes(), deep);
                    return deep ? verdict.withStateBlocks(store) : verdict;
                },
                verdict -> {
                    ObjectLayout layout = verdict.layout();
                    if (layout != null) {
                        objectBytes += layout.sizeBytes();
                        keep(layout);
                    }
                    if (++objects % OBJECTS_PER_PROGRESS == 0) {
                        listener.progress("fsck: " + objects + " objects, " + findings.count() + " findings");
                    }
                    verdict.findings().forEach(this::addIfStillLive);
                });
    }

    /** An object that was replaced and deleted after it was listed is not a finding. */
    private void addIfStillLive(Finding finding) {
        if (node.known(List.of(finding.objectId())).get(0).equals("live")) {
            findings.add(finding);
        }
    }

    private void checkStream(StorageResponses.Stream stream) {
        streams++;
        List<Finding> found = manifest(stream);
        if (!found.isEmpty()) {
            List<StorageResponses.Stream> now = node.stream(stream.streamId());
            found = now.isEmpty() ? List.of() : manifest(now.get(0));
        }
        found.forEach(findings::add);
    }

    private List<Finding> manifest(StorageResponses.Stream stream) {
        ManifestCheck check = new ManifestCheck(stream.streamId(), stream.startOffset(), stream.endOffset());
        List<Finding> contradictions = new ArrayList<>();
        long[] count = new long[1];
        node.forEachSegment(stream.streamId(), stream.startOffset(), row -> {
            if (row.startOffset() < stream.endOffset()) {
                check.add(row);
                count[0]++;
                compare(row).ifPresent(contradictions::add);
            }
        });
        segments += count[0];
        List<Finding> all = new ArrayList<>(check.finish());
        all.addAll(contradictions);
        return all;
    }

    private Optional<Finding> compare(StreamSegment row) {
        SegmentDigest digest = digests.get(row.objectId());
        if (digest == null) {
            ObjectVerdict verdict =
                    ObjectVerdict.of(store, ObjectKeys.dataKey(row.objectId()), ObjectVerdict.ANY_SIZE, false);
            ObjectLayout layout = verdict.layout();
            if (layout == null || layout.footer() == null || !verdict.findings().isEmpty()) {
                return Optional.empty(); // the object already has a finding
            }
            digest = keep(layout);
        }
        return digest.contradiction(row)
                .map(message -> Finding.ofRange(
                        Kind.CONTRADICTION,
                        row.objectId(),
                        row.streamId(),
                        row.startOffset(),
                        row.endOffset(),
                        message));
    }

    private SegmentDigest keep(ObjectLayout layout) {
        SegmentDigest digest = SegmentDigest.of(layout.segments());
        if (!layout.damages().isEmpty() || digests.putIfAbsent(layout.objectId(), digest) != null) {
            return digest;
        }
        digestBytes += digest.heapBytes();
        var eldest = digests.entrySet().iterator();
        while (digestBytes > DIGEST_BYTES && eldest.hasNext()) {
            digestBytes -= eldest.next().getValue().heapBytes();
            eldest.remove();
        }
        return digest;
    }

    private void checkListed(List<ObjectStat> page) {
        List<ObjectStat> ours = page.stream()
                .filter(object -> ObjectKeys.objectId(object.key()) >= 0)
                .toList();
        page.stream()
                .filter(object -> ObjectKeys.objectId(object.key()) < 0)
                .forEach(object -> findings.add(Finding.ofObject(
                        Kind.EXTRA,
                        object.key(),
                        -1,
                        -1,
                        "the key is not a Freshet object key; Freshet never modifies or deletes this object")));
        List<String> states = node.known(
                ours.stream().map(object -> ObjectKeys.objectId(object.key())).toList());
        for (int i = 0; i < ours.size(); i++) {
            if (states.get(i).equals("retired")) {
                retired++;
            } else if (states.get(i).equals("unknown")) {
                unknown(ours.get(i));
            }
        }
    }

    private void unknown(ObjectStat object) {
        long ageMs = overview.nowMs() - object.modifiedAtMs();
        if (ageMs <= overview.orphanGraceMs()) {
            young++;
            return;
        }
        findings.add(Finding.ofObject(
                Kind.EXTRA,
                object.key(),
                ObjectKeys.objectId(object.key()),
                -1,
                "the object is not in the cluster metadata; it has " + object.sizeBytes() + " bytes and is "
                        + ageMs / 1000
                        + " s old, which exceeds the orphan grace period, so the sweeper will delete it"));
    }
}
