// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.inspect;

import static io.freshet.broker.http.Permission.DESCRIBE_CLUSTER;

import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.broker.partition.Partition;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.MetadataNode;
import io.freshet.storage.StreamLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * Builds the {@link StorageResponses} from the metadata and the open partitions. Manifests are read from disk or fetched from the quorum
 * leader, so responses are built on a dedicated executor. Every response is bounded by its limit. Thread-safe.
 */
public final class StorageQueries {
    private static final int LATER_SEGMENTS = 1_000;
    private static final int MAX_LIMIT = 1000;
    private static final Permission DESCRIBE_STORED_TOPIC =
            DESCRIBE_CLUSTER.and(Permission.topic(AclOperation.DESCRIBE));

    private final Parts parts;
    private final Supplier<StorageResponses.Overview> overview;
    private final Executor executor;

    /**
     * Where the data comes from.
     *
     * @param state what only some nodes store
     * @param acknowledgedEndSlot end of the acknowledged slots of an S3 WAL that this process writes; −1 for others
     */
    public record Parts(
            MetadataNode metadata,
            StateSource state,
            ToLongFunction<WalState> acknowledgedEndSlot,
            Function<WalState, StorageResponses.Copies> copies) {}

    /** @param executor builds the responses; it may block */
    public StorageQueries(Parts parts, Supplier<StorageResponses.Overview> overview, Executor executor) {
        this.parts = parts;
        this.overview = overview;
        this.executor = executor;
    }

    /** Adds the routes that need only the metadata, so that they also serve while the WALs are recovered. */
    public void addTo(HttpRoutes routes) {
        routes.get("/api/storage", DESCRIBE_CLUSTER, json(call -> overview.get()));
        routes.get("/api/storage/streams", DESCRIBE_CLUSTER, json(call -> streams(parts, call)));
        routes.get("/api/storage/segments", DESCRIBE_CLUSTER, query(query -> segments(parts.state, query)));
        routes.get("/api/storage/objects", DESCRIBE_CLUSTER, query(query -> objects(parts.state, query)));
        routes.get("/api/storage/known", DESCRIBE_CLUSTER, query(query -> known(parts.state, query)));
        routes.get("/api/storage/wals", DESCRIBE_CLUSTER, query(query -> wals(parts, query)));
        routes.get("/api/storage/wals/copies", DESCRIBE_CLUSTER, query(query -> copies(parts, query)));
    }

    public void addTopicsTo(HttpRoutes routes, Function<TopicPartition, Optional<Partition>> open) {
        routes.get(
                "/api/storage/topics/{topic}",
                DESCRIBE_STORED_TOPIC,
                json(call -> topic(parts, open, call.variable("topic"))));
    }

    private HttpRoutes.Handler query(Function<Query, Object> result) {
        return json(call -> result.apply(new Query(call.parameters())));
    }

    private HttpRoutes.Handler json(Function<HttpCall, Object> result) {
        return call -> CompletableFuture.supplyAsync(() -> HttpRoutes.json(200, result.apply(call)), executor);
    }

    private static StorageResponses.Streams streams(Parts now, HttpCall call) {
        Query query = new Query(call.parameters());
        Manifests manifests = now.metadata.manifests();
        int limit = query.limit();
        List<StorageResponses.Stream> found = new ArrayList<>();
        // The streams of purged topics are skipped, and a client continues after the last stream that it has received.
        List<Long> ids = manifests.streamIds(query.number("after", -1), limit);
        while (!ids.isEmpty()) {
            for (long id : ids) {
                manifests.stream(id)
                        .or(() -> manifests.keptStream(id))
                        .ifPresent(state -> found.add(new StorageResponses.Stream(
                                id,
                                state.leaderEpoch(),
                                state.ownerId(),
                                state.startOffset(),
                                endOffset(now, state),
                                manifests
                                        .keptPartition(id)
                                        .filter(kept -> call.permissions().seesTopic(kept.topic()))
                                        .map(TopicPartition::toString)
                                        .orElse(null))));
            }
            ids = manifests.streamIds(ids.get(ids.size() - 1), limit - found.size());
        }
        return new StorageResponses.Streams(found, found.size() == limit);
    }

    /** A broker-only node may have a stale end offset, which {@code fsck} would find to contradict the leader's manifest. */
    private static long endOffset(Parts now, StreamState stream) {
        long endOffset = stream.endOffset();
        while (!now.metadata.keepsEverything()) {
            List<StreamSegment> later = now.state.segments(stream.streamId(), endOffset, LATER_SEGMENTS);
            endOffset =
                    later.isEmpty() ? endOffset : later.get(later.size() - 1).endOffset();
            if (later.size() < LATER_SEGMENTS) {
                break;
            }
        }
        return endOffset;
    }

    private static StorageResponses.Segments segments(StateSource state, Query query) {
        int limit = query.limit();
        List<StreamSegment> rows = state.segments(query.number("stream", -1), query.number("from", 0), limit);
        return new StorageResponses.Segments(rows, rows.size() == limit);
    }

    private static StorageResponses.Objects objects(StateSource state, Query query) {
        int limit = query.limit();
        List<LiveObject> rows = state.objects(query.number("after", -1), limit);
        return new StorageResponses.Objects(rows, rows.size() == limit);
    }

    private static StorageResponses.Known known(StateSource state, Query query) {
        List<String> states = state.objectStates(query.numbers("ids")).stream()
                .map(known -> known.name().toLowerCase(Locale.ROOT))
                .toList();
        return new StorageResponses.Known(states);
    }

    private static StorageResponses.Wals wals(Parts now, Query query) {
        long broker = query.number("broker", -1);
        long epoch = query.number("epoch", -1);
        int limit = query.limit();
        List<StorageResponses.Wal> found = now.metadata.manifests().wals().stream()
                .filter(wal -> wal.brokerId() > broker || (wal.brokerId() == broker && wal.brokerEpoch() > epoch))
                .limit(limit)
                .map(wal -> new StorageResponses.Wal(
                        wal.brokerId(),
                        wal.brokerEpoch(),
                        wal.startSlot(),
                        wal.sealedEndSlot(),
                        now.acknowledgedEndSlot.applyAsLong(wal),
                        WalEpochs.lane(wal.brokerEpoch()),
                        wal.registration(),
                        wal.placement().stores(),
                        isOwnerAlive(now, wal)))
                .toList();
        return new StorageResponses.Wals(found, found.size() == limit);
    }

    private static StorageResponses.Copies copies(Parts now, Query query) {
        long broker = query.number("broker", -1);
        long epoch = query.number("epoch", -1);
        return now.metadata.manifests().wals().stream()
                .filter(wal -> wal.brokerId() == broker && wal.brokerEpoch() == epoch)
                .findFirst()
                .map(now.copies)
                .orElse(new StorageResponses.Copies(List.of()));
    }

    private static boolean isOwnerAlive(Parts now, WalState wal) {
        BrokerRegistration owner = now.metadata.image().cluster().broker(wal.brokerId());
        return owner != null && owner.epoch() == wal.registration() && !owner.fenced();
    }

    private static StorageResponses.Topic topic(
            Parts now, Function<TopicPartition, Optional<Partition>> open, String name) {
        TopicImage topic = now.metadata.image().topics().getTopic(name);
        if (topic == null) {
            throw new FreshetException(ErrorKind.MISSING, "Topic " + name + " does not exist");
        }
        List<StorageResponses.Partition> partitions = new ArrayList<>();
        topic.partitions().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(entry -> partitions.add(partition(now, open, topic, entry.getKey(), entry.getValue())));
        return new StorageResponses.Topic(name, topic.id().toString(), partitions);
    }

    private static StorageResponses.Partition partition(
            Parts now,
            Function<TopicPartition, Optional<Partition>> open,
            TopicImage topic,
            int number,
            PartitionRegistration registration) {
        Manifests manifests = now.metadata.manifests();
        OptionalLong streamId = manifests.streamId(topic.id(), number);
        Optional<StreamState> state = streamId.isPresent() ? manifests.stream(streamId.getAsLong()) : Optional.empty();
        Optional<StreamLog> log =
                open.apply(new TopicPartition(topic.name(), number)).map(Partition::stream);
        return new StorageResponses.Partition(
                number,
                streamId.orElse(-1),
                registration.leaderEpoch,
                registration.leader,
                state.map(StreamState::startOffset).orElse(-1L),
                state.map(StreamState::endOffset).orElse(-1L),
                log.map(StreamLog::durableEndOffset).orElse(-1L),
                log.map(StreamLog::endOffset).orElse(-1L),
                log.map(StreamLog::uncommittedBytes).orElse(-1L));
    }

    private record Query(Map<String, String> parameters) {
        long number(String name, long otherwise) {
            String value = parameters.get(name);
            return value == null ? otherwise : parse(name, value);
        }

        List<Long> numbers(String name) {
            String values = parameters.get(name);
            return values == null
                    ? List.of()
                    : Stream.of(values.split(",", MAX_LIMIT))
                            .map(value -> parse(name, value))
                            .toList();
        }

        int limit() {
            return (int) Math.max(1, Math.min(MAX_LIMIT, number("limit", MAX_LIMIT)));
        }

        private static long parse(String name, String value) {
            try {
                return Long.parseLong(value);
            } catch (NumberFormatException e) {
                throw new FreshetException(
                        ErrorKind.INVALID, "Parameter " + name + "=" + value + " must be a number", e);
            }
        }
    }
}
