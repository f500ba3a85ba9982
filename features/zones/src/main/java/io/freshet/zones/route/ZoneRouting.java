// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.context.ZonePart;
import io.freshet.zones.map.Routes;
import io.freshet.zones.map.ZoneMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/** Presents proxies to clients as leaders and replicas. While routing is off, requests pass unchanged. Thread-safe. */
public final class ZoneRouting implements ZonePart {
    private final ApiRouter router;
    private final Supplier<ZoneMap> map;
    private final Routes routes;
    /** They are sent to owners even if they have a zone, because a share session exists only at the owner. */
    private final AnnouncedClients shareConsumers;
    /** Java consumers with only {@code client.rack}. They ignore a preferred read replica that Metadata does not list. */
    private final AnnouncedClients rackConsumers;

    public ZoneRouting(ZoneContext context) {
        this.router = context.broker().endpoints().kafka();
        this.routes = context.routes();
        this.shareConsumers = new AnnouncedClients(context.broker(), "zones/share-consumer");
        this.rackConsumers = new AnnouncedClients(context.broker(), "zones/rack-consumer");
        this.map = context.map();
        ZonedMetadata metadata = new ZonedMetadata(routes, context.map());
        ZonedHints hints = new ZonedHints(
                context.broker().config().nodeId(), routes, context.broker().metadata()::image);
        beforeResponse(
                ApiKeys.METADATA,
                MetadataResponse.class,
                (request, response) -> metadata.rewrite(
                        response.data(),
                        request.clientZone(),
                        request.listenerName(),
                        rackConsumers.contains(request)));
        UnaryOperator<RequestHandler> produce = routing(
                ApiKeys.PRODUCE, ProduceResponse.class, (request, response) -> hints.rewrite(request, response.data()));
        context.broker().topics().produceStages().accept(FeatureStage.ROUTING, produce);
        beforeResponse(ApiKeys.FETCH, FetchResponse.class, (request, response) -> {
            hints.rewrite(request, response.data());
            onFetch(request, response);
        });
        beforeResponse(ApiKeys.SHARE_FETCH, ShareFetchResponse.class, this::onShareFetch);
        new LeaderRequests(context).register(router);
    }

    private void onFetch(KafkaRequest request, FetchResponse response) {
        if (request.clientZone().isEmpty()
                && !map.get()
                        .zoneNamed(((FetchRequest) request.body()).rackId())
                        .isEmpty()
                && Routes.isJavaClient(request)) {
            boolean isRedirected = response.data().responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(FetchResponse::isPreferredReplica);
            rackConsumers.onFetch(Routes.clientKey(request) & AnnouncedClients.ANY_ADDRESS, isRedirected);
        }
    }

    private void onShareFetch(KafkaRequest request, ShareFetchResponse response) {
        boolean isMisdirected = response.errorCounts().containsKey(Errors.NOT_LEADER_OR_FOLLOWER);
        // The client may have a zone on its metadata connection only.
        if (isMisdirected || !request.clientZone().isEmpty()) {
            shareConsumers.onFetch(Routes.clientKey(request), isMisdirected);
        }
    }

    private <R> void beforeResponse(ApiKeys api, Class<R> type, BiConsumer<KafkaRequest, R> action) {
        router.wrap(api, routing(api, type, action));
    }

    private <R> UnaryOperator<RequestHandler> routing(ApiKeys api, Class<R> type, BiConsumer<KafkaRequest, R> action) {
        return next -> request -> {
            if (!routes.isEnabled()) {
                next.handle(request);
                return;
            }
            boolean isRouted = routes.isOn();
            boolean needsOwners = isRouted && api != ApiKeys.SHARE_FETCH && shareConsumers.contains(request);
            String zone = needsOwners ? "" : request.clientZone();
            next.handle(new DelegatingRequest(request) {
                @Override
                public String clientZone() {
                    return zone;
                }

                @Override
                public void respond(AbstractResponse response) {
                    try {
                        if (response instanceof ShareFetchResponse share) {
                            ZonedHints.remove(share.data()); // also at a former proxy
                        }
                        if (isRouted) {
                            action.accept(this, type.cast(response));
                        }
                    } finally {
                        super.respond(response);
                    }
                }
            });
        };
    }

    @Override
    public void close() {}
}
