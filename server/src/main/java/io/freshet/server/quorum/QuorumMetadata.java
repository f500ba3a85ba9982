// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.ObjectCommit;
import io.freshet.common.stream.RetiredObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.ObjectState;
import io.freshet.storage.StreamMetadata;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.internals.Topic;

/**
 * The quorum as storage sees it: the port of the storage module on a metadata node. What the node does not keep it asks from the
 * leader, where the port allows that.
 */
public record QuorumMetadata(MetadataNode node, LongConsumer unreadable) implements StreamMetadata {
    public QuorumMetadata(MetadataNode node) {
        this(node, objectId -> {});
    }

    @Override
    public void reportUnreadable(long objectId) {
        unreadable.accept(objectId);
    }

    @Override
    public Optional<StreamState> stream(long streamId) {
        return node.manifests().stream(streamId);
    }

    @Override
    public boolean allowsStateBlocks() {
        return FreshetVersion.of(node.image()) >= FreshetVersion.SCALE;
    }

    @Override
    public boolean allowsPagedIndexes() {
        return FreshetVersion.of(node.image()) >= FreshetVersion.PAGED_INDEXES;
    }

    @Override
    public boolean isInternal(long streamId) {
        return node.manifests()
                .partition(streamId)
                .filter(partition -> Topic.isInternal(partition.topic()))
                .isPresent();
    }

    @Override
    public boolean isKept(long streamId) {
        return node.manifests().keptStream(streamId).isPresent();
    }

    @Override
    public String nameOf(long streamId) {
        return node.manifests()
                .partition(streamId)
                .map(partition -> partition + " (stream " + streamId + ")")
                .orElseGet(() -> StreamMetadata.super.nameOf(streamId));
    }

    @Override
    public ManifestSummary summary(long streamId) {
        return node.manifests().summary(streamId);
    }

    @Override
    public Optional<StreamSegment> firstSegmentSince(long streamId, long offset, long timestampMs) {
        return node.manifests().firstSegmentSince(streamId, offset, timestampMs);
    }

    @Override
    public long maxTimestampMs(long streamId, long fromOffset, long endOffset) {
        return node.manifests().maxTimestampMs(streamId, fromOffset, endOffset);
    }

    @Override
    public List<StreamSegment> segments(long streamId, long offset, int limit) {
        return node.manifests().segments(streamId, offset, limit);
    }

    @Override
    public CompletableFuture<IdRange> reserveObjectIds(int count) {
        return node.controller().reserveObjectIds(count);
    }

    @Override
    public CompletableFuture<Set<Long>> commitObject(ObjectCommit commit) {
        return node.controller().commitObject(commit);
    }

    @Override
    public CompletableFuture<Void> trimStream(long streamId, int leaderEpoch, long newStartOffset) {
        return node.controller().trimStream(streamId, leaderEpoch, newStartOffset);
    }

    @Override
    public List<RetiredObject> retiredObjects(int limit) {
        return node.manifests().retiredObjects(limit);
    }

    @Override
    public CompletableFuture<List<RetiredObject>> oldestRetired(int limit) {
        return node.keepsEverything()
                ? StreamMetadata.super.oldestRetired(limit)
                : node.controller().readRetiredObjects(limit);
    }

    @Override
    public CompletableFuture<Void> forgetObjects(List<Long> objectIds) {
        return node.controller().forgetObjects(objectIds);
    }

    /** The unfenced broker with the lowest ID. */
    @Override
    public boolean isReclaimer(int brokerId) {
        return node.image().cluster().brokers().values().stream()
                .noneMatch(broker -> broker.id() < brokerId && !broker.fenced());
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return node.controller().barrier();
    }

    @Override
    public CompletableFuture<Void> mirrored() {
        return node.mirrored();
    }

    @Override
    public CompletableFuture<Void> mirroredBriefly() {
        return node.mirroredBriefly();
    }

    @Override
    public boolean isObjectKnown(long objectId) {
        return node.manifests().isObjectKnown(objectId);
    }

    @Override
    public CompletableFuture<Set<Long>> unknownObjects(Collection<Long> objectIds) {
        if (node.keepsEverything()) {
            return StreamMetadata.super.unknownObjects(objectIds);
        }
        List<Long> requested = List.copyOf(objectIds);
        return node.controller().readObjectStates(requested).thenApply(states -> unknown(requested, states));
    }

    private static Set<Long> unknown(List<Long> requested, List<ObjectState> states) {
        if (states.size() != requested.size()) {
            throw new FreshetException(
                    ErrorKind.INTERNAL,
                    "The quorum leader returned the states of " + states.size() + " objects, but the request was for "
                            + requested.size());
        }
        Set<Long> unknown = new HashSet<>();
        for (int i = 0; i < requested.size(); i++) {
            if (states.get(i) == ObjectState.UNKNOWN) {
                unknown.add(requested.get(i));
            }
        }
        return unknown;
    }
}
