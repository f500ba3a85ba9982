// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.ManifestPages;
import io.freshet.metadata.ManifestPages.Page;
import io.freshet.metadata.ManifestQuery;
import io.freshet.metadata.ManifestQuery.From;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.ObjectState;
import io.freshet.server.inspect.StateSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads of a metadata node that asks the leader for what the node does not keep. Blocks: for threads of background work only. */
public record QuorumReads(MetadataNode node) implements StateSource {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public List<LiveObject> objects(long afterObjectId, int limit) {
        List<LiveObject> found = new ArrayList<>();
        List<LiveObject> page = live(afterObjectId, limit);
        while (true) {
            // An object is staged before its commit, and the catalog is read after the objects.
            CatalogEntries catalog = node.catalog();
            page.stream()
                    .filter(object -> !catalog.isStaged(object.objectId()))
                    .limit((long) limit - found.size())
                    .forEach(found::add);
            if (found.size() >= limit || page.size() < limit) {
                return found;
            }
            page = live(page.get(page.size() - 1).objectId(), limit);
        }
    }

    private List<LiveObject> live(long afterObjectId, int limit) {
        return node.keepsEverything()
                ? node.manifests().objects(afterObjectId, limit)
                : Waiting.on(
                        "the request for the object list to the quorum leader",
                        TIMEOUT,
                        node.controller().readObjects(afterObjectId, limit));
    }

    @Override
    public List<StreamSegment> segments(long streamId, long offset, int limit) {
        if (node.keepsEverything()) {
            return node.manifests().segments(streamId, offset, limit);
        }
        List<Page> pages =
                query(List.of(new From(streamId, offset)), limit, limit).pages();
        return pages.get(0).segments();
    }

    @Override
    public List<ObjectState> objectStates(List<Long> objectIds) {
        return node.keepsEverything()
                ? node.manifests().objectStates(objectIds)
                : Waiting.on(
                        "the request for the object states to the quorum leader",
                        TIMEOUT,
                        node.controller().readObjectStates(objectIds));
    }

    private ManifestPages query(List<From> from, int limitPerStream, int limit) {
        return Waiting.on(
                "the request for the manifests to the quorum leader",
                TIMEOUT,
                node.controller().readManifests(new ManifestQuery(0, false, from, limitPerStream, limit)));
    }
}
