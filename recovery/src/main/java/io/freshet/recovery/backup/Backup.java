// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.StagedObject;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.CheckedRead;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.CoordinatorHistory;
import io.freshet.server.admission.OwnerObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies a cluster's object store to a backup, one point per round. It only reads the source. A point is written after all of its objects,
 * and deleted before them, so the process may be killed at any time. Used by one thread, except for {@link #currentAsOfMs} and
 * {@link #status}.
 */
public final class Backup implements AutoCloseable {
    private static final int MAX_PASSES = 30;

    /** The deletion of an object is in the mirror after this many passes, even without a grace period. */
    private static final int MAX_PASSES_PER_PROBLEM = 8;

    private static final Duration PASS_PAUSE = Duration.ofSeconds(1);
    private static final long IDLE_AUDIT_PERIOD_MS = Duration.ofMinutes(5).toMillis();
    private static final long AUDIT_PERIOD_MS = Duration.ofHours(1).toMillis();
    private static final int MAX_TRACKED_PROBLEMS = 1000;
    private static final String REPAIR_ADVICE =
            "If the store has lost objects, leave the brokers running, check the bucket's lifecycle rules,"
                    + " and run bin/freshet storage repair --from with this backup";

    private final OpenStore source;
    private final OpenStore target;
    private final StoreLocation sourceLocation;
    private final StoreLocation targetLocation;
    private final Path scratch;
    private final Clock clock;
    private final ParallelReads threads = new ParallelReads(ObjectCopier.THREADS);
    private final LiveObjects live = new LiveObjects();
    private final CheckedMirror sourceMirror;
    private final SourceAudit sourceAudit;
    private StoredObjects stored;
    private TargetAudit targetAudit;
    private @Nullable MirrorCopy mirror;
    private @Nullable BackupContents contents;

    /** For each live object that the source lacks or has damaged, the number of consecutive passes that have seen that. */
    private Map<String, Integer> unreadable = Map.of();

    private long replayedAtMs;
    private long damagedInSource;
    private volatile long currentAsOfMs;
    private volatile long uploadsLateSinceMs = Long.MAX_VALUE;
    private volatile Status status = new Status(0, 0, 0, 0);

    /** The size of the backup, and the numbers of objects that are known to be missing or damaged. */
    public record Status(long sizeBytes, long damagedInSource, long damagedInNewestPoint, long damagedInOlderPoints) {}

    /**
     * The result of a round.
     *
     * @param points all points of the backup, oldest first
     * @param isNew whether the round wrote the last of them; it writes none if the metadata is unchanged
     */
    public record Round(List<BackupPoint> points, boolean isNew, long copiedObjects, long copiedBytes) {}

    Backup(String sourceUri, String targetUri, Function<String, OpenStore> stores, Path scratch, Clock clock) {
        this.sourceLocation = StoreLocation.of(sourceUri);
        this.targetLocation = StoreLocation.of(targetUri);
        if (sourceLocation.overlaps(targetLocation)) {
            throw invalid("The target " + targetLocation + " overlaps the cluster's object store " + sourceLocation
                    + "; use another bucket");
        }
        this.scratch = scratch;
        this.clock = clock;
        this.source = stores.apply(sourceUri);
        try {
            this.target = stores.apply(targetUri);
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
        this.sourceMirror = CheckedMirror.ofSource(source, target);
        this.sourceAudit = new SourceAudit(source);
        this.stored = new StoredObjects(target, threads);
        this.targetAudit = new TargetAudit(stored, clock.nanoTime());
    }

    /** Fails unless {@code store} is a backup of this cluster. Object IDs are unique only within a cluster. */
    public static void requireOf(String clusterId, OpenStore store) {
        if (BackupPoints.owner(store)
                .filter(owner -> owner.clusterId().equals(clusterId))
                .isEmpty()) {
            throw invalid(store.describe() + " is not a backup of cluster " + clusterId + "; check --from");
        }
    }

    /** What the table files of the newest point contained when they were copied, by key. */
    public static Map<String, CheckedRead.Content> tableFiles(OpenStore backup) {
        NavigableSet<Long> points = BackupPoints.numbers(backup);
        return points.isEmpty() ? Map.of() : BackupTables.contents(points.last(), backup, damage -> {});
    }

    /** @param scratch a directory for a copy of the metadata */
    public static Backup open(String sourceUri, String targetUri, Path scratch, Clock clock) {
        return new Backup(sourceUri, targetUri, OpenStore::open, scratch, clock);
    }

    /**
     * When the backup was last known to be current: usually the time of the newest point, or the earlier time from which a broker has
     * not uploaded its records. 0 if there is no point, or if the newest one is damaged. Any thread.
     */
    public long currentAsOfMs() {
        return status.damagedInNewestPoint > 0 ? 0 : Math.min(currentAsOfMs, uploadsLateSinceMs);
    }

    /** Any thread. */
    public Status status() {
        return status;
    }

    /**
     * Checks a part of the backup, writes a point for the end of the mirror, and deletes what has expired. After a failure, it can be
     * called again. A damaged object does not prevent the point, but fails the round, so that the complete points do not expire.
     */
    public Round run(Duration keep) {
        try {
            BackupContents held = auditTarget();
            publish(held);
            ObjectCopier copier = new ObjectCopier(source, target, threads);
            if (Math.abs(clock.wallMs() - replayedAtMs) >= AUDIT_PERIOD_MS) {
                held.retryReplays();
                replayedAtMs = clock.wallMs();
            }
            targetAudit.repair(held.damaged(), copier);
            held.repairDocuments();
            held.upgradeNewest();
            boolean wasUnknown = held.newestObjects().isEmpty();
            boolean isNew = writePoint(held, copier);
            if (wasUnknown) {
                held.retryReplays();
            }
            held.expire(keep);
            return new Round(held.points(), isNew, copier.objects(), copier.bytes());
        } finally {
            if (contents != null) {
                publish(contents);
            }
        }
    }

    /** A backup that is already loaded is checked even if the source is unavailable. */
    private BackupContents auditTarget() {
        if (contents != null && contents.isCurrent()) {
            stored.listSome();
            targetAudit.read(contents.needed());
        } else {
            contents = null;
            currentAsOfMs = 0;
        }
        BackupPoints.Owner owner = requireOwner();
        BackupContents held = contents;
        if (held == null) {
            stored.listAll();
            held = new BackupContents(target, owner, stored, threads, scratch);
            contents = held;
            publish(held);
            currentAsOfMs = held.newest().map(BackupPoint::timeMs).orElse(0L);
            targetAudit.read(held.needed());
        }
        return held;
    }

    private void publish(BackupContents held) {
        KeySet damaged = held.damaged();
        long newest =
                held.newestObjects().map(damaged::intersection).orElse(damaged).size();
        status = new Status(stored.totalBytes(), damagedInSource, newest, damaged.size() - newest);
    }

    /** Returns false if nothing has changed. */
    private boolean writePoint(BackupContents held, ObjectCopier copier) {
        if (mirror == null) {
            mirror = new MirrorCopy(sourceMirror, held.clusterId(), scratch.resolve("metadata"));
        }
        MirrorCopy copy = mirror;
        Map<String, Integer> problems = new HashMap<>();
        for (int pass = 1; ; pass++) {
            try {
                return pass(copy, held, copier, pass >= MAX_PASSES_PER_PROBLEM);
            } catch (FreshetException e) {
                // The cluster deletes objects and mirror segments at any time. Each pass copies only what is newer than
                // the last.
                if (!CheckedRead.isDamage(e)) {
                    throw e;
                }
                if (problems.merge(String.valueOf(e.getMessage()), 1, Integer::sum) == MAX_PASSES_PER_PROBLEM) {
                    damagedInSource = Math.max(1, damagedInSource);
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

    static BackupPoints.Owner ownerOf(OpenStore source) {
        OwnerObject named = OwnerObject.read(source.writable());
        if (named.mirrored().isEmpty() || !named.mirrored().equals(named.clusterId())) {
            throw invalid(source.describe() + " has no metadata mirror of a cluster. Check the URI and metadata.mirror."
                    + " " + REPAIR_ADVICE);
        }
        return new BackupPoints.Owner(
                BackupPoints.VERSION,
                named.mirrored().orElseThrow(),
                named.stored().map(stored -> stored.mark().storeId().toString()).orElse(""));
    }

    /** Checks that the backup is that of the source's cluster, and claims an empty target. */
    private BackupPoints.Owner requireOwner() {
        BackupPoints.Owner wanted = ownerOf(source);
        BackupPoints.Owner found = BackupPoints.owner(target).orElseGet(() -> {
            Optional<String> key = BackupPoints.anyKey(target);
            if (key.isPresent() && BackupPoints.owner(target).isEmpty()) {
                throw invalid(target.describe() + " is not a backup and contains " + key.get()
                        + "; use an empty bucket or prefix");
            }
            contents = null;
            stored = new StoredObjects(target, threads);
            targetAudit = new TargetAudit(stored, 0);
            return Documents.agree(target, BackupPoints.OWNER_KEY, wanted, BackupPoints.Owner.class);
        });
        requireSame(found, target, wanted, source);
        if (mirror != null && contents == null) {
            mirror.close();
            mirror = null;
        }
        return found;
    }

    static void requireSame(BackupPoints.Owner found, OpenStore target, BackupPoints.Owner wanted, OpenStore source) {
        if (!found.equals(wanted) && wanted.storeId().isEmpty()) {
            throw invalid(source.describe() + " has no meta/owner. " + REPAIR_ADVICE);
        }
        if (!found.equals(wanted)) {
            throw invalid(
                    target.describe() + " is the backup of cluster " + found.clusterId() + " (store ID "
                            + found.storeId() + "), but " + source.describe() + " belongs to cluster "
                            + wanted.clusterId()
                            + " (store ID " + wanted.storeId()
                            + "). Check the URIs. A new or restored cluster needs a new target, and so does a store that was claimed again");
        }
    }

    /** Returns whether it wrote a point. */
    private boolean pass(MirrorCopy copy, BackupContents held, ObjectCopier copier, boolean mayOmitTables) {
        long startMs = clock.wallMs();
        MirroredState state = withoutStagedObjects(copy);
        Optional<BackupPoint> previous = held.newest();
        long number = held.nextNumber();
        MirrorHistory history = new MirrorHistory(source, target, stored, held, copy);
        requireUsable(history, state, previous);
        MirroredState.Summary summary = state.summary();
        boolean hasAdvanced = previous.isEmpty() || previous.get().endOffset() < summary.endOffset();

        KeySet data = live.of(state, stored);
        KeySet objects = data.copy();
        KeySet missing = new KeySet();
        List<String> optional = OptionalObjects.of(state, source, stored.checkpoints()).stream()
                .map(Item::key)
                .toList();
        stored.copy(copier, optional).stream()
                .filter(key -> source.stat(key).isPresent())
                .forEach(missing.names()::add);
        optional.stream().filter(stored::has).forEach(objects.names()::add);
        stored.lacking(data).forEachBatch(keys -> stored.copy(copier, keys).forEach(key -> missing.set(key, true)));

        BackupTables.Copied tables = BackupTables.copy(state, source, stored, copier);
        if (!tables.omitted().isEmpty() && !mayOmitTables) {
            throw new FreshetException(ErrorKind.MISSING, "Cannot copy the tables " + tables.omitted());
        }
        objects.names().addAll(tables.keys());
        List<String> segments = copy.keys();
        objects.names().addAll(segments);
        boolean isAudited = sourceAudit.run(
                state,
                data,
                segments.get(segments.size() - 1),
                startMs,
                hasAdvanced ? AUDIT_PERIOD_MS : IDLE_AUDIT_PERIOD_MS);
        missing.addAll(sourceAudit.lost());
        sourceMirror
                .unreadable()
                .removeIf(key -> !objects.contains(key)
                        || CheckedRead.verify(source, Item.of(key)).isPresent());
        missing.names().addAll(sourceMirror.unreadable());
        requireLasting(missing.keys().limit(MAX_TRACKED_PROBLEMS).toList());
        // Last, because the segments of a failed round could belong to a history that the source abandons.
        requireNone(history.copy(copier));
        damagedInSource = missing.size() + tables.omitted().size();
        // The repair of a table or checkpoint does not change the metadata.
        boolean isNew = hasAdvanced
                || (damagedInSource == 0
                        && held.newestObjects()
                                .filter(newest -> newest.names().equals(objects.names()))
                                .isEmpty());
        if (isNew) {
            // A wrong clock at the source must not expire the earlier points.
            long timeMs = Math.min(summary.lastChangeMs(), clock.wallMs() + SourceAudit.COMMIT_DELAY_MS);
            BackupPoint point = new BackupPoint(
                    number,
                    Math.max(timeMs, previous.map(BackupPoint::timeMs).orElse(0L)),
                    summary.endOffset(),
                    held.clusterId(),
                    copy.voters(),
                    sourceLocation,
                    walStores(state),
                    tables.keys().isEmpty() ? "" : stored.putShared(BackupPoints.TABLE_FILES_PREFIX, tables.keys()));
            held.write(point, objects);
        }
        if (missing.size() > 0) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    source.describe() + " lacks objects or has damaged ones, such as "
                            + missing.keys().findFirst().orElseThrow()
                            + ". The newest point has everything else, and no point expires meanwhile. Check the bucket's lifecycle rules,"
                            + " and run bin/freshet storage repair --deep --from with this backup");
        }
        tables.requireComplete();
        uploadsLateSinceMs = state.manifests().members().stream()
                .filter(member -> member.lanes().isLate() && CoordinatorHistory.isBehind(state.manifests(), member))
                .mapToLong(member -> member.lanes().lateSinceMs())
                .min()
                .orElse(Long.MAX_VALUE);
        currentAsOfMs = Math.max(currentAsOfMs, held.newest().orElseThrow().timeMs());
        // Without heartbeats, the absence of uploads is the only sign that the cluster is idle.
        if (isAudited && FreshetVersion.of(state.image()) < FreshetVersion.MIRROR_HEARTBEAT) {
            currentAsOfMs = Math.max(currentAsOfMs, startMs - SourceAudit.COMMIT_DELAY_MS);
        }
        return isNew;
    }

    /** A point needs all of its objects. A handover stages objects only for seconds. */
    private MirroredState withoutStagedObjects(MirrorCopy copy) {
        for (int pass = 1; ; pass++) {
            MirroredState state = copy.readToEnd();
            long staged = state.catalog().stagedObjects().stream()
                    .filter(object -> object.state() == StagedObject.State.WRITTEN)
                    .count();
            if (staged == 0) {
                return state;
            }
            if (pass == MAX_PASSES_PER_PROBLEM) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        staged + " objects wait for " + source.describe()
                                + " on the disks of nodes, so no point was written. Retry when freshet status no longer reports them");
            }
            Threads.pause(PASS_PAUSE);
        }
    }

    private void requireUsable(MirrorHistory history, MirroredState state, Optional<BackupPoint> previous) {
        if (state.wasTurnedOff() || state.image().features().metadataVersion().isEmpty()) {
            throw invalid("The metadata mirror in " + source.describe()
                    + " is turned off or empty; set metadata.mirror=async, and start the cluster");
        }
        if (previous.isPresent() && !history.continues(previous.get())) {
            throw invalid("The metadata mirror in " + source.describe() + " does not continue the backup's point "
                    + previous.get().time() + ", so the store is an older copy or has lost objects."
                    + " " + REPAIR_ADVICE + ". Otherwise, restore the cluster from the backup, or use a new target");
        }
        for (StoreLocation wal : walStores(state)) {
            if (wal.overlaps(targetLocation)) {
                throw invalid("The target overlaps the cluster's WAL store " + wal + "; use another bucket");
            }
        }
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
