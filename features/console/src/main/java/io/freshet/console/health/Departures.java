// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.health.Problem;
import io.freshet.broker.peers.PeerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records why this broker has released its partitions, as an event. The other brokers cannot query it, because its listeners are closed. It
 * also sends them the event, because it may be unable to store it. Thread-safe.
 */
final class Departures {
    private static final String REQUEST = "departure";
    private static final String EVENT = "event";

    private final FeatureContext context;
    private final Supplier<Optional<String>> departure;
    private final EventLog events;
    private @Nullable Event current;
    private volatile @Nullable Event delivered;

    Departures(FeatureContext context, Supplier<Optional<String>> departure, EventLog events) {
        this.context = context;
        this.departure = departure;
        this.events = events;
    }

    /** Accepts the events of other brokers. */
    void listen() {
        context.endpoints().peerRequests().add(REQUEST, request -> {
            String json = request.parameters().getOrDefault(EVENT, "");
            events.add(PeerRequest.decode(StandardCharsets.UTF_8.encode(json), Event.class));
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Must be called regularly. */
    synchronized void announce() {
        departure
                .get()
                .map(this::eventOf)
                .filter(event -> !event.equals(delivered))
                .ifPresent(this::send);
    }

    private Event eventOf(String why) {
        int id = context.config().nodeId();
        String text = "Broker " + id + " " + why;
        Event event = current;
        if (event == null || !event.text().equals(text)) {
            String key = EventLog.departure(id, context.storage().brokerEpoch());
            event = new Event(context.services().clock().wallMs(), id, Problem.BAD, text, null, key);
            current = event;
            events.add(event);
        }
        return event;
    }

    private void send(Event event) {
        String json = new String(PeerRequest.encode(event), StandardCharsets.UTF_8);
        context.cluster()
                .peers()
                .queryAll(new PeerRequest(REQUEST, Map.of(EVENT, json)), Boolean.class)
                .thenAccept(responses -> {
                    if (responses.byBroker().keySet().stream().anyMatch(id -> id != event.nodeId())) {
                        delivered = event;
                    }
                });
    }
}
