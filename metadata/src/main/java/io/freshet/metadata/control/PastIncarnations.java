// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.ClusterController.BrokerSpec;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The last thousand broker incarnations that were replaced while this node was the leader. A delayed registration may arrive after its
 * sender has re-registered, and must not replace the newer one. Confined to the metadata thread.
 */
final class PastIncarnations {
    private static final int KEPT = 1_000;

    private final Set<Uuid> past = new LinkedHashSet<>();

    /** @throws FreshetException FENCED if another has replaced the incarnation that asks */
    void requireNotPast(BrokerSpec spec) {
        if (past.contains(spec.incarnationId())) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Broker " + spec.brokerId() + " has re-registered since incarnation " + spec.incarnationId()
                            + " registered; this request is stale");
        }
    }

    /** Another takes the place of {@code incarnation}. */
    void add(Uuid incarnation) {
        past.add(incarnation);
        if (past.size() > KEPT) {
            past.remove(past.iterator().next());
        }
    }
}
