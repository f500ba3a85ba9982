// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.stream.StagedObject;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.CatalogCommandTypes;
import io.freshet.storage.staging.StagedCatalog;
import io.freshet.wal.replica.LocalStaging;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The staged objects in the quorum's catalog. Thread-safe. */
public final class QuorumStaging implements StagedCatalog {
    private final MetadataNode node;
    private volatile Decoded last = new Decoded(CatalogEntries.NONE, List.of());

    private record Decoded(CatalogEntries catalog, List<StagedObject> objects) {}

    public QuorumStaging(MetadataNode node) {
        this.node = node;
    }

    /** What the node's disk needs in order to delete its copies. */
    public static LocalStaging.Quorum forDisk(MetadataNode node) {
        QuorumStaging catalog = new QuorumStaging(node);
        return new LocalStaging.Quorum(
                id -> catalog.get(id).isPresent(), node.controller()::barrier, catalog::unknownObjects);
    }

    @Override
    public boolean isEnabled() {
        return FreshetVersion.of(node.image()) >= FreshetVersion.STAGED_OBJECTS;
    }

    @Override
    public Optional<StagedObject> get(long objectId) {
        return node.catalog().stagedObject(objectId);
    }

    @Override
    public List<StagedObject> all() {
        CatalogEntries catalog = node.catalog();
        Decoded known = last;
        if (!known.catalog.equals(catalog)) {
            known = new Decoded(catalog, catalog.stagedObjects());
            last = known;
        }
        return known.objects;
    }

    @Override
    public CompletableFuture<Boolean> swap(
            long objectId, @Nullable StagedObject expected, @Nullable StagedObject next) {
        return node.controller()
                .submit(
                        CatalogCommandTypes.SWAP_STAGED_OBJECTS,
                        List.of(new CatalogCommandTypes.EntryChange(
                                StagedObject.name(objectId),
                                expected == null ? null : expected.encode(),
                                next == null ? null : next.encode())));
    }

    @Override
    public CompletableFuture<Set<Long>> unknownObjects(Collection<Long> objectIds) {
        return new QuorumMetadata(node).unknownObjects(objectIds);
    }
}
