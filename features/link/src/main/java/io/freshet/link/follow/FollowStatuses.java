// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.link.context.LinkContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.metadata.BrokerRegistration;

/** Asks the broker that follows the sources for its status. Thread-safe; never blocks. */
public final class FollowStatuses {
    static final String SUBJECT = "link.follow";

    private final FeatureContext broker;

    public FollowStatuses(LinkContext context) {
        this.broker = context.broker();
    }

    /** The outcome of the last round. */
    public CompletableFuture<FollowStatus> query(String link) {
        return query(link, false);
    }

    /** The outcome of a round that begins after this call. Fails if the round takes more than a few seconds. */
    public CompletableFuture<FollowStatus> refresh(String link) {
        return query(link, true);
    }

    private CompletableFuture<FollowStatus> query(String link, boolean isFresh) {
        PeerRequest request = new PeerRequest(SUBJECT, Map.of("link", link, "fresh", String.valueOf(isFresh)));
        return broker.cluster().peers().query(follower(broker), request, FollowStatus.class);
    }

    /** The unfenced broker with the lowest ID, or -1. */
    public static int follower(FeatureContext broker) {
        return broker.metadata().image().cluster().brokers().values().stream()
                .filter(registration -> !registration.fenced())
                .mapToInt(BrokerRegistration::id)
                .min()
                .orElse(-1);
    }
}
