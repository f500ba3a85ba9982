// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.undo;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.record.UndoRecord;
import io.freshet.metadata.undo.UndoEntry.Defaults;
import io.freshet.metadata.undo.UndoEntry.InitialRetention;
import io.freshet.metadata.undo.UndoEntry.Lineage;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.immutable.ImmutableMap;

/** Deleted topics and records that can be restored. Every node has all entries in memory. Immutable. */
public final class UndoState {
    /** How long deletions can be undone. The active controller's value applies. */
    public static final String RETENTION_MS_CONFIG = "undo.retention.ms";

    /** In a controller's static configuration: the default of {@link #RETENTION_MS_CONFIG} for a cluster that it creates. */
    public static final String INITIAL_RETENTION_MS = "undo.retention.initial.ms";

    public static final long NEW_CLUSTER_RETENTION_MS = 86_400_000;

    /** The topic configuration that rejects deletion. */
    public static final String PROTECTION_CONFIG = "deletion.protection.enable";

    public static final UndoState NONE = new UndoState(ImmutableMap.empty());

    private static final RetentionLimits KAFKA_DEFAULTS =
            new RetentionLimits(Duration.ofDays(7).toMillis(), -1, true);

    /** By kind and subject. */
    private final ImmutableMap<String, ImmutableMap<String, UndoEntry>> entries;

    private UndoState(ImmutableMap<String, ImmutableMap<String, UndoEntry>> entries) {
        this.entries = entries;
    }

    public UndoState with(UndoRecord change) {
        String[] name = change.name().split("/", 2);
        String value = change.value();
        ImmutableMap<String, UndoEntry> known = entries.getOrDefault(name[0], ImmutableMap.empty());
        known = value == null ? known.removed(name[1]) : known.updated(name[1], UndoCodec.read(name[0], value));
        return new UndoState(known.isEmpty() ? entries.removed(name[0]) : entries.updated(name[0], known));
    }

    public void forEachRecord(Consumer<ApiMessageAndVersion> sink) {
        entries.values().forEach(kind -> kind.values().forEach(entry -> sink.accept(UndoCodec.put(entry))));
    }

    public <E extends UndoEntry> Optional<E> get(Class<E> type, Object subject) {
        return Optional.ofNullable(entries.get(UndoCodec.kind(type)))
                .map(kind -> kind.get(subject.toString()))
                .map(type::cast);
    }

    public <E extends UndoEntry> Stream<E> all(Class<E> type) {
        return Stream.ofNullable(entries.get(UndoCodec.kind(type)))
                .flatMap(kind -> kind.values().stream())
                .map(type::cast);
    }

    public boolean hasAny(Class<? extends UndoEntry> type) {
        return entries.containsKey(UndoCodec.kind(type));
    }

    /** Whether the entries of this kind may differ from those of an earlier state; cheap. */
    @SuppressWarnings("ReferenceEquality")
    public boolean hasChanged(Class<? extends UndoEntry> type, UndoState earlier) {
        return entries.get(UndoCodec.kind(type)) != earlier.entries.get(UndoCodec.kind(type));
    }

    /** The first ID of an undeleted topic, and otherwise {@code topicId}. */
    public Uuid originalId(Uuid topicId) {
        return get(Lineage.class, topicId)
                .map(lineage -> lineage.formerIds().get(0))
                .orElse(topicId);
    }

    /** The first name of an undeleted topic. */
    public Optional<String> originalName(Uuid topicId) {
        return get(Lineage.class, topicId).map(Lineage::originalName);
    }

    /** The wall time of the latest purge; 0 if there was none. */
    public long purgedAtMs() {
        return get(UndoEntry.Purged.class, UndoEntry.CLUSTER)
                .map(UndoEntry.Purged::atMs)
                .orElse(0L);
    }

    public RetentionLimits defaults() {
        return get(Defaults.class, UndoEntry.CLUSTER).map(Defaults::limits).orElse(KAFKA_DEFAULTS);
    }

    /** The mark of a topic whose retention was lowered recently. */
    public Optional<Lowered> lowered(Uuid topicId) {
        return Stream.of(topicId, UndoEntry.CLUSTER)
                .flatMap(subject -> get(Lowered.class, subject).stream())
                .max(Comparator.comparingLong(Lowered::untilMs));
    }

    /** The mark of a topic whose log compaction was enabled recently. */
    public Optional<Lowered> compacted(Uuid topicId) {
        return get(Lowered.class, Lowered.compactionOf(topicId));
    }

    /** The topic's own marks. */
    public List<Lowered> marks(Uuid topicId) {
        return Stream.concat(get(Lowered.class, topicId).stream(), compacted(topicId).stream())
                .toList();
    }

    /** How long a deletion can be undone, in a cluster with this image and a controller with this static configuration. */
    public long retentionMs(MetadataImage image, Map<String, Object> staticConfig) {
        if (FreshetVersion.of(image) < FreshetVersion.UNDO) {
            return 0;
        }
        Object dynamic = image.configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, ""))
                .get(RETENTION_MS_CONFIG);
        return Optional.ofNullable(dynamic)
                .or(() -> Optional.ofNullable(staticConfig.get(RETENTION_MS_CONFIG)))
                .map(value -> Long.parseLong(value.toString().trim()))
                .or(() -> get(InitialRetention.class, UndoEntry.CLUSTER).map(InitialRetention::retentionMs))
                .orElse(0L);
    }
}
