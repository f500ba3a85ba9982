// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import io.freshet.protocol.KafkaRequest;
import org.apache.kafka.network.Session;
import org.apache.kafka.server.quota.ControllerMutationQuota;

/** Requests that change topics, and which quota each is held to. */
final class Mutations {
    /** From these versions on, clients understand a quota rejection; older ones are only throttled. */
    private static final short STRICT_CREATE_TOPICS = 6;

    private static final short STRICT_DELETE_TOPICS = 5;
    private static final short STRICT_CREATE_PARTITIONS = 3;

    private Mutations() {}

    static ControllerMutationQuota quotaFor(KafkaRequest request, Session session, UsageMeters meters) {
        return switch (request.header().apiKey()) {
            case CREATE_TOPICS -> meters.mutations().newQuotaFor(session, request.header(), STRICT_CREATE_TOPICS);
            case DELETE_TOPICS -> meters.mutations().newQuotaFor(session, request.header(), STRICT_DELETE_TOPICS);
            case CREATE_PARTITIONS ->
                meters.mutations().newQuotaFor(session, request.header(), STRICT_CREATE_PARTITIONS);
            case METADATA ->
                meters.mutations().newStrictQuotaFor(session, request.header().clientId());
            default -> ControllerMutationQuota.UNBOUNDED_CONTROLLER_MUTATION_QUOTA;
        };
    }
}
