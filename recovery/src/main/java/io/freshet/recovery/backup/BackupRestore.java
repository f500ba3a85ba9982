// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.config.ExpressKeys;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.OtherStores;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Fills a new cluster's object store from a point of a backup, after which the nodes are restored from its mirror as usual. Every node runs
 * this, in any order or concurrently, and each step can be repeated. The store gets its owner last, so no node starts on a partial copy. It
 * only reads the backup. Used once, by one thread.
 *
 * <p>The cluster gets a new ID. The original's object store, WAL stores and quorum therefore reject its nodes, however they are configured.
 */
public final class BackupRestore {
    private static final String PLAN_KEY = OtherStores.RESTORE_PLAN_KEY;
    private static final String REPORT_KEY = "meta/restore.report";

    private final ServerConfig config;
    private final OpenStore backup;
    private final OpenStore target;
    private final ParallelReads threads;
    private final Consumer<String> progress;

    /** What the first node has decided. */
    record Plan(BackupPoint point, String clusterId, UUID storeId, long atMs) {}

    private BackupRestore(
            ServerConfig config, OpenStore backup, OpenStore target, ParallelReads threads, Consumer<String> progress) {
        this.config = config;
        this.backup = backup;
        this.target = target;
        this.threads = threads;
        this.progress = progress;
    }

    /**
     * @param atMs restores the last point at or before this time; if empty, that of an earlier attempt, or else the newest
     * @param scratch a directory for a copy of the metadata
     */
    public static BackupReport run(
            ServerConfig config,
            String backupUri,
            OptionalLong atMs,
            boolean acceptsLoss,
            Path scratch,
            Consumer<String> progress) {
        requireApart(config, StoreLocation.of(backupUri), "the backup");
        try (OpenStore backup = OpenStore.open(backupUri);
                OpenStore target = OpenStore.open(config.storageUri());
                ParallelReads threads = new ParallelReads(ObjectCopier.THREADS)) {
            BackupRestore restore = new BackupRestore(config, backup, target, threads, progress);
            Plan plan = restore.plan(atMs);
            if (target.stat(StoreOwner.KEY).isEmpty()) {
                restore.fill(plan, acceptsLoss, scratch);
            }
            return Documents.read(target, REPORT_KEY, BackupReport.class)
                    .orElseThrow(() -> invalid(target.describe() + " was claimed by a cluster before the restore"
                            + " had finished; stop its nodes, and restore into an empty store"));
        }
    }

    private Plan plan(OptionalLong atMs) {
        BackupPoints.Owner owner = BackupPoints.owner(backup)
                .orElseThrow(() -> invalid(backup.describe() + " contains no backup; check --from"));
        // In this order, because another node writes its plan before anything else.
        Optional<String> used = BackupPoints.anyKey(target);
        Optional<Plan> begun = Documents.read(target, PLAN_KEY, Plan.class);
        Predicate<Plan> isSame = other -> atMs.isEmpty() || atMs.getAsLong() == other.atMs();
        BackupPoint point = begun.filter(isSame).map(Plan::point).orElseGet(() -> select(atMs));
        requireApart(config, point.source(), "the original cluster's object store");
        point.walStores().forEach(wal -> requireApart(config, wal, "the original cluster's WAL store"));
        if (begun.isEmpty() && used.isPresent()) {
            throw invalid(target.describe() + " is not empty: it contains " + used.get()
                    + ". Set storage.uri to an empty bucket or prefix");
        }
        if (begun.isPresent() && atMs.isEmpty()) {
            progress.accept(target.describe() + " already holds a restore of the point " + point.time()
                    + ", which is used. Another point needs an empty store.");
        }
        Plan plan = begun.orElseGet(() -> {
            if (MetadataFormat.isFormatted(config.metadataDirectory())) {
                throw invalid("Directory " + config.metadataDirectory() + " is already formatted; before restoring it, "
                        + MetadataFormat.MOVE_ASIDE);
            }
            Randomness random = Randomness.secure();
            return Documents.agree(
                    target,
                    PLAN_KEY,
                    new Plan(point, MetadataFormat.newClusterId(random), random.nextUuid(), atMs.orElse(-1)),
                    Plan.class);
        });
        if (!plan.point().clusterId().equals(owner.clusterId())
                || (!isSame.test(plan) && !plan.point().equals(point))) {
            throw invalid(target.describe() + " holds a restore of the point "
                    + plan.point().time() + " of cluster " + plan.point().clusterId()
                    + ". Use the same --from and --at on every node, or set storage.uri to an empty store");
        }
        return plan;
    }

    private BackupPoint select(OptionalLong atMs) {
        List<BackupPoint> points = new ArrayList<>();
        BackupPoints.forEach(backup, threads, stored -> points.add(stored.point()));
        if (points.isEmpty()) {
            throw invalid("The backup in " + backup.describe() + " has no point, because no copy has finished");
        }
        return points.stream()
                .filter(point -> point.timeMs() <= atMs.orElse(Long.MAX_VALUE))
                .reduce((older, newer) -> newer)
                .orElseThrow(() -> invalid("The backup has no point at or before "
                        + Instant.ofEpochMilli(atMs.orElse(0)) + ". It has " + points.size() + " points, from "
                        + points.get(0).time() + " to "
                        + points.get(points.size() - 1).time()));
    }

    private static void requireApart(ServerConfig config, StoreLocation other, String what) {
        Map<String, List<String>> stores = new TreeMap<>(Map.of(
                FreshetKeys.STORAGE_URI, List.of(config.storageUri()),
                WalKeys.WAL_S3_URI, config.wal().uris().s3(),
                ExpressKeys.URIS, config.wal().uris().express()));
        stores.forEach((key, uris) -> {
            if (uris.stream().map(StoreLocation::of).anyMatch(other::overlaps)) {
                throw invalid(key + " overlaps " + what + ", " + other + ". Give the restored cluster its own stores");
            }
        });
    }

    private void fill(Plan plan, boolean acceptsLoss, Path scratch) {
        BackupPoint point = plan.point();
        progress.accept("Copying the point " + point.time() + " to " + target.describe());
        try (MirrorCopy mirror = new MirrorCopy(
                new ObjectMirrorStore(backup.writable()), point.clusterId(), scratch.resolve("metadata"))) {
            MirroredState state = mirror.readTo(point.endOffset());
            if (state.summary().endOffset() != point.endOffset()) {
                throw incomplete(point, "the last mirror segment");
            }
            List<String> damaged = copy(plan, mirror, state);
            SalvagedPoint salvaged = new SalvagedPoint(state, backup, damaged);
            if (!acceptsLoss && !salvaged.lost().isEmpty()) {
                salvaged.lost().forEach(lost -> progress.accept("Not in the backup: " + lost));
                throw invalid("The backup in " + backup.describe() + " lacks " + damaged.get(0)
                        + " or has a damaged copy. Add --accept-loss to restore everything but the listed offsets,"
                        + " or restore an earlier point into an empty store");
            }
            List<ApiMessageAndVersion> replacements = salvaged.write(target, scratch, point.timeMs());

            RestoredLogs logs = new RestoredLogs(state, target, threads, salvaged);
            OffsetClamps clamps = OffsetClamps.write(logs, state.nextObjectId() + replacements.size(), point.timeMs());
            BackupTables.Restored tables =
                    BackupTables.restore(state, point.source().location(), target);
            StoreMark mark = new StoreMark(plan.storeId(), 0);
            List<ApiMessageAndVersion> records = new ArrayList<>(Detachment.records(state, mark));
            UndoRenewal undo = UndoRenewal.of(state, config, Clock.system().wallMs());
            records.addAll(undo.records());
            records.addAll(replacements);
            records.addAll(clamps.records());
            records.addAll(tables.records());
            List<String> notes = new ArrayList<>(Detachment.notes(state));
            notes.addAll(tables.notes());
            notes.addAll(undo.notes());

            MirroredState.Summary summary = state.summary();
            BackupReport report = new BackupReport(
                    point,
                    summary.topics(),
                    summary.users(),
                    summary.acls(),
                    logs.endOffsets(),
                    logs.withOpenTransactions(),
                    clamps.offsets(),
                    notes,
                    salvaged.lost());
            Documents.create(target, REPORT_KEY, Documents.encode(report));
            mirror.complete(new ObjectMirrorStore(target.writable()), plan.clusterId(), records);
            Documents.create(target, StoreOwner.KEY, new StoreOwner(plan.clusterId(), 0, mark).encode());
        }
    }

    /** Returns the data objects that are missing or damaged in the backup. */
    private List<String> copy(Plan plan, MirrorCopy mirror, MirroredState state) {
        BackupPoint point = plan.point();
        ObjectCopier copier = new ObjectCopier(backup, target, threads);
        List<String> damaged = new ArrayList<>();
        SourceAudit.forEachLivePage(state, page -> {
            damaged.addAll(copyAbsent(copier, page.stream().map(Item::of).toList()));
            progress.accept("Copied " + copier.objects() + " objects, " + copier.bytes() + " bytes");
        });
        copyAbsent(copier, OptionalObjects.of(state, backup, List.of()));
        if (!point.tableFiles().isEmpty()) {
            String[] files = Documents.read(backup, point.tableFiles(), String[].class)
                    .orElseThrow(() -> incomplete(point, point.tableFiles()));
            require(point, copyAbsent(copier, Stream.of(files).map(Item::of).toList()));
        }
        List<Item> segments = mirror.keys().stream()
                .map(key -> new Item(key, mirror.keyIn(plan.clusterId(), key), ObjectCopier.ANY_SIZE))
                .toList();
        require(point, copyAbsent(copier, segments));
        return damaged;
    }

    /** Returns the keys that the backup lacks. */
    private List<String> copyAbsent(ObjectCopier copier, List<Item> items) {
        List<Item> absent = new ArrayList<>();
        threads.forEach(
                items,
                item -> target.stat(item.targetKey()).isEmpty() ? List.of(item) : List.<Item>of(),
                absent::addAll);
        return copier.copy(absent, (key, sizeBytes) -> {});
    }

    private void require(BackupPoint point, List<String> missing) {
        if (!missing.isEmpty()) {
            throw incomplete(point, missing.get(0));
        }
    }

    private FreshetException incomplete(BackupPoint point, String what) {
        return new FreshetException(
                ErrorKind.MISSING,
                "The backup in " + backup.describe() + " lacks " + what + " of the point " + point.time()
                        + ". Either the point has expired meanwhile, or something else deletes objects there."
                        + " Restore another point into an empty store");
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
