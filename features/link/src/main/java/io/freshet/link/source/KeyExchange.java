// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.common.runtime.Threads;
import io.freshet.link.state.Link;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** Copies generated keys between brokers, which requires ClusterAction. Thread-safe; its methods block for up to a few seconds. */
public final class KeyExchange implements AutoCloseable {
    private static final String GET = "link-key-get";
    private static final String PUT = "link-key-put";
    private static final String VALUE = "value";

    private final LinkKeys keys;
    private final Peers peers;
    private final ExecutorService thread = Threads.pool("freshet-link-keys", 1, 256);

    public KeyExchange(FeatureContext broker, LinkKeys keys) {
        this.keys = keys;
        this.peers = broker.cluster().peers();
        broker.endpoints()
                .peerRequests()
                .add(GET, request -> CompletableFuture.supplyAsync(() -> encoded(value(request)), thread));
        broker.endpoints()
                .peerRequests()
                .add(PUT, request -> CompletableFuture.supplyAsync(() -> add(value(request)), thread));
    }

    private static String value(PeerRequest request) {
        return request.parameters().getOrDefault(VALUE, "");
    }

    /** Empty if this broker does not have the key, or must not share it. */
    private String encoded(String id) {
        return LinkKeys.isDerived(id)
                ? ""
                : keys.find(id).map(Base64.getEncoder()::encodeToString).orElse("");
    }

    private String add(String encoded) {
        return keys.add(Base64.getDecoder().decode(encoded));
    }

    /** Sends the link's key to all live brokers, so that it survives this one. The others {@link #fetch} it later. */
    public void share(Link link) {
        String key = encoded(SettingsCipher.keyId(link));
        if (!key.isEmpty()) {
            peers.queryAll(new PeerRequest(PUT, Map.of(VALUE, key)), String.class)
                    .join();
        }
    }

    /** Obtains the link's key from another broker if this one lacks it. */
    public void fetch(Link link) {
        String id = SettingsCipher.keyId(link);
        if (!id.isEmpty() && keys.find(id).isEmpty() && !LinkKeys.isDerived(id)) {
            peers.queryAll(new PeerRequest(GET, Map.of(VALUE, id)), String.class).join().byBroker().values().stream()
                    .filter(key -> !key.isEmpty())
                    .findFirst()
                    .ifPresent(this::add);
        }
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
