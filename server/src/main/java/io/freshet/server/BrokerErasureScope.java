// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.cleaning.TrimmedBatches;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.Partitions;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.ManifestQuery;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.storage.compact.BatchTransform;
import io.freshet.storage.compact.ErasureScope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A broker erases for the partitions that it leads. The reclaimer also does so for deleted topics that can be restored. */
record BrokerErasureScope(MetadataNode node, int brokerId, Partitions partitions, Predicate<Partition> isBeingCleaned)
        implements ErasureScope {
    private static final int PAGE_SEGMENTS = 256;

    @Override
    public List<ErasureScope.Stream> streams() {
        List<ErasureScope.Stream> streams = new ArrayList<>();
        for (Partition led : partitions.open()) {
            streams.add(new ErasureScope.Stream(
                    led.streamId(),
                    led.storedStartOffset(),
                    () -> isBeingCleaned.test(led),
                    offset -> CompletableFuture.completedFuture(
                            led.isFailed() ? List.of() : led.segments(offset, PAGE_SEGMENTS))));
        }
        if (FreshetVersion.of(node.image()) >= FreshetVersion.ERASURE
                && new QuorumMetadata(node).isReclaimer(brokerId)) {
            node.undo().all(DeletedTopic.class).forEach(topic -> {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    node.manifests()
                            .keptStream(node.manifests()
                                    .streamId(topic.topicId(), partition)
                                    .orElse(-1))
                            .map(this::withoutLeader)
                            .ifPresent(streams::add);
                }
            });
        }
        return streams;
    }

    private ErasureScope.Stream withoutLeader(StreamState stream) {
        return new ErasureScope.Stream(
                stream.streamId(),
                stream.startOffset(),
                () -> false,
                offset -> node.controller()
                        .readManifests(new ManifestQuery(
                                0,
                                false,
                                List.of(new ManifestQuery.From(stream.streamId(), offset)),
                                PAGE_SEGMENTS,
                                PAGE_SEGMENTS))
                        .thenApply(found -> found.pages().get(0).segments()));
    }

    @Override
    public CompletableFuture<Integer> liveSegments(long objectId) {
        return node.controller()
                .readObjects(objectId - 1, 1)
                .thenApply(found -> found.stream()
                        .filter(object -> object.objectId() == objectId)
                        .mapToInt(LiveObject::liveSegments)
                        .sum());
    }

    @Override
    public long purgedAtMs() {
        return node.undo().purgedAtMs();
    }

    @Override
    public BatchTransform trimTo(long startOffset) {
        return new TrimmedBatches(startOffset);
    }
}
