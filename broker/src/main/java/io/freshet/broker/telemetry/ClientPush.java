// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.telemetry;

import java.util.List;
import java.util.Map;

/**
 * The latest metrics pushed by one client. All strings are supplied by the client.
 *
 * @param instanceId the id that Kafka assigns to each client instance
 * @param rack the client's {@code client.rack}, if reported
 * @param groupId, memberId of a consumer in a group; empty for others
 * @param transactionalId of a producer with transactions; else empty
 * @param atMs the wall-clock time of arrival
 * @param values by metric name, without Kafka's common prefix; counts are deltas since the previous push
 */
public record ClientPush(
        String instanceId,
        String clientId,
        String software,
        String softwareVersion,
        String address,
        String principal,
        String rack,
        String groupId,
        String memberId,
        String transactionalId,
        long atMs,
        Map<String, Double> values) {
    private static final int BYTES_OF_OBJECT = 56;

    public ClientPush {
        values = Map.copyOf(values);
    }

    /** About how much memory it takes. */
    int heldBytes() {
        int chars = 0;
        for (String text : List.of(
                instanceId,
                clientId,
                software,
                softwareVersion,
                address,
                principal,
                rack,
                groupId,
                memberId,
                transactionalId)) {
            chars += BYTES_OF_OBJECT + 2 * text.length();
        }
        for (String name : values.keySet()) {
            chars += 2 * BYTES_OF_OBJECT + 2 * name.length();
        }
        return chars;
    }
}
