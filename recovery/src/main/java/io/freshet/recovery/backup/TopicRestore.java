// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.command.TopicRestoreCommandTypes.Begin;
import io.freshet.metadata.command.TopicRestoreCommandTypes.Finish;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.recovery.backup.TopicInBackup.Log;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.recovery.repair.Salvage;
import io.freshet.recovery.repair.SegmentCopier;
import io.freshet.recovery.repair.SegmentCopier.Copy;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.damage.TopicRestoreRoutes;
import io.freshet.tables.api.TableKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.config.TopicConfig;

/** Copies one topic from a backup into a running cluster; see recovery/design/topic-restore.md. Used once, by one thread. */
public final class TopicRestore {
    static final int THREADS = 8;
    private static final int MAX_OBJECT_SEGMENTS = 500;
    private static final int OBJECT_TARGET_BYTES = 64 << 20;

    /** Above the IDs of the backup's objects. */
    private static final long FIRST_SALVAGED_ID = 1L << 62;

    private final Cluster cluster;
    private final OpenStore backup;
    private final OpenStore store;
    private final Options options;
    private final Consumer<String> progress;
    private final List<String> notes = new ArrayList<>();
    private final List<LostRecords> lost = new ArrayList<>();

    /** What a restore needs from the cluster. Thread-safe; each call blocks. */
    public interface Cluster {
        long beginRestore(Begin request);

        long reserveObjectId();

        void appendRestored(TopicRestoreRoutes.Written written);

        void finishRestore(Finish request);
    }

    /** @param atMs the time of the newest point to consider */
    public record Options(String topic, String newName, long atMs, boolean acceptsLoss, Path scratch) {}

    /** The fields of {@code freshet storage restore-topic --output json}. The offsets are listed by partition. */
    public record Report(
            String topic,
            long pointTimeMs,
            long sizeBytes,
            List<Long> startOffsets,
            List<Long> endOffsets,
            List<LostRecords> lost,
            List<String> notes) {}

    public TopicRestore(
            Cluster cluster, OpenStore backup, OpenStore store, Options options, Consumer<String> progress) {
        this.cluster = cluster;
        this.backup = backup;
        this.store = store;
        this.options = options;
        this.progress = progress;
    }

    public Report run(String clusterId) {
        if (!OwnerObject.read(store.writable()).clusterId().equals(Optional.of(clusterId))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    store.describe() + " is not the object store of cluster " + clusterId
                            + "; check that it is mounted here, or specify it with --bucket");
        }
        TopicInBackup topic = TopicInBackup.find(backup, options.topic, options.atMs, options.scratch, progress);
        if (!topic.point().clusterId().equals(clusterId)) {
            notes.add(
                    "The backup is of another cluster, so check that the schema IDs in the records are the same here.");
        }
        if (topic.sizeBytes() == 0) {
            notes.add("The topic had no records at this point. To restore earlier ones, delete topic " + options.newName
                    + ", and select an earlier point with --at.");
        }
        Begin begin = new Begin(
                options.newName,
                topic.logs().stream().map(Log::startOffset).toList(),
                topic.replicationFactor(),
                topic.leaderEpoch(),
                topic.sizeBytes(),
                adjusted(topic));
        Finish copied;
        try {
            copied = copy(topic, begin, List.of(backup), Map.of());
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            try (OpenStore salvaged =
                    OpenStore.open(options.scratch.resolve("salvaged").toUri().toString())) {
                copied = copy(topic, begin, List.of(backup, salvaged), salvage(topic, salvaged));
            }
        }
        cluster.finishRestore(copied);
        return new Report(
                options.newName,
                topic.point().timeMs(),
                begin.sizeBytes(),
                begin.startOffsets(),
                copied.endOffsets(),
                lost,
                notes);
    }

    private Map<String, String> adjusted(TopicInBackup topic) {
        Map<String, String> original = topic.configs();
        Map<String, String> configs = new TreeMap<>(original);
        if (topic.isNewlyCompacted()) {
            configs.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
            notes.add(
                    "Log compaction was enabled shortly before this point, and is now off, so that it does not remove the restored records."
                            + " If it was intended, enable it again with bin/kafka-configs.sh: cleanup.policy was "
                            + original.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "not set") + ".");
        }
        List<String> lifted = new ArrayList<>();
        if (configs.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE)
                .contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
            for (String key : List.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG)) {
                if (!"-1".equals(configs.put(key, "-1"))) {
                    lifted.add(key + " was " + original.getOrDefault(key, "not set"));
                }
            }
        }
        if (!lifted.isEmpty()) {
            notes.add(
                    "Retention is now unlimited, so that it does not delete the restored records. Set it again with bin/kafka-configs.sh: "
                            + String.join(", and ", lifted) + ".");
        }
        if (TableKeys.isEnabled(TableKeys.settings(original))) {
            String steps = "set table.name to an unused name, and then run freshet table resume";
            configs.put(TableKeys.PAUSE, "since the restore: " + steps);
            notes.add("Publishing is paused. To publish the topic to a new table, " + steps + ".");
        }
        return configs;
    }

    private Finish copy(
            TopicInBackup topic, Begin begin, List<OpenStore> sources, Map<StreamSegment, StreamSegment> replaced) {
        long firstStreamId = cluster.beginRestore(begin);
        SegmentCopier copier = new SegmentCopier(sources, store, options.scratch);
        List<Long> ends = new ArrayList<>(begin.startOffsets());
        List<List<Copy>> objects = objects(topic, firstStreamId, replaced);
        AtomicInteger done = new AtomicInteger();
        try (ParallelReads threads = new ParallelReads(THREADS)) {
            threads.forEach(objects, copies -> copier.write(cluster.reserveObjectId(), copies), written -> {
                cluster.appendRestored(new TopicRestoreRoutes.Written(
                        options.newName, firstStreamId, written.get(0).objectId()));
                written.forEach(row -> ends.set((int) (row.streamId() - firstStreamId), row.endOffset()));
                progress.accept("Copied " + done.incrementAndGet() + " of " + objects.size() + " objects");
            });
        }
        return new Finish(options.newName, firstStreamId, ends);
    }

    /** Divides the segments among new objects. */
    private static List<List<Copy>> objects(
            TopicInBackup topic, long firstStreamId, Map<StreamSegment, StreamSegment> replaced) {
        List<List<Copy>> objects = new ArrayList<>();
        List<Copy> open = List.of();
        long sizeBytes = 0;
        for (int partition = 0; partition < topic.logs().size(); partition++) {
            List<StreamSegment> rows = topic.logs().get(partition).segments();
            for (StreamSegment row : rows) {
                if (objects.isEmpty()
                        || open.size() == MAX_OBJECT_SEGMENTS
                        || sizeBytes + row.sizeBytes() > OBJECT_TARGET_BYTES) {
                    open = new ArrayList<>();
                    objects.add(open);
                    sizeBytes = 0;
                }
                open.add(new Copy(
                        replaced.getOrDefault(row, row),
                        firstStreamId + partition,
                        row.equals(rows.get(rows.size() - 1))));
                sizeBytes += row.sizeBytes();
            }
        }
        return objects;
    }

    /** Finds all damage, and writes what is intact of those segments to {@code salvaged}. Returns the replacement of each. */
    private Map<StreamSegment, StreamSegment> salvage(TopicInBackup topic, OpenStore salvaged) {
        Salvage salvage = new Salvage(List.of(backup), damagedIds(topic));
        Map<Long, String> names = new HashMap<>();
        for (Log log : topic.logs()) {
            names.put(log.streamId(), options.newName + "-" + names.size());
            salvage.add(log.segments(), log.startOffset());
        }
        if (TopicInBackup.hasExpired(backup, topic.point())) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    "The point " + topic.point().time() + " has expired meanwhile; stop the backup process, and retry");
        }
        salvage.losses()
                .forEach(range -> lost.add(LostRecords.of(range, Optional.ofNullable(names.get(range.streamId())))));
        lost.forEach(records -> progress.accept("Not in the backup: " + records));
        if (!lost.isEmpty() && !options.acceptsLoss) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The backup in " + backup.describe()
                            + " is damaged. Add --accept-loss to restore everything but the listed offsets, or select another point with --at");
        }
        Map<StreamSegment, StreamSegment> replaced = new HashMap<>();
        salvage.write(salvaged, options.scratch, () -> FIRST_SALVAGED_ID + replaced.size(), written -> {
            for (int i = 0; i < written.removed().size(); i++) {
                replaced.put(written.removed().get(i), written.inserted().get(i));
            }
        });
        return replaced;
    }

    private Set<Long> damagedIds(TopicInBackup topic) {
        progress.accept("The backup is damaged; verifying all records of the topic");
        SegmentCopier copier = new SegmentCopier(List.of(backup), store, options.scratch);
        Set<Long> ids = new TreeSet<>();
        try (ParallelReads threads = new ParallelReads(THREADS)) {
            threads.forEach(
                    topic.segments(),
                    row -> copier.isIntact(row) ? List.<Long>of() : List.of(row.objectId()),
                    ids::addAll);
        }
        ids.forEach(id -> progress.accept("Missing or damaged: " + ObjectKeys.dataKey(id)));
        return ids;
    }
}
