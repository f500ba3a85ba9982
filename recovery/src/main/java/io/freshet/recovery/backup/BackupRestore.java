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
import io.freshet.recovery.backup.BackupReport.Damage;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.file.Path;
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
    private final Path scratch;
    private final ReadablePoints points;
    private final ObjectCopier copier;

    /** What the first node has decided. */
    record Plan(BackupPoint point, String clusterId, UUID storeId, long atMs, List<Damage> damaged) {
        Plan {
            damaged = damaged == null ? List.of() : damaged; // absent from the plan of an earlier version
        }
    }

    private BackupRestore(
            ServerConfig config,
            OpenStore backup,
            OpenStore target,
            ParallelReads threads,
            Path scratch,
            Consumer<String> progress) {
        this.config = config;
        this.backup = backup;
        this.target = target;
        this.threads = threads;
        this.progress = progress;
        this.scratch = scratch;
        this.points = new ReadablePoints(backup, threads, scratch);
        this.copier = new ObjectCopier(backup, target, threads);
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
            BackupRestore restore = new BackupRestore(config, backup, target, threads, scratch, progress);
            Plan plan = restore.plan(atMs);
            if (target.stat(StoreOwner.KEY).isEmpty()) {
                restore.fill(plan, acceptsLoss);
            }
            return Documents.read(target, REPORT_KEY, BackupReport.class)
                    .orElseThrow(() -> invalid(target.describe() + " was claimed by a cluster before the restore"
                            + " had finished; stop its nodes, and restore into an empty store"));
        }
    }

    private Plan plan(OptionalLong atMs) {
        List<Damage> damaged = new ArrayList<>();
        // In this order, because another node writes its plan before anything else.
        Optional<String> used = BackupPoints.anyKey(target);
        Optional<Plan> begun = Documents.read(target, PLAN_KEY, Plan.class);
        Predicate<Plan> isSame = other -> atMs.isEmpty() || atMs.getAsLong() == other.atMs();
        BackupPoint point = begun.filter(isSame)
                .map(Plan::point)
                .orElseGet(() -> points.select(atMs.orElse(Long.MAX_VALUE), damaged::add));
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
                    new Plan(
                            point,
                            MetadataFormat.newClusterId(random),
                            StoreMark.newStoreId(random),
                            atMs.orElse(-1),
                            damaged),
                    Plan.class);
        });
        if (!plan.point().clusterId().equals(points.clusterId())
                || (!isSame.test(plan) && !plan.point().equals(point))) {
            throw invalid(target.describe() + " holds a restore of the point "
                    + plan.point().time() + " of cluster " + plan.point().clusterId()
                    + ". Use the same --from and --at on every node, or set storage.uri to an empty store");
        }
        return plan;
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

    private void fill(Plan plan, boolean acceptsLoss) {
        List<Damage> damaged = new ArrayList<>(plan.damaged());
        try (MirrorCopy mirror = points.mirror("metadata")) {
            ReadablePoints.Opened opened = points.open(plan.point(), mirror, damaged::add);
            BackupPoint point = opened.point();
            MirroredState state = opened.state();
            if (!acceptsLoss) {
                requireNoLoss(damaged, List.of(), List.of());
            }
            progress.accept("Copying the point " + point.time() + " to " + target.describe());
            List<String> damagedData = copyData(state);
            SalvagedPoint salvaged = new SalvagedPoint(state, backup, damagedData);
            Map<String, String> omitted =
                    BackupTables.copyIntact(opened, backup, threads, this::copyAbsent, damaged::add);
            BackupTables.Restored tables =
                    BackupTables.restore(state, point.source().location(), target, omitted, damaged::add);
            if (!acceptsLoss) {
                requireNoLoss(damaged, salvaged.lost(), damagedData);
            }
            List<ApiMessageAndVersion> replacements = salvaged.write(target, scratch, point.timeMs());
            RestoredLogs logs = new RestoredLogs(state, target, threads, salvaged::current);
            copyAbsent(RestoredCheckpoints.select(state, logs, backup, threads, damaged::add));
            copyAbsent(RestoredRegistry.select(state, backup, threads, damaged::add));
            copyMirror(plan, mirror);

            OffsetClamps clamps = OffsetClamps.write(
                    logs,
                    TransactionScan.run(state, logs, config),
                    visitor -> points.visitEarlier(point, visitor),
                    state.nextObjectId() + replacements.size(),
                    point.timeMs());
            StoreMark mark = new StoreMark(plan.storeId(), 0);
            List<ApiMessageAndVersion> records = new ArrayList<>(Detachment.records(state, mark));
            UndoRenewal undo = UndoRenewal.of(state, config, Clock.system().wallMs());
            records.addAll(undo.records());
            records.addAll(replacements);
            records.addAll(clamps.records());
            records.addAll(tables.records());
            records.addAll(RestoredRegistry.complete(state, backup, target));
            List<String> notes = new ArrayList<>(Detachment.notes(state));
            notes.addAll(clamps.notes());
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
                    salvaged.lost(),
                    damaged);
            Documents.create(target, REPORT_KEY, Documents.encode(report));
            mirror.complete(new ObjectMirrorStore(target.writable()), plan.clusterId(), records);
            Documents.create(target, StoreOwner.KEY, new StoreOwner(plan.clusterId(), 0, mark).encode());
        }
    }

    private void requireNoLoss(List<Damage> damaged, List<LostRecords> lost, List<String> damagedData) {
        List<Damage> losses = damaged.stream().filter(Damage::loss).toList();
        if (!lost.isEmpty() || !losses.isEmpty()) {
            Stream.concat(lost.stream(), losses.stream())
                    .forEach(loss -> progress.accept("Not in the backup: " + loss));
            throw invalid("The backup in " + backup.describe() + " lacks "
                    + (lost.isEmpty() ? "a part of the point" : damagedData.get(0))
                    + " or has a damaged copy. Add --accept-loss to restore everything that is not listed,"
                    + " or restore another point into an empty store");
        }
    }

    /** Returns the data objects that are missing or damaged in the backup. */
    private List<String> copyData(MirroredState state) {
        List<String> damaged = new ArrayList<>();
        SourceAudit.forEachLivePage(state, page -> {
            damaged.addAll(copyAbsent(page.stream().map(Item::of).toList()));
            progress.accept("Copied " + copier.objects() + " objects, " + copier.bytes() + " bytes");
        });
        return damaged;
    }

    private void copyMirror(Plan plan, MirrorCopy mirror) {
        List<String> missing = copyAbsent(mirror.keys().stream()
                .map(key -> new Item(key, mirror.keyIn(plan.clusterId(), key), ObjectCopier.ANY_SIZE))
                .toList());
        if (!missing.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    missing.get(0) + " was deleted from " + backup.describe()
                            + " during the restore. Stop the backup process, and restore another point into an empty store");
        }
    }

    /** Returns the keys that the backup lacks. */
    private List<String> copyAbsent(List<Item> items) {
        List<Item> absent = new ArrayList<>();
        threads.forEach(
                items,
                item -> target.stat(item.targetKey()).isEmpty() ? List.of(item) : List.<Item>of(),
                absent::addAll);
        return copier.copy(absent, (key, sizeBytes) -> {});
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
