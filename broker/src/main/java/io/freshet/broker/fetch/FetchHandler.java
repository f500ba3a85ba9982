// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.IsolationLevels;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.fetch.PendingFetch.FetchLimits;
import io.freshet.broker.partition.LeaderHints;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.protocol.ResponseMemory;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.FetchSessionIdNotFoundException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.FetchContext;
import org.apache.kafka.server.FetchManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles consumers' Fetch requests. Tail data is returned on the calling thread. A fetch that finds too little data waits as a listener of
 * its partitions and continues on its connection's event loop. Thread-safe.
 */
public final class FetchHandler implements RequestHandler {
    /** Kafka's default of {@code fetch.max.bytes}. */
    public static final int DEFAULT_MAX_BYTES = 57_671_680;

    /** The maximum wait of an empty fetch. Its client may request a wait of weeks, or may have disconnected. */
    public static final int MAX_WAIT_MS = 30_000;

    /** The heap that a session may use for partitions that it cannot read. Otherwise, a client could fill the heap with made-up ones. */
    private static final int MAX_FAILED_SESSION_BYTES = 32 << 10;

    private static final int SESSION_PARTITION_BYTES = 256;

    private static final Logger LOG = LoggerFactory.getLogger(FetchHandler.class);

    private final LedPartitions<PartitionQueries> partitions;
    private final Permissions permissions;
    private final FetchManager sessions;
    private final Scheduler scheduler;
    private final int maxBytes;
    private final LeaderHints leaderHints;
    private final Counter sentBytes;
    private final AtomicInteger waiting;
    private final Function<RequestedPartition, LocalSource> local;
    private volatile FetchRouter router = FetchRouter.LOCAL;

    /**
     * @param sessions the fetch sessions of this broker; see {@link FetchSessions}
     * @param scheduler expires waiting fetches
     * @param maxBytes the maximum response size ({@code fetch.max.bytes}), unless a single batch is larger
     */
    public FetchHandler(
            LedPartitions<PartitionQueries> partitions,
            FetchManager sessions,
            Scheduler scheduler,
            int maxBytes,
            MeterRegistry meters,
            Permissions permissions) {
        this.partitions = partitions;
        this.permissions = permissions;
        this.sessions = sessions;
        this.scheduler = scheduler;
        this.maxBytes = maxBytes;
        this.leaderHints = new LeaderHints(partitions.image());
        this.sentBytes =
                Counter.builder("freshet.fetch.bytes").baseUnit("bytes").register(meters);
        this.waiting = meters.gauge("freshet.fetch.unanswered", new AtomicInteger());
        this.local = wanted -> new LocalSource(partitions, wanted);
    }

    /** Installs the one router of consumers' fetches. */
    public void route(FetchRouter installed) {
        router = installed;
    }

    @Override
    public void handle(KafkaRequest request) {
        FetchRequest body = (FetchRequest) request.body();
        ResponseMemory.Account memory = request.responseMemory();
        FetchContext context;
        List<PartitionFetch> wanted = new ArrayList<>();
        try {
            boolean isReadCommitted =
                    IsolationLevels.isReadCommitted(body.data().isolationLevel());
            context = contextOf(body); // last, because only a response limits the session's size
            context.foreachPartition((id, data) ->
                    wanted.add(new PartitionFetch(new RequestedPartition(id, data, isReadCommitted), memory)));
            // There are no followers, but who claims to be one needs a broker's right, as on Kafka.
            Predicate<String> isReadable = body.isFromFollower()
                    ? topic -> permissions.allows(
                            request, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                    : permissions.topics(request, AclOperation.READ);
            FetchRouter routing = body.isFromFollower() ? FetchRouter.LOCAL : router;
            Function<RequestedPartition, FetchSource> sources = partition -> routing.open(request, partition, local);
            wanted.forEach(partition -> partition.open(isReadable, sources));
        } catch (RuntimeException e) {
            AsyncResponses.fail(request, e);
            return;
        }
        int limitBytes = Math.min(body.maxBytes(), maxBytes);
        int waitMs = Math.min(body.maxWait(), MAX_WAIT_MS);
        FetchLimits limits = new FetchLimits(Math.min(body.minBytes(), limitBytes), limitBytes, waitMs, memory);
        request.watch().fetches(wanted);
        waiting.incrementAndGet();
        new PendingFetch(
                        wanted,
                        local,
                        limits,
                        scheduler,
                        request::runOnEventLoop,
                        fetch -> respond(request, context, fetch))
                .start();
    }

    private FetchContext contextOf(FetchRequest body) {
        Map<Uuid, String> topicNames =
                body.version() >= 13 ? partitions.image().get().topics().topicIdToNameView() : Map.of();
        var added = body.fetchData(topicNames);
        List<TopicIdPartition> forgotten = body.forgottenTopics(topicNames);
        if (!body.metadata().isFull()) {
            forgotten.forEach(added::remove); // a session would keep the memory for them
        }
        try {
            return sessions.newContext(body.version(), body.metadata(), false, added, forgotten, topicNames);
        } catch (IndexOutOfBoundsException e) {
            // The library finds a session's shard by its id, and does not look whether such an id can be.
            throw new FetchSessionIdNotFoundException(
                    "Fetch session not found: " + body.metadata().sessionId());
        }
    }

    private void respond(KafkaRequest request, FetchContext context, PendingFetch fetch) {
        waiting.decrementAndGet();
        FetchResponse response;
        try {
            response = responseOf(request, context, fetch);
        } catch (RuntimeException e) {
            fetch.partitions().forEach(PartitionFetch::release);
            AsyncResponses.fail(request, e);
            return;
        }
        if (response.error() == Errors.NONE) {
            sentBytes.increment(fetch.sizeBytes());
            fetch.partitions().forEach(PartitionFetch::count);
        } else {
            LOG.debug("Rejected a fetch request from {}: {}", request.connectionId(), response.error());
            fetch.partitions().forEach(PartitionFetch::release);
        }
        request.respond(response);
    }

    private FetchResponse responseOf(KafkaRequest request, FetchContext context, PendingFetch fetch) {
        LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData> responses = new LinkedHashMap<>();
        Map<Integer, Node> leaders = new LinkedHashMap<>();
        long failedBytes = 0;
        for (PartitionFetch partition : fetch.partitions()) {
            FetchResponseData.PartitionData response = partition.response();
            if (partition.error() != Errors.NONE) {
                failedBytes += SESSION_PARTITION_BYTES
                        + Objects.toString(partition.id().topic(), "").length();
            }
            if (request.header().apiVersion() >= 16 && LeaderHints.isWanted(partition.error())) {
                leaderHints.add(partition.id().topicPartition(), request.listenerName(), response, leaders);
            }
            responses.put(partition.id(), response);
        }
        FetchContext responding =
                failedBytes > MAX_FAILED_SESSION_BYTES ? closeSession((FetchRequest) request.body(), context) : context;
        return responding.updateAndGenerateResponseData(responses, List.copyOf(leaders.values()));
    }

    /** Returns a context that responds without creating a session. The client's next incremental fetch fails, and it sends a full one. */
    private FetchContext closeSession(FetchRequest body, FetchContext context) {
        FetchMetadata closing = new FetchMetadata(body.metadata().sessionId(), FetchMetadata.FINAL_EPOCH);
        FetchContext sessionless = sessions.newContext(body.version(), closing, false, Map.of(), List.of(), Map.of());
        return body.metadata().isFull() ? sessionless : context;
    }
}
