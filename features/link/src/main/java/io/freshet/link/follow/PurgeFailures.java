// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Why a broker could not pass DeleteRecords on to the source, by topic. */
public record PurgeFailures(Map<String, String> byTopic) {
    public static final String SUBJECT = "link.purges";

    /** A dead broker must not delay the round that asks. */
    private static final long WAIT_MS = 500;

    /** From all brokers; empty if one of them is slow. It never fails or blocks. */
    static CompletableFuture<Map<String, String>> query(FeatureContext broker) {
        CompletableFuture<Map<String, String>> result = broker.cluster()
                .peers()
                .queryAll(new PeerRequest(SUBJECT, Map.of()), PurgeFailures.class)
                .thenApply(responses -> {
                    Map<String, String> all = new HashMap<>();
                    responses.byBroker().values().forEach(failures -> all.putAll(failures.byTopic));
                    return all;
                })
                .exceptionally(error -> Map.of());
        broker.services().scheduler().schedule(WAIT_MS, () -> result.complete(Map.of()));
        return result;
    }
}
