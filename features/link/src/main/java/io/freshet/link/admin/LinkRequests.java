// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.link.cutover.Gate;
import io.freshet.link.source.SourceSettings;
import io.freshet.link.state.Link;
import io.freshet.schemas.api.RegistryAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What {@code freshet link} sends to a broker, as JSON. Patterns are RE2 expressions; where they filter, an empty list selects everything. */
public final class LinkRequests {
    private static final String ARGUMENTS = "arguments";

    private LinkRequests() {}

    /** For {@code create} and {@code update}. Null keeps the current value, or the default. */
    public record Connect(
            String link,
            @Nullable String bootstrap,
            @Nullable SourceSettings settings,
            @Nullable Long maxBytesPerSecond,
            @Nullable Registry registry,
            boolean allowsOpenAccess) {
        public Connect(
                String link,
                @Nullable String bootstrap,
                @Nullable SourceSettings settings,
                @Nullable Long maxBytesPerSecond) {
            this(link, bootstrap, settings, maxBytesPerSecond, null, false);
        }
    }

    /** @param address of the source's schema registry, with its credentials; empty to follow none */
    public record Registry(String address) {
        public Registry {
            address = Objects.requireNonNullElse(address, "");
        }

        /** Without the credentials, for the audit log of a valid request. */
        @Override
        public String toString() {
            return address.isBlank() ? "none" : RegistryAddress.parse(address).toString();
        }
    }

    public record Add(String link, Link.Selection selection) {}

    /**
     * For {@code remove} and {@code exclude}.
     *
     * @param selection what to take out of the link's selection; its {@code excludedTopics} are added to the link's
     */
    public record Remove(String link, Link.Selection selection, boolean deletesTopics, Set<Gate> accepted) {
        public Remove {
            // Release 0.3.0 does not send it.
            accepted = Objects.requireNonNullElse(accepted, Set.of());
        }
    }

    public record Delete(String link, boolean deletesTopics, Set<Gate> accepted) {
        public Delete {
            // Release 0.3.0 does not send it.
            accepted = Objects.requireNonNullElse(accepted, Set.of());
        }
    }

    /** @param link null for all links */
    public record Status(@Nullable String link, List<String> topics) {}

    /** For {@code check}, {@code switch}, {@code return} and {@code finish}. */
    public record Move(
            String link, List<String> topics, long quietMs, Set<Gate> accepted, boolean sourceIsLost, boolean fences) {
        public Move(String link, List<String> topics, long quietMs, Set<Gate> accepted, boolean sourceIsLost) {
            this(link, topics, quietMs, accepted, sourceIsLost, false);
        }
    }

    /** The result of a change. */
    public record Changed(String link, String sourceClusterId, String message, List<String> topics) {}

    public static PeerRequest encode(String command, Object arguments) {
        return new PeerRequest(
                subject(command), Map.of(ARGUMENTS, new String(PeerRequest.encode(arguments), StandardCharsets.UTF_8)));
    }

    static String subject(String command) {
        return "link " + command;
    }

    static <T> T decode(PeerRequest request, Class<T> type) {
        return PeerRequest.decode(
                StandardCharsets.UTF_8.encode(request.parameters().getOrDefault(ARGUMENTS, "")), type);
    }
}
