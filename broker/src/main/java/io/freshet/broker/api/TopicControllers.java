// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.metadata.ClusterController;
import io.freshet.protocol.KafkaRequest;
import java.util.function.Function;

/** Chooses the controller that receives a client's authorized changes of topics, so that a feature can reject some. Thread-safe. */
public final class TopicControllers {
    private final ClusterController direct;
    private volatile Function<KafkaRequest, ClusterController> lookup;

    public TopicControllers(ClusterController direct) {
        this.direct = direct;
        this.lookup = request -> direct;
    }

    /** Replaces the lookup, which must not block. */
    public void use(Function<KafkaRequest, ClusterController> installed) {
        lookup = installed;
    }

    public ClusterController of(KafkaRequest request) {
        return lookup.apply(request);
    }

    /** For the broker's own changes. */
    public ClusterController direct() {
        return direct;
    }
}
