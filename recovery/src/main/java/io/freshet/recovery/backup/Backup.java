// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.ObjectState;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies a cluster's object store to a backup, one point per round. It only reads the source. A point is written after all of its objects,
 * and deleted before them, so the process may be killed at any time. Used by one thread, except for {@link #currentAsOfMs}.
 */
public final class Backup implements AutoCloseable {
    private static final int MAX_PASSES = 30;

    /** The deletion of an object is in the mirror after this many passes, even without a grace period. */
    private static final int MAX_PASSES_PER_PROBLEM = 8;

    private static final Duration PASS_PAUSE = Duration.ofSeconds(1);
    private static final long IDLE_AUDIT_PERIOD_MS = Duration.ofMinutes(5).toMillis();
    private static final long AUDIT_PERIOD_MS = Duration.ofHours(1).toMillis();
    private static final long RELOAD_PERIOD_MS = Duration.ofDays(1).toMillis();

    private final OpenStore source;
    private final OpenStore target;
    private final StoreLocation sourceLocation;
    private final StoreLocation targetLocation;
    private final Path scratch;
    private final Clock clock;
    private final ParallelReads threads = new ParallelReads(ObjectCopier.THREADS);
    private @Nullable MirrorCopy mirror;
    private @Nullable BackupContents contents;
    private List<String> lostObjects = List.of();

    /** For each live object that the source lacks or has damaged, the number of consecutive passes that have seen that. */
    private Map<String, Integer> unreadable = Map.of();

    private long loadedAtMs;
    private long auditedAtMs;
    private volatile long currentAsOfMs;

    /**
     * The result of a round.
     *
     * @param points all points of the backup, oldest first
     * @param isNew whether the round wrote the last of them; it writes none if the metadata is unchanged
     */
    public record Round(List<BackupPoint> points, boolean isNew, long copiedObjects, long copiedBytes) {}

    private Backup(String sourceUri, String targetUri, Path scratch, Clock clock) {
        this.sourceLocation = StoreLocation.of(sourceUri);
        this.targetLocation = StoreLocation.of(targetUri);
        if (sourceLocation.overlaps(targetLocation)) {
            throw invalid("The target " + targetLocation + " overlaps the cluster's object store " + sourceLocation
                    + "; use another bucket");
        }
        this.scratch = scratch;
        this.clock = clock;
        this.source = OpenStore.open(sourceUri);
        try {
            this.target = OpenStore.open(targetUri);
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /** Fails unless {@code store} is a backup of this cluster. Object IDs are unique only within a cluster. */
    public static void requireOf(String clusterId, OpenStore store) {
        if (BackupPoints.owner(store)
                .filter(owner -> owner.clusterId().equals(clusterId))
                .isEmpty()) {
            throw invalid(store.describe() + " is not a backup of cluster " + clusterId + "; check --from");
        }
    }

    /** @param scratch a directory for a copy of the metadata */
    public static Backup open(String sourceUri, String targetUri, Path scratch, Clock clock) {
        return new Backup(sourceUri, targetUri, scratch.resolve("metadata"), clock);
    }

    /** The time of the newest point, or the later time at which the source was verified to be unchanged; 0 if unknown. Any thread. */
    public long currentAsOfMs() {
        return currentAsOfMs;
    }

    /**
     * Writes a point for the end of the mirror, and deletes what has expired. After a failure, it can be called again. A damaged table
     * or data object does not prevent the point, but fails the round, so that the complete points do not expire.
     */
    public Round run(Duration keep) {
        BackupPoints.Owner owner = requireOwner();
        BackupContents held = contents();
        if (mirror == null) {
            mirror = new MirrorCopy(new ObjectMirrorStore(source.writable()), owner.clusterId(), scratch);
        }
        MirrorCopy copy = mirror;
        ObjectCopier copier = new ObjectCopier(source, target, threads);
        Map<String, Integer> problems = new HashMap<>();
        for (int pass = 1; ; pass++) {
            try {
                boolean isNew = pass(copy, owner.clusterId(), held, copier, pass >= MAX_PASSES_PER_PROBLEM);
                held.expire(keep);
                return new Round(held.points(), isNew, copier.objects(), copier.bytes());
            } catch (FreshetException e) {
                // The cluster deletes objects and mirror segments at any time. Each pass copies only what is newer than
                // the last.
                boolean mayBeRace = e.kind() == ErrorKind.MISSING || e.kind() == ErrorKind.CORRUPT;
                if (!mayBeRace
                        || problems.merge(String.valueOf(e.getMessage()), 1, Integer::sum) == MAX_PASSES_PER_PROBLEM) {
                    throw e;
                }
                if (pass == MAX_PASSES) {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "The cluster deletes objects faster than the backup copies them. Retry, which continues"
                                    + " the copy, or increase storage.delete.grace.ms",
                            e);
                }
            }
            Threads.pause(PASS_PAUSE);
        }
    }

    /** Checks that the backup is that of the source's cluster, and claims an empty target. */
    private BackupPoints.Owner requireOwner() {
        OwnerObject named = OwnerObject.read(source.writable());
        if (named.mirrored().isEmpty() || !named.mirrored().equals(named.clusterId())) {
            throw invalid(source.describe() + " has no metadata mirror of a cluster. Check the URI and metadata.mirror."
                    + " If the store was emptied, restore the cluster with bin/freshet storage restore --from");
        }
        BackupPoints.Owner wanted = new BackupPoints.Owner(
                BackupPoints.VERSION,
                named.mirrored().orElseThrow(),
                named.stored().map(stored -> stored.mark().storeId().toString()).orElse(""));
        BackupPoints.Owner found = BackupPoints.owner(target).orElseGet(() -> {
            Optional<String> key = BackupPoints.anyKey(target);
            if (key.isPresent() && BackupPoints.owner(target).isEmpty()) {
                throw invalid(target.describe() + " is not a backup and contains " + key.get()
                        + "; use an empty bucket or prefix");
            }
            contents = null;
            return Documents.agree(target, BackupPoints.OWNER_KEY, wanted, BackupPoints.Owner.class);
        });
        if (!found.equals(wanted)) {
            throw invalid(target.describe() + " is the backup of cluster " + found.clusterId() + " (store ID "
                    + found.storeId() + "), but " + source.describe() + " belongs to cluster " + wanted.clusterId()
                    + " (store ID " + wanted.storeId()
                    + "). Check the URIs. A new or restored cluster needs a new target");
        }
        if (mirror != null && contents == null) {
            mirror.close();
            mirror = null;
        }
        return found;
    }

    private BackupContents contents() {
        BackupContents held = contents;
        if (held == null || clock.wallMs() - loadedAtMs > RELOAD_PERIOD_MS || !held.isCurrent()) {
            contents = null;
            held = new BackupContents(target, threads);
            contents = held;
            loadedAtMs = clock.wallMs();
            currentAsOfMs = held.newest().map(BackupPoint::timeMs).orElse(0L);
        }
        return held;
    }

    /** Returns whether it wrote a point. */
    private boolean pass(
            MirrorCopy copy, String clusterId, BackupContents held, ObjectCopier copier, boolean mayOmitTables) {
        long startMs = clock.wallMs();
        MirroredState state = copy.readToEnd();
        Optional<BackupPoint> previous = held.newest();
        requireUsable(copy, state, previous);
        MirroredState.Summary summary = state.summary();
        boolean isNew = previous.isEmpty() || previous.get().endOffset() < summary.endOffset();

        held.clearSelection();
        List<String> missing = new ArrayList<>();
        include(held, copier, OptionalObjects.of(state, source, held.keys(ObjectKeys.CHECKPOINT_PREFIX)));
        SourceAudit.forEachLivePage(
                state,
                page -> missing.addAll(
                        include(held, copier, page.stream().map(Item::of).toList())));

        BackupTables.Copied tables = BackupTables.copy(
                state,
                source,
                keys -> include(held, copier, keys.stream().map(Item::of).toList()));
        if (!tables.omitted().isEmpty() && !mayOmitTables) {
            throw new FreshetException(ErrorKind.MISSING, "Cannot copy the tables " + tables.omitted());
        }
        boolean isAudited = audit(copy, state, startMs, isNew ? AUDIT_PERIOD_MS : IDLE_AUDIT_PERIOD_MS);
        missing.addAll(lostObjects);
        requireLasting(missing);
        // Last, because the segments of a failed round could belong to a history that the source abandons.
        requireNone(include(held, copier, copy.keys().stream().map(Item::of).toList()));
        if (isNew) {
            // A wrong clock at the source must not expire the earlier points.
            long timeMs = Math.min(summary.lastChangeMs(), clock.wallMs() + SourceAudit.COMMIT_DELAY_MS);
            BackupPoint point = new BackupPoint(
                    previous.map(BackupPoint::number).orElse(0L) + 1,
                    Math.max(timeMs, previous.map(BackupPoint::timeMs).orElse(0L)),
                    summary.endOffset(),
                    clusterId,
                    copy.voters(),
                    sourceLocation,
                    walStores(state),
                    held.addTableFiles(tables.keys()));
            held.write(point);
        }
        if (!missing.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    source.describe() + " lacks objects or has damaged ones, such as " + missing.get(0)
                            + ". The newest point has everything else, and no point expires meanwhile. Check the bucket's lifecycle rules,"
                            + " and run bin/freshet storage repair --deep --from with this backup");
        }
        tables.requireComplete();
        currentAsOfMs = Math.max(currentAsOfMs, held.newest().orElseThrow().timeMs());
        if (isAudited) {
            currentAsOfMs = Math.max(currentAsOfMs, startMs - SourceAudit.COMMIT_DELAY_MS);
        }
        return isNew;
    }

    /** Selects the objects for the next point, copies those that the backup lacks, and returns those that the source lacks too. */
    private static List<String> include(BackupContents held, ObjectCopier copier, List<Item> items) {
        return copier.copy(items.stream().filter(item -> !held.select(item)).toList(), held::add);
    }

    private void requireUsable(MirrorCopy copy, MirroredState state, Optional<BackupPoint> previous) {
        if (state.wasTurnedOff() || state.image().features().metadataVersion().isEmpty()) {
            throw invalid("The metadata mirror in " + source.describe()
                    + " is turned off or empty; set metadata.mirror=async, and start the cluster");
        }
        if (previous.isPresent() && !copy.continues(previous.get().endOffset())) {
            throw invalid("The metadata mirror in " + source.describe() + " does not continue the backup's point "
                    + previous.get().time() + ", so the store is an older copy or has lost objects."
                    + " Restore the cluster from the backup, or use a new target");
        }
        for (StoreLocation wal : walStores(state)) {
            if (wal.overlaps(targetLocation)) {
                throw invalid("The target overlaps the cluster's WAL store " + wal + "; use another bucket");
            }
        }
    }

    /**
     * Audits the source if that is due, and returns whether it was. The objects that the listing lacked are all checked against a later state,
     * because a busy cluster deletes some during every listing.
     */
    private boolean audit(MirrorCopy copy, MirroredState state, long startMs, long periodMs) {
        boolean isDue = lostObjects.isEmpty() && Math.abs(startMs - auditedAtMs) >= periodMs;
        if (isDue) {
            List<String> keys = copy.keys();
            long mirroredAtMs = source.stat(keys.get(keys.size() - 1))
                    .map(ObjectStat::modifiedAtMs)
                    .orElse(Long.MAX_VALUE);
            lostObjects = SourceAudit.missingObjects(source, state, mirroredAtMs, startMs);
            auditedAtMs = startMs;
        } else {
            lostObjects = lostObjects.stream()
                    .filter(key -> state.manifests()
                                    .objectStates(List.of(ObjectKeys.objectId(key)))
                                    .get(0)
                            == ObjectState.LIVE)
                    .dropWhile(key -> source.stat(key).isPresent())
                    .toList();
        }

        return isDue;
    }

    /** Fails for an object that the cluster may just have replaced. */
    private void requireLasting(List<String> missing) {
        Map<String, Integer> passes = new HashMap<>();
        missing.forEach(key -> passes.put(key, unreadable.getOrDefault(key, 0) + 1));
        unreadable = passes;
        requireNone(missing.stream()
                .filter(key -> passes.getOrDefault(key, 0) < MAX_PASSES_PER_PROBLEM)
                .toList());
    }

    private void requireNone(List<String> missing) {
        if (!missing.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    source.describe() + " lacks objects that its metadata mirror refers to, such as " + missing.get(0)
                            + ". No point was written. Check the bucket's lifecycle rules and that the mirror is"
                            + " not stalled; then restore the objects, or restore the cluster from the backup");
        }
    }

    private static List<StoreLocation> walStores(MirroredState state) {
        return state.manifests().wals().stream()
                .flatMap(wal -> wal.placement().stores().stream())
                .filter(store -> !store.isReplica())
                .map(store -> StoreLocation.of(store.uri()))
                .distinct()
                .toList();
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    @Override
    public void close() {
        threads.close();
        if (mirror != null) {
            mirror.close();
        }
        source.close();
        target.close();
    }
}
