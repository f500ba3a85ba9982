// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * A topic as one point of a backup has it.
 *
 * @param isNewlyCompacted whether undo still protected its records against a recent change to log compaction
 */
record TopicInBackup(
        BackupPoint point,
        List<Log> logs,
        int replicationFactor,
        int leaderEpoch,
        Map<String, String> configs,
        boolean isNewlyCompacted) {
    private static final int PAGE = 1000;

    /** A partition, with its segments from the log start offset on. */
    record Log(long streamId, long startOffset, List<StreamSegment> segments) {}

    /** Finds the newest point at or before {@code atMs} that has the topic. It can be one in which undo keeps the deleted topic. */
    static TopicInBackup find(OpenStore backup, String name, long atMs, Path scratch, Consumer<String> progress) {
        String clusterId = BackupPoints.owner(backup)
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INVALID, backup.describe() + " contains no backup; check --from"))
                .clusterId();
        Deque<BackupPoint> points = newestFirst(backup);
        points.removeIf(point -> point.timeMs() > atMs);
        try (MirrorCopy mirror =
                new MirrorCopy(new ObjectMirrorStore(backup.writable()), clusterId, scratch.resolve("metadata"))) {
            for (BackupPoint point : points) {
                progress.accept("Looking for " + name + " in the point " + point.time());
                Optional<TopicInBackup> found = read(backup, mirror, point).flatMap(state -> in(point, state, name));
                if (found.isPresent()) {
                    return found.get();
                }
            }
        }
        throw new FreshetException(
                ErrorKind.MISSING,
                "No point of the backup" + (atMs == Long.MAX_VALUE ? "" : " at or before " + Instant.ofEpochMilli(atMs))
                        + " has topic " + name + "; check the name, --from and --at");
    }

    /** Empty if the point has expired since it was listed. */
    private static Optional<MirroredState> read(OpenStore backup, MirrorCopy mirror, BackupPoint point) {
        try {
            MirroredState state = mirror.readTo(point.endOffset());
            if (state.summary().endOffset() != point.endOffset()) {
                throw new FreshetException(ErrorKind.MISSING, "its last mirror segment is missing");
            }
            return Optional.of(state);
        } catch (FreshetException e) {
            if (hasExpired(backup, point)) {
                return Optional.empty();
            }
            throw new FreshetException(
                    e.kind(),
                    "Cannot read the point " + point.time() + " (" + e.getMessage()
                            + "); retry, or select an earlier one with --at",
                    e);
        }
    }

    static boolean hasExpired(OpenStore backup, BackupPoint point) {
        return newestFirst(backup).stream().noneMatch(other -> other.number() == point.number());
    }

    private static Deque<BackupPoint> newestFirst(OpenStore backup) {
        Deque<BackupPoint> points = new ArrayDeque<>();
        try (ParallelReads reads = new ParallelReads(TopicRestore.THREADS)) {
            BackupPoints.forEach(backup, reads, stored -> points.addFirst(stored.point()));
        }
        return points;
    }

    private static Optional<TopicInBackup> in(BackupPoint point, MirroredState state, String name) {
        TopicImage topic = state.image().topics().getTopic(name);
        if (topic == null) {
            return state.undo()
                    .all(DeletedTopic.class)
                    .filter(deleted -> deleted.name().equals(name))
                    .max(Comparator.comparingLong(DeletedTopic::deletedAtMs))
                    .map(deleted -> new TopicInBackup(
                            point,
                            logs(state, deleted.topicId(), deleted.partitions()),
                            deleted.replicationFactor(),
                            deleted.leaderEpoch(),
                            deleted.configs(),
                            UndoRenewal.isNewlyCompacted(
                                    state, deleted.topicId(), deleted.partitions(), deleted.configs())));
        }
        Collection<PartitionRegistration> partitions = topic.partitions().values();
        Map<String, String> configs =
                state.image().configs().configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, name));
        return Optional.of(new TopicInBackup(
                point,
                logs(state, topic.id(), partitions.size()),
                partitions.stream()
                        .mapToInt(partition -> partition.replicas.length)
                        .min()
                        .orElse(1),
                partitions.stream()
                        .mapToInt(partition -> partition.leaderEpoch)
                        .max()
                        .orElse(0),
                configs,
                UndoRenewal.isNewlyCompacted(state, topic.id(), partitions.size(), configs)));
    }

    private static List<Log> logs(MirroredState state, Uuid topicId, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> log(
                        state, state.manifests().streamId(topicId, partition).orElseThrow()))
                .toList();
    }

    private static Log log(MirroredState state, long streamId) {
        Manifests manifests = state.manifests();
        long startOffset = Math.max(
                manifests.stream(streamId)
                        .or(() -> manifests.keptStream(streamId))
                        .orElseThrow()
                        .startOffset(),
                state.undo()
                        .get(KeptRecords.class, streamId)
                        .map(kept -> kept.last().endOffset())
                        .orElse(0L));
        List<StreamSegment> rows = new ArrayList<>();
        long offset = startOffset;
        while (rows.addAll(manifests.segments(streamId, offset, PAGE))) {
            offset = rows.get(rows.size() - 1).endOffset();
        }
        return new Log(streamId, startOffset, rows);
    }

    List<StreamSegment> segments() {
        return logs.stream().flatMap(log -> log.segments.stream()).toList();
    }

    long sizeBytes() {
        return segments().stream().mapToLong(StreamSegment::sizeBytes).sum();
    }
}
