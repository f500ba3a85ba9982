// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.RegistryView;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import io.freshet.metadata.undo.UndoState;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/** The cluster state in a mirror, loaded into a scratch directory. Used by one thread; blocks on the store and the disk. */
public final class MirroredState implements AutoCloseable {
    private final Path scratch;
    private final ManifestStore tables;
    private final ClusterState state;

    private MirroredState(Path scratch, ManifestStore tables) {
        this.scratch = scratch;
        this.tables = tables;
        this.state = new ClusterState(tables);
    }

    /** @throws FreshetException CORRUPT if the mirror is damaged */
    static MirroredState load(MirrorStore store, String clusterId, MirrorPosition position, Path scratch) {
        ManifestStore.delete(scratch);
        MirroredState loaded = new MirroredState(scratch, ManifestStore.open(scratch, clusterId));
        try {
            loaded.state.replay(
                    sink -> MirrorReader.forEachRun(
                            store, clusterId, position, run -> run.records().forEach(sink)),
                    new MetadataProvenance(position.endOffset() - 1, position.epoch(), position.timestampMs(), true));
            FreshetVersion.requireKnown(loaded.image(), FreshetVersion.SUPPORTED);
            return loaded;
        } catch (RuntimeException e) {
            loaded.close();
            throw e;
        }
    }

    /** Applies the segments up to a later position, whose snapshot must not be ahead of this state. Close this after a failure. */
    void advance(MirrorStore store, String clusterId, MirrorPosition position) {
        long endOffset = image().offset() + 1;
        state.replay(
                sink -> MirrorReader.forEachRunFrom(
                        store,
                        clusterId,
                        position,
                        endOffset,
                        run -> run.records().forEach(sink)),
                new MetadataProvenance(position.endOffset() - 1, position.epoch(), position.timestampMs(), true));
        FreshetVersion.requireKnown(image(), FreshetVersion.SUPPORTED);
    }

    /**
     * An overview for operators.
     *
     * @param endOffset the end of the mirrored log
     * @param lastChangeMs when its last record was committed
     */
    public record Summary(long endOffset, long lastChangeMs, int topics, int users, int acls, int quotas) {}

    public Summary summary() {
        MetadataImage image = image();
        long users = image.scram().mechanisms().values().stream()
                .flatMap(byName -> byName.keySet().stream())
                .distinct()
                .count();
        return new Summary(
                image.offset() + 1,
                image.provenance().lastContainedLogTimeMs(),
                image.topics().topicsById().size(),
                (int) users,
                image.acls().acls().size(),
                image.clientQuotas().entities().size());
    }

    public MetadataImage image() {
        return state.image();
    }

    public Manifests manifests() {
        return state.manifests();
    }

    /** Reports the ID of each object that changes when this state advances. */
    public void watchObjects(LongConsumer listener) {
        tables.watchObjects(listener);
    }

    public CatalogEntries catalog() {
        return state.catalog();
    }

    /** Streams from this ID on were created after the end of the mirror, if at all. */
    public long nextStreamId() {
        return state.speculate().manifests().nextStreamId();
    }

    public long nextObjectId() {
        return state.speculate().manifests().nextObjectId();
    }

    /** The end offset of a stream, including one of a deleted topic; −1 if there is no such stream. */
    public long endOffset(long streamId) {
        StreamBounds bounds = state.speculate().manifests().bounds(streamId);
        return bounds == null ? -1 : bounds.endOffset();
    }

    public UndoState undo() {
        return state.undo();
    }

    public CatalogEntries links() {
        return state.links();
    }

    /** The caller closes it. */
    public RegistryView registry() {
        return state.registry();
    }

    public long registryRevision() {
        try (RegistryView registry = state.registry()) {
            return registry.revision();
        }
    }

    /** Whether the mirror ends because it was turned off dynamically. */
    public boolean wasTurnedOff() {
        return MirrorMode.dynamic(image()).orElse(MirrorMode.ASYNC) == MirrorMode.OFF;
    }

    ClusterState state() {
        return state;
    }

    @Override
    public void close() {
        tables.close();
        ManifestStore.delete(scratch);
    }
}
