// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.FreshetException;
import io.freshet.link.follow.FollowStatuses;
import io.freshet.link.state.Link;
import io.freshet.schemas.copy.CopyReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The outcome of the last pass over a link's schema registry. It is part of the JSON of {@code freshet link status}.
 *
 * @param url without credentials
 * @param versions how many the source lists; -1 before this broker has completed a pass
 * @param verified how many of them this cluster has; likewise
 */
public record SchemaStatus(
        String url,
        boolean hasCredentials,
        State state,
        int versions,
        int verified,
        List<String> problems,
        List<String> notes) {
    static final String SUBJECT = "link.schemas";

    /** Where the following stands. */
    public enum State {
        STARTING,
        FOLLOWING,
        FAILING,
        /** All topics of the link are finished. */
        ENDED
    }

    static SchemaStatus of(Link link, State state, List<String> problems) {
        return new SchemaStatus(
                link.registry().url(), !link.registry().sealedAddress().isEmpty(), state, -1, -1, problems, List.of());
    }

    static SchemaStatus of(Link link, CopyReport report) {
        return new SchemaStatus(
                link.registry().url(),
                !link.registry().sealedAddress().isEmpty(),
                report.problems().isEmpty() ? State.FOLLOWING : State.FAILING,
                report.versions(),
                report.verified(),
                report.problems(),
                report.notes());
    }

    /** Asks the broker that follows the sources. Empty if the link has no registry. Never fails, and does not block. */
    public static CompletableFuture<Optional<SchemaStatus>> query(FeatureContext broker, Link link) {
        if (link.registry().url().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return broker.cluster()
                .peers()
                .query(
                        FollowStatuses.follower(broker),
                        new PeerRequest(SUBJECT, Map.of("link", link.name())),
                        SchemaStatus.class)
                .exceptionally(error -> of(
                        link,
                        State.FAILING,
                        List.of("The status of the schemas is unavailable: "
                                + FreshetException.of(error).getMessage())))
                .thenApply(Optional::of);
    }

    /** Without the findings, which contain the names of subjects. */
    public SchemaStatus withoutNames() {
        List<String> summary = problems.isEmpty()
                ? List.of()
                : List.of(
                        "Not all schemas are copied. A user with the Alter permission on the cluster sees the details in freshet link status.");
        return new SchemaStatus(url, hasCredentials, state, versions, verified, summary, List.of());
    }
}
