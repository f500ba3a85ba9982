// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.common.FreshetException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.GroupAuthorizationException;

/**
 * The result of comparing a group's offsets. It travels between brokers as JSON.
 *
 * @param problem what failed; empty if nothing did
 * @param sourceTopics all topics for which the group has offsets at the source
 * @param pending the positions that only the source has, because they could not be committed here
 * @param movedTopics the topics with positions that only this cluster has
 */
public record GroupOutcome(
        Group group,
        Status status,
        String problem,
        Set<String> sourceTopics,
        List<Position> pending,
        Set<String> movedTopics) {
    public enum Status {
        COMPARED,
        /** The link's user may not describe the group. */
        DENIED,
        /** The source has a newer position that cannot be used yet. */
        OUTDATED,
        /** The source may have a position that is neither committed here nor pending. */
        UNKNOWN
    }

    public record Position(String topic, int partition, long offset, String metadata) {}

    GroupOutcome outdated(String reason) {
        return new GroupOutcome(group, Status.OUTDATED, reason, sourceTopics, pending, movedTopics);
    }

    static GroupOutcome failed(Group group, Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        boolean isDenied = cause.getCause() instanceof GroupAuthorizationException;
        String reason = isDenied ? "grant the link's user Describe on the group at the source" : cause.getMessage();
        return new GroupOutcome(
                group,
                isDenied ? Status.DENIED : Status.UNKNOWN,
                "Failed to compare the offsets: " + reason,
                Set.of(),
                List.of(),
                Set.of());
    }
}
