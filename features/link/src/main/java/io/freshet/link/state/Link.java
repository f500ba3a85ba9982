// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.state;

import java.util.List;
import java.util.Objects;

/**
 * A link to a source cluster. It is stored as JSON, so the names of its components are part of the format.
 *
 * @param sealedSettings the encrypted settings of clients of the source; empty if there are none
 * @param maxBytesPerSecond of copying, for the whole cluster; 0 means no limit
 * @param registry the schema registry of the source
 * @param localProducerIdsEnd this cluster assigned the producer IDs below it before the link existed, so the source may use them too
 * @param allowsOpenAccess whether the operator has accepted that anyone may use the source through this cluster; older entries lack it
 */
public record Link(
        String name,
        String bootstrap,
        String sourceClusterId,
        String sealedSettings,
        Selection selection,
        long maxBytesPerSecond,
        long localProducerIdsEnd,
        Registry registry,
        boolean allowsOpenAccess) {
    /** A topic whose name begins with this is copied only by the link of the same name, whatever other links select. */
    public static final String REHEARSAL_PREFIX = "freshet-rehearsal-";

    public Link {
        // Older entries lack it.
        registry = Objects.requireNonNullElse(registry, Registry.NONE);
    }

    /** Without a schema registry. */
    public Link(
            String name,
            String bootstrap,
            String sourceClusterId,
            String sealedSettings,
            Selection selection,
            long maxBytesPerSecond,
            long localProducerIdsEnd) {
        this(
                name,
                bootstrap,
                sourceClusterId,
                sealedSettings,
                selection,
                maxBytesPerSecond,
                localProducerIdsEnd,
                Registry.NONE,
                false);
    }

    /**
     * The address of a schema registry.
     *
     * @param url without credentials; empty if the link follows no registry
     * @param sealedAddress the encrypted URL with its credentials; empty if there are none
     */
    public record Registry(String url, String sealedAddress) {
        public static final Registry NONE = new Registry("", "");
    }

    /**
     * What the link copies.
     *
     * @param topics regular expressions (RE2), each of which must match a whole name; likewise {@code groups}
     * @param excludedTopics patterns of topics that are not copied although {@code topics} matches them
     */
    public record Selection(
            List<String> topics, List<String> groups, boolean acls, boolean quotas, List<String> excludedTopics) {
        public static final Selection NONE = new Selection(List.of(), List.of(), false, false);

        public Selection {
            // Older entries lack it.
            excludedTopics = Objects.requireNonNullElse(excludedTopics, List.of());
        }

        public Selection(List<String> topics, List<String> groups, boolean acls, boolean quotas) {
            this(topics, groups, acls, quotas, List.of());
        }

        public String describe() {
            return describe("topics", topics)
                    + (excludedTopics.isEmpty() ? "" : " " + describe("except", excludedTopics))
                    + "; " + describe("groups", groups) + (acls ? "; ACLs" : "") + (quotas ? "; quotas" : "");
        }

        private static String describe(String label, List<String> patterns) {
            return patterns.isEmpty() ? "no " + label : label + " '" + String.join("', '", patterns) + "'";
        }
    }

    public Link withSelection(Selection next) {
        return new Link(
                name,
                bootstrap,
                sourceClusterId,
                sealedSettings,
                next,
                maxBytesPerSecond,
                localProducerIdsEnd,
                registry,
                allowsOpenAccess);
    }

    public Link withSealedSettings(String next) {
        return new Link(
                name,
                bootstrap,
                sourceClusterId,
                next,
                selection,
                maxBytesPerSecond,
                localProducerIdsEnd,
                registry,
                allowsOpenAccess);
    }

    public Link withRegistry(Registry next) {
        return new Link(
                name,
                bootstrap,
                sourceClusterId,
                sealedSettings,
                selection,
                maxBytesPerSecond,
                localProducerIdsEnd,
                next,
                allowsOpenAccess);
    }

    /** Without the settings. */
    @Override
    public String toString() {
        return name;
    }
}
