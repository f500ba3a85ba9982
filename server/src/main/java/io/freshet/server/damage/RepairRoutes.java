// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.broker.api.AuditLog;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.SegmentReplacement;
import io.freshet.common.stream.StreamSegment;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** The endpoints of {@code freshet storage repair}. The command writes the objects, and a broker commits them. */
public record RepairRoutes(FeatureContext context, ObjectAudit audit) {
    private static final String DAMAGED = "damaged-objects";
    private static final String REPAIRING = "repairing-streams";
    private static final String REPAIRED = "repaired-streams";
    private static final int INDEX_BYTES = 8 << 20;
    private static final int TAIL_HINT_BYTES = 128 << 10;
    private static final Permission ALTER =
            Permission.ofHead(call -> call.writer().requireCluster(AclOperation.ALTER));

    public record ObjectIds(List<Long> objectIds) {}

    /** @param objectId holds a replacement for each of the segments; 0 if their own objects were copied back */
    public record Repaired(long objectId, List<StreamSegment> segments) {}

    /** @param changedStreams those whose segments were not replaced, because they had changed */
    public record Outcome(Set<Long> changedStreams) {}

    /**
     * @param rewritten the damage of the objects that were written again from the metadata, by key or prefix
     * @param catalog the entries of the built-in table catalog
     * @param failure why the audit did not complete; empty if it did
     * @param newestMirrorKey the last segment of the metadata mirror, which an older copy of the store lacks; null if unknown
     */
    public record Audit(
            Map<String, String> rewritten,
            Map<String, String> catalog,
            String failure,
            @Nullable String newestMirrorKey) {}

    public void register() {
        context.endpoints()
                .peerRequests()
                .add(DAMAGED, request -> CompletableFuture.completedFuture(new ObjectIds(audit.damagedIds())));
        context.endpoints().peerRequests().add(REPAIRED, this::refresh);
        context.endpoints().peerRequests().add(REPAIRING, this::expect);
        HttpRoutes routes = context.endpoints().http();
        routes.get(
                "/api/storage/damaged",
                Permission.DESCRIBE_CLUSTER,
                HttpRoutes.jsonOn(Runnable::run, call -> damaged()));
        // It only runs the periodic audit early, so a listener that rejects writes accepts it.
        routes.post(
                "/api/storage/audit",
                Permission.cluster(AclOperation.ALTER),
                HttpRoutes.jsonOn(
                        Runnable::run, call -> audit.auditMetadata(true).handle(this::audited)));
        // Likewise, it only has these objects verified early.
        routes.post(
                "/api/storage/repairs/suspects",
                Permission.cluster(AclOperation.ALTER),
                HttpRoutes.jsonOn(Runnable::run, this::suspect));
        routes.post(
                "/api/storage/repairs/ids",
                ALTER,
                HttpRoutes.jsonOn(
                        Runnable::run,
                        call -> context.metadata()
                                .controller()
                                .reserveObjectIds(1)
                                .thenApply(ids -> new ObjectIds(List.of(ids.first())))));
        routes.withBodyLimit(4 << 20)
                .post("/api/storage/repairs", ALTER, HttpRoutes.jsonOn(Runnable::run, this::repair));
    }

    /** Only a store that is not the cluster's prevents the repair of data. */
    private Audit audited(MetadataAudit.Result result, @Nullable Throwable error) {
        Map<String, String> catalog = context.metadata().catalog().startingWith("");
        if (error == null) {
            return new Audit(result.rewritten(), catalog, "", result.newestMirrorKey());
        }
        FreshetException failure = FreshetException.of(error);
        if (failure.kind() == ErrorKind.FENCED) {
            throw new FreshetException(ErrorKind.INVALID, String.valueOf(failure.getMessage()), failure);
        }
        return new Audit(Map.of(), catalog, String.valueOf(failure.getMessage()), null);
    }

    private CompletableFuture<ObjectIds> damaged() {
        return context.cluster()
                .peers()
                .queryAll(PeerRequest.about(DAMAGED), ObjectIds.class)
                .whenComplete((responses, error) -> requireAll(responses))
                .thenApply(responses -> new ObjectIds(responses.byBroker().values().stream()
                        .flatMap(found -> found.objectIds.stream())
                        .distinct()
                        .toList()));
    }

    private CompletableFuture<ObjectIds> suspect(HttpCall call) {
        ObjectIds found = PeerRequest.decode(ByteBuffer.wrap(call.request().body()), ObjectIds.class);
        if (found == null || found.objectIds == null || found.objectIds.stream().anyMatch(id -> id == null || id < 1)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "The request has no valid object IDs; use bin/freshet storage repair");
        }
        found.objectIds.forEach(audit::suspect);
        return CompletableFuture.completedFuture(found);
    }

    private CompletableFuture<Outcome> repair(HttpCall call) {
        Repaired repaired = PeerRequest.decode(ByteBuffer.wrap(call.request().body()), Repaired.class);
        if (repaired == null
                || repaired.segments == null
                || repaired.segments.isEmpty()
                || repaired.segments.contains(null)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "The request has no valid segments; use bin/freshet storage repair");
        }
        Map<String, String> lastSegments = new HashMap<>();
        repaired.segments.forEach(segment -> lastSegments.put(
                Long.toString(segment.streamId()), new String(PeerRequest.encode(segment), StandardCharsets.UTF_8)));
        Peers peers = context.cluster().peers();
        CompletableFuture<Set<Long>> changed = repaired.objectId == 0
                ? CompletableFuture.completedFuture(Set.of())
                : peers.queryAll(new PeerRequest(REPAIRING, lastSegments), Boolean.class)
                        .thenAccept(RepairRoutes::requireAll)
                        .thenCompose(announced -> replace(repaired));
        return changed.thenCompose(streams -> {
            QuorumMetadata names = new QuorumMetadata(context.metadata());
            repaired.segments.stream()
                    .filter(segment -> !streams.contains(segment.streamId()))
                    .forEach(segment -> AuditLog.changed(
                            Objects.requireNonNull(call.writer().caller()),
                            (repaired.objectId == 0 ? "copied back" : "salvaged") + " offsets " + segment.startOffset()
                                    + " to " + (segment.endOffset() - 1) + " of " + names.nameOf(segment.streamId())));
            return peers.queryAll(new PeerRequest(REPAIRED, lastSegments), Boolean.class)
                    .thenApply(notified -> new Outcome(streams));
        });
    }

    private static void requireAll(Peers.Responses<?> responses) {
        if (!responses.silent().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "A repair needs a response from each active broker: " + responses.silent());
        }
    }

    /** The replacements are read from the object, which proves that the caller can write to the cluster's own store. */
    private CompletableFuture<Set<Long>> replace(Repaired repaired) {
        return openWritten(context, repaired.objectId, repaired.segments.get(0).streamId())
                .thenCompose(index -> context.metadata()
                        .controller()
                        .replaceSegments(new SegmentReplacement(
                                context.config().nodeId(),
                                context.storage().brokerEpoch(),
                                List.of(new SegmentReplacement.NewObject(
                                        repaired.objectId, index.footer().objectSizeBytes())),
                                repaired.segments,
                                index.segments().stream()
                                        .map(SegmentTrailer::segment)
                                        .toList())));
    }

    /** Reads the index of an object that a command has written. */
    static CompletableFuture<ObjectIndex> openWritten(FeatureContext context, long objectId, long streamId) {
        return new IndexCache(
                        context.storage().store(),
                        INDEX_BYTES,
                        TAIL_HINT_BYTES,
                        context.services().meters())
                .open(objectId, streamId)
                .exceptionally(error -> {
                    FreshetException failure = FreshetException.of(error);
                    if (failure.kind() != ErrorKind.MISSING) {
                        throw failure;
                    }
                    throw new FreshetException(
                            ErrorKind.INVALID,
                            "The command has written to another store than the cluster's, such as a copy. Specify "
                                    + context.storage().store().describe() + " with --bucket",
                            failure);
                });
    }

    /** A leader must not serve cached records with the aborted transactions of their replacements. */
    private CompletableFuture<Object> expect(PeerRequest request) {
        return forEachLed(request, Partition::expectRepair);
    }

    /** Also reaches a broker that has become the leader meanwhile. */
    private CompletableFuture<Object> refresh(PeerRequest request) {
        return forEachLed(
                        request,
                        (partition, last) ->
                                partition.segmentsReplaced(Math.min(last.endOffset(), partition.committedEndOffset())))
                .whenComplete((done, error) -> audit.damagedIds().forEach(audit::suspect));
    }

    private CompletableFuture<Object> forEachLed(PeerRequest request, BiConsumer<Partition, StreamSegment> action) {
        return context.metadata().controller().barrier().thenApply(current -> {
            for (Partition partition : context.topics().partitions().open()) {
                String last = request.parameters().get(Long.toString(partition.streamId()));
                if (last != null) {
                    action.accept(
                            partition, PeerRequest.decode(StandardCharsets.UTF_8.encode(last), StreamSegment.class));
                }
            }
            return true;
        });
    }
}
