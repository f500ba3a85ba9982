// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.http.NodeEndpoint;
import io.freshet.command.http.NodeHttp;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.command.TopicRestoreCommandTypes;
import io.freshet.recovery.backup.TopicRestore;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.recovery.repair.RepairedCluster;
import io.freshet.server.damage.RepairRoutes;
import io.freshet.server.damage.TopicRestoreRoutes;
import io.freshet.server.inspect.StorageResponses;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A client of the {@code /api/storage} endpoints of a running node. Blocks, and sends one request at a time. */
final class NodeClient implements RepairedCluster, TopicRestore.Cluster {
    private static final int PAGE = 1000;
    private static final int IDS_PER_REQUEST = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POST_TIMEOUT = Duration.ofMinutes(15);

    private final String address;
    private final NodeHttp http;

    /** {@code address} is host:port or a URL. */
    NodeClient(String address, HttpAuthenticationOptions authentication) {
        this.address = address;
        this.http = new NodeHttp(address, authentication, Duration.ofSeconds(10));
    }

    StorageResponses.Overview overview() {
        return get("", StorageResponses.Overview.class);
    }

    /** A broker that is still recovering its WALs serves only the overview and the metadata of storage. */
    synchronized boolean hasStarted() {
        try {
            return http.get("/api/storage/damaged", TIMEOUT).status() != 503;
        } catch (IOException | IllegalArgumentException e) {
            throw http.noResponse("node", e);
        }
    }

    /** The topics that the user can describe, including internal ones. */
    SortedSet<String> topicNames() {
        SortedSet<String> names = new TreeSet<>();
        for (int page = 1; ; page++) {
            JsonNode listing = request("/api/topics?internal=true&soon=true&page=" + page, JsonNode.class);
            listing.path("rows").forEach(row -> names.add(row.path("name").asText()));
            if (page >= listing.path("pages").asInt()) {
                return names;
            }
        }
    }

    StorageResponses.Topic topic(String name) {
        return get("/topics/" + URLEncoder.encode(name, StandardCharsets.UTF_8), StorageResponses.Topic.class);
    }

    @Override
    public void forEachSegment(long streamId, long offset, Consumer<StreamSegment> visitor) {
        long from = offset;
        while (true) {
            StorageResponses.Segments page = get(
                    "/segments?stream=" + streamId + "&from=" + from + "&limit=" + PAGE,
                    StorageResponses.Segments.class);
            page.segments().forEach(visitor);
            if (!page.hasMore()) {
                return;
            }
            from = page.segments().get(page.segments().size() - 1).endOffset();
        }
    }

    @Override
    public void forEachStream(Consumer<StorageResponses.Stream> visitor) {
        long after = -1;
        while (true) {
            StorageResponses.Streams page =
                    get("/streams?after=" + after + "&limit=" + PAGE, StorageResponses.Streams.class);
            page.streams().forEach(visitor);
            if (!page.hasMore() || page.streams().isEmpty()) {
                return;
            }
            after = page.streams().get(page.streams().size() - 1).streamId();
        }
    }

    @Override
    public List<StorageResponses.Stream> stream(long streamId) {
        return get("/streams?after=" + (streamId - 1) + "&limit=1", StorageResponses.Streams.class).streams().stream()
                .filter(stream -> stream.streamId() == streamId)
                .toList();
    }

    @Override
    public void forEachObjectPage(Consumer<List<LiveObject>> visitor) {
        long after = -1;
        while (true) {
            StorageResponses.Objects page =
                    get("/objects?after=" + after + "&limit=" + PAGE, StorageResponses.Objects.class);
            if (!page.objects().isEmpty()) {
                visitor.accept(page.objects());
                after = page.objects().get(page.objects().size() - 1).objectId();
            }
            if (!page.hasMore()) {
                return;
            }
        }
    }

    @Override
    public List<StorageResponses.Wal> wals() {
        List<StorageResponses.Wal> all = new ArrayList<>();
        String after = "";
        while (true) {
            StorageResponses.Wals page = get("/wals?limit=" + PAGE + after, StorageResponses.Wals.class);
            all.addAll(page.wals());
            if (!page.hasMore() || page.wals().isEmpty()) {
                return all;
            }
            StorageResponses.Wal last = all.get(all.size() - 1);
            after = "&broker=" + last.brokerId() + "&epoch=" + last.brokerEpoch();
        }
    }

    @Override
    public List<StorageResponses.StoreCopies> copies(StorageResponses.Wal wal) {
        return get(
                        "/wals/copies?broker=" + wal.brokerId() + "&epoch=" + wal.brokerEpoch(),
                        StorageResponses.Copies.class)
                .stores();
    }

    @Override
    public List<String> known(List<Long> ids) {
        List<String> states = new ArrayList<>(ids.size());
        for (int from = 0; from < ids.size(); from += IDS_PER_REQUEST) {
            String some = ids.subList(from, Math.min(ids.size(), from + IDS_PER_REQUEST)).stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(","));
            states.addAll(
                    get("/known?ids=" + some, StorageResponses.Known.class).states());
        }
        return states;
    }

    @Override
    public RepairRoutes.Audit auditMetadata() {
        return request("/api/storage/audit", Map.of(), RepairRoutes.Audit.class);
    }

    @Override
    public List<Long> damagedObjects() {
        return get("/damaged", RepairRoutes.ObjectIds.class).objectIds();
    }

    /** A broker tracks no more objects than one page. */
    @Override
    public void suspect(List<Long> objectIds) {
        RepairRoutes.ObjectIds first =
                new RepairRoutes.ObjectIds(objectIds.stream().limit(PAGE).toList());
        request("/api/storage/repairs/suspects", first, JsonNode.class);
    }

    @Override
    public Map<Long, String> partitionNames() {
        Map<Long, String> names = new HashMap<>();
        forEachStream(stream -> Optional.ofNullable(stream.deletedPartition())
                .ifPresent(partition -> names.put(stream.streamId(), LostRecords.deleted(partition))));
        for (String name : topicNames()) {
            try {
                topic(name)
                        .partitions()
                        .forEach(partition -> names.put(partition.streamId(), name + "-" + partition.partition()));
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.MISSING) {
                    throw e;
                }
            }
        }
        return names;
    }

    @Override
    public long reserveObjectId() {
        return request("/api/storage/repairs/ids", Map.of(), RepairRoutes.ObjectIds.class)
                .objectIds()
                .get(0);
    }

    @Override
    public RepairRoutes.Outcome commit(RepairRoutes.Repaired repaired) {
        return request("/api/storage/repairs", repaired, RepairRoutes.Outcome.class);
    }

    @Override
    public long beginRestore(TopicRestoreCommandTypes.Begin begin) {
        return request("/api/storage/restores", begin, Long.class);
    }

    @Override
    public void appendRestored(TopicRestoreRoutes.Written written) {
        request("/api/storage/restores/objects", written, JsonNode.class);
    }

    @Override
    public void finishRestore(TopicRestoreCommandTypes.Finish finish) {
        request("/api/storage/restores/finish", finish, JsonNode.class);
    }

    private <T> T get(String path, Class<T> type) {
        return request("/api/storage" + path, type);
    }

    private <T> T request(String path, Class<T> type) {
        return request(path, null, type);
    }

    /** @param body null for a GET request */
    private synchronized <T> T request(String path, @Nullable Object body, Class<T> type) {
        try {
            NodeHttp.Response response = body == null
                    ? http.get(path, TIMEOUT)
                    : http.send("POST", path, "application/json", PeerRequest.encode(body), POST_TIMEOUT);
            if (response.status() != 200) {
                FreshetException failure = http.unexpectedStatus(kindOf(response.status()), path, response);
                throw response.status() == 503 && body == null
                        ? NodeEndpoint.whyNotReady(http, address).orElse(failure)
                        : failure;
            }
            return response.as(type);
        } catch (IOException | IllegalArgumentException e) {
            throw http.noResponse("node", e);
        }
    }

    private static ErrorKind kindOf(int status) {
        return switch (status) {
            case 401, 403, 429 -> ErrorKind.DENIED;
            case 400 -> ErrorKind.INVALID;
            case 404 -> ErrorKind.MISSING;
            case 503 -> ErrorKind.UNAVAILABLE;
            default -> ErrorKind.INTERNAL;
        };
    }
}
