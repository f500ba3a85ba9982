// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.offsets.DeleteRecordsHandler;
import io.freshet.broker.offsets.DescribeProducersHandler;
import io.freshet.broker.offsets.ListOffsetsHandler;
import io.freshet.broker.offsets.OffsetForLeaderEpochHandler;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.zones.calls.BrokerCalls;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.map.ClientZones;
import io.freshet.zones.map.Routes;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of {@link LeaderApi} at a proxy: it authorizes the client, and forwards each owner's partitions. The remaining
 * partitions, including denied ones, go to the ordinary handler. An owner never forwards a forwarded request. Thread-safe.
 */
final class LeaderRequests {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRequests.class);

    private final Routes routes;
    private final BrokerCalls calls;
    private final Permissions permissions;
    private final String interBrokerListener;

    /** The handlers of forwarded requests, which the proxy has authorized. */
    private final Map<ApiKeys, RequestHandler> asOwner = new EnumMap<>(ApiKeys.class);

    LeaderRequests(ZoneContext context) {
        FeatureContext broker = context.broker();
        this.routes = context.routes();
        this.calls = context.calls();
        this.permissions = broker.endpoints().permissions();
        this.interBrokerListener = broker.config().brokerPeers().name();
        LedPartitions<PartitionQueries> led = new LedPartitions<>(
                broker.topics().partitions()::log,
                broker.metadata()::image,
                broker.topics().mayServe());
        asOwner.put(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(led, Permissions.ALL));
        asOwner.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(led, Permissions.ALL));
        asOwner.put(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(led, Permissions.ALL));
        asOwner.put(
                ApiKeys.DELETE_RECORDS,
                new DeleteRecordsHandler(
                        led,
                        broker.topics().configs(),
                        broker.metadata()::mirrored,
                        broker.services().scheduler(),
                        Permissions.ALL));
    }

    void register(ApiRouter router) {
        for (ApiKeys api : LeaderApi.ALL) {
            router.wrap(api, next -> {
                asOwner.putIfAbsent(api, next); // The router, not the handler, authorizes WriteTxnMarkers.
                return request -> handle(request, next);
            });
        }
        calls.serve(BrokerCalls.Subject.FORWARD, bytes -> {
            ForwardedRequest request = ForwardedRequest.decode(bytes);
            Objects.requireNonNull(asOwner.get(request.header().apiKey())).handle(request);
            return request.response();
        });
    }

    private void handle(KafkaRequest request, RequestHandler local) {
        if (!routes.isOn()
                || (request.listenerName().equals(interBrokerListener)
                        && ClientZones.isBroker(request.header().clientId()))) {
            local.handle(request);
            return;
        }
        Map<Integer, Set<TopicPartition>> byOwner = new HashMap<>();
        Map<String, Boolean> allowed = new HashMap<>();
        ApiMessage rest = LeaderApi.filter(request.body().data(), partition -> {
            PartitionRegistration known = routes.withLiveOwner(partition);
            if (known == null
                    || !routes.isProxyOf(known.leader)
                    || !allowed.computeIfAbsent(partition.topic(), topic -> isAllowed(request, topic))) {
                return true;
            }
            byOwner.computeIfAbsent(known.leader, owner -> new HashSet<>()).add(partition);
            return false;
        });
        if (byOwner.isEmpty()) {
            local.handle(request);
            return;
        }
        CompletableFuture<AbstractResponse> merged = handleHere(request, rest, local);
        for (Map.Entry<Integer, Set<TopicPartition>> part : byOwner.entrySet()) {
            ApiMessage forOwner = LeaderApi.filter(request.body().data(), part.getValue()::contains);
            merged = merged.thenCombine(forward(request, forOwner, part.getKey()), (response, other) -> {
                LeaderApi.merge(response.data(), other.data());
                return response;
            });
        }
        AsyncResponses.whenDone(request, merged, response -> response);
    }

    /** A denial is not logged here, because the ordinary handler then denies the topic and logs it. */
    private boolean isAllowed(KafkaRequest request, String topic) {
        return switch (request.header().apiKey()) {
            case LIST_OFFSETS -> permissions.shows(request, AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
            case OFFSET_FOR_LEADER_EPOCH ->
                permissions.shows(request, AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
                        || permissions.shows(
                                request, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
            case DELETE_RECORDS -> permissions.shows(request, AclOperation.DELETE, ResourceType.TOPIC, topic);
            case DESCRIBE_PRODUCERS -> permissions.shows(request, AclOperation.READ, ResourceType.TOPIC, topic);
            case WRITE_TXN_MARKERS -> true;
            default -> false;
        };
    }

    private static CompletableFuture<AbstractResponse> handleHere(
            KafkaRequest request, ApiMessage part, RequestHandler local) {
        AbstractRequest body = bodyOf(request, part);
        CompletableFuture<AbstractResponse> result = new CompletableFuture<>();
        local.handle(new DelegatingRequest(request) {
            @Override
            public AbstractRequest body() {
                return body;
            }

            @Override
            public void respond(AbstractResponse response) {
                result.complete(response);
            }
        });
        // Serializing the response yields collections that the other responses can be merged into.
        return result.thenApply(response -> responseOf(
                request,
                MessageUtil.toByteBufferAccessor(response.data(), body.version())
                        .buffer()));
    }

    private CompletableFuture<AbstractResponse> forward(KafkaRequest request, ApiMessage part, int ownerId) {
        return calls.call(
                        ownerId,
                        BrokerCalls.Subject.FORWARD,
                        ForwardedRequest.encode(part, request.header().apiVersion()))
                .thenApply(bytes -> responseOf(request, bytes))
                .exceptionally(error -> {
                    LOG.debug("Failed to forward {} to broker {}", request.header(), ownerId, error);
                    return bodyOf(request, part).getErrorResponse(0, Errors.NOT_LEADER_OR_FOLLOWER.exception());
                });
    }

    private static AbstractRequest bodyOf(KafkaRequest request, ApiMessage part) {
        short version = request.header().apiVersion();
        return AbstractRequest.parseRequest(
                        request.header().apiKey(), version, MessageUtil.toByteBufferAccessor(part, version))
                .request;
    }

    private static AbstractResponse responseOf(KafkaRequest request, ByteBuffer bytes) {
        return AbstractResponse.parseResponse(
                request.header().apiKey(),
                new ByteBufferAccessor(bytes),
                request.header().apiVersion());
    }
}
