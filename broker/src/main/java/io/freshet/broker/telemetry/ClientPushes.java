// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.telemetry;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest push of each client, and sums over all of them. Keeps those that pushed last, up to {@value #MAX_CLIENTS} clients and
 * {@value #MAX_BYTES} bytes, whatever clients send, and forgets who has missed three pushes. Safe for use by many threads.
 */
public final class ClientPushes implements ClientTelemetryExporter {
    static final int MAX_CLIENTS = 1_000;
    /** Of all clients together, in memory. */
    static final int MAX_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ClientPushes.class);
    private static final int MISSED_PUSHES = 3;

    private final Clock clock;
    /** By instance id, the newest push last. Guarded by this object's lock, as is the next one. */
    private final Map<String, Kept> clients = new LinkedHashMap<>();

    private final Map<String, Double> counts = new TreeMap<>();
    private int heldBytes;

    private record Kept(ClientPush push, Map<String, Double> levels, long validUntilMs) {}

    public ClientPushes(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void exportMetrics(ClientTelemetryContext context, ClientTelemetryPayload payload) {
        PushedMetrics pushed;
        try {
            pushed = PushedMetrics.parse(payload.data());
        } catch (FreshetException e) {
            LOG.info("Client {}: {}", context.authorizableRequestContext().clientId(), e.getMessage());
            throw e; // Kafka's class responds with INVALID_RECORD
        }
        String id = payload.clientInstanceId().toString();
        Map<String, Double> values = new HashMap<>(pushed.levels());
        values.putAll(pushed.counts());
        long nowMs = clock.wallMs();
        ClientPush push = push(id, (RequestContext) context.authorizableRequestContext(), pushed, nowMs, values);
        synchronized (this) {
            pushed.counts().forEach((name, count) -> {
                if (counts.containsKey(name) || counts.size() < PushedMetrics.MAX_NAMES) {
                    counts.merge(name, Math.max(0, count), Double::sum);
                }
            });
            forget(id);
            if (!payload.isTerminating()) {
                long validUntilMs = nowMs + (long) MISSED_PUSHES * context.pushIntervalMs();
                clients.put(id, new Kept(push, Map.copyOf(pushed.levels()), validUntilMs));
                heldBytes += push.heldBytes();
            }
            while (clients.size() > MAX_CLIENTS || heldBytes > MAX_BYTES) {
                forget(clients.keySet().iterator().next());
            }
        }
    }

    private void forget(String id) {
        Kept known = clients.remove(id);
        heldBytes -= known == null ? 0 : known.push.heldBytes();
    }

    /** About how much memory all pushes take. */
    synchronized int heldBytes() {
        return heldBytes;
    }

    private static ClientPush push(
            String id, RequestContext context, PushedMetrics pushed, long nowMs, Map<String, Double> values) {
        return new ClientPush(
                id,
                PushedMetrics.cut(String.valueOf(context.clientId())),
                PushedMetrics.cut(context.clientInformation.softwareName()),
                PushedMetrics.cut(context.clientInformation.softwareVersion()),
                context.clientAddress().getHostAddress(),
                PushedMetrics.cut(context.principal().toString()),
                pushed.label("client_rack"),
                pushed.label("group_id"),
                pushed.label("group_member_id"),
                pushed.label("transactional_id"),
                nowMs,
                values);
    }

    /** Clients that push, the newest push last. */
    public synchronized List<ClientPush> clients() {
        forgetSilent();
        return clients.values().stream().map(Kept::push).toList();
    }

    /** What all clients have counted since this broker started, by metric name. */
    public synchronized Map<String, Double> counts() {
        return new TreeMap<>(counts);
    }

    /** The maximum current level across clients, by metric name. */
    public synchronized Map<String, Double> maxLevels() {
        forgetSilent();
        Map<String, Double> max = new TreeMap<>();
        for (Kept client : clients.values()) {
            client.levels.forEach((name, level) -> {
                if (max.containsKey(name) || max.size() < PushedMetrics.MAX_NAMES) {
                    max.merge(name, level, Math::max);
                }
            });
        }
        return max;
    }

    private void forgetSilent() {
        long nowMs = clock.wallMs();
        List<String> silent = clients.entrySet().stream()
                .filter(client -> client.getValue().validUntilMs < nowMs)
                .map(Map.Entry::getKey)
                .toList();
        silent.forEach(this::forget);
    }
}
